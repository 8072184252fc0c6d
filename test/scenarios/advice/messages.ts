/** Collects what each step newly shows to users, on every channel. */

import type { Invocation } from '../../../functions/cli/model/input.ts';
import { buildEnvelope, failureEnvelope } from '../../../functions/cli/output/envelope.ts';
import { errorText } from '../../../functions/cli/output/problem-text.ts';
import { runResult } from '../../../functions/cli/output/run-result.ts';
import { isPausedOrDone } from '../../../functions/cli/runs/poll-run.ts';
import { readerOf } from '../../../functions/queries/reader.ts';
import type { CommandResult } from '../../../functions/queries/result.ts';
import { textOf } from '../../../infra/simulator/slack/block-kit.ts';
import { spellProblem } from '../../../shared/advice/sentences.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { runNotice } from '../../../shared/render/notice.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import { readIn } from '../../../shared/render/text/shown-report.ts';
import { plainRows } from '../../../shared/render/view/plain-view.ts';
import { hintFlagsOf, type Outcome, type ScenarioFixture } from '../fixture.ts';
import type { Observed } from '../observed.ts';
import { slackButtons } from './controls.ts';
import { couldRunInJob, inJob } from './job-form.ts';
import { asRead, type Suggestion, suggestionsIn } from './suggestions.ts';

export interface Message {
  readonly channel:
    | 'terminal'
    | 'JSON'
    | 'job'
    | 'comment'
    | 'check'
    | 'Slack'
    | 'dashboard'
    | 'console'
    | 'notification';
  readonly text: string;
  readonly suggestions: readonly Suggestion[];
  /** The run that it reports. */
  readonly run?: Run | undefined;
  /** The pull request on which its reader would comment. */
  readonly pull?: { readonly number: number; readonly open: boolean; readonly merged: boolean } | undefined;
  /** The command that printed it. */
  readonly typed?: Invocation | undefined;
}

type Shown = Omit<Message, 'suggestions'>;

/** Returns a function that lists the messages that appeared or changed since its last call. */
export function watchMessages(fixture: ScenarioFixture): (seen: Observed) => Message[] {
  const known = new Map<string, string>();
  const isNew = (key: string, text: string): boolean => known.get(key) !== text && Boolean(known.set(key, text));
  return (seen) =>
    [...printed(fixture, seen.outcome), ...published(fixture, isNew), ...rendered(fixture, seen)].map((shown) => ({
      ...shown,
      suggestions: suggestionsIn(shown.text),
    }));
}

/** The step's run in the channels that a scenario does not have. */
function rendered(fixture: ScenarioFixture, { run, report }: Observed): Shown[] {
  if (!run || !report || !isPausedOrDone(run)) return [];
  if (fixture.scenario.host === 'machine') {
    if (!couldRunInJob(run)) return [];
    const result = runResult(report, { ...hintFlagsOf(fixture), local: false, ...inJob });
    return [{ channel: 'job', text: textOfAnswer(result), run }];
  }
  const amongPlans = run.settings.amongPlans || undefined;
  const shown = {
    ...report,
    ...definedFields({ amongPlans }),
    installation: 'lockkeeper',
    consoleUrl: 'https://console.test/',
  };
  const pull = fixture.house.sim
    .stateOf('github')
    .repositories[0]?.pulls.find(({ number }) => number === run.pullRequest);
  const page = plainRows(readIn('console', shown)).flatMap(({ rows }) => rows);
  return [
    { channel: 'console', text: page.join('\n'), run, pull },
    { channel: 'notification', text: runNotice(shown, undefined).rows.join('\n'), run, pull },
  ];
}

function textOfAnswer(answer: CommandResult): string {
  const { error, notes = [] } = answer.diagnostics?.(screen) ?? {};
  return [answer.text(screen), error ? errorText(error, screen) : '', ...notes].join('\n').replaceAll(/^ *│.*$/gm, '');
}

/** A message's own buttons, in the words that would name them. */
const pressing = (labels: readonly string[], place: string): string =>
  labels.map((label) => `\nPress ${label} ${place}.`).join('');

const screen = { paint: painter(false), colour: false, width: 100 };

/** A command's text and JSON, completed as `main.ts` does it. */
function printed(fixture: ScenarioFixture, { answer, problem }: Outcome): Shown[] {
  const [flags, typed] = [hintFlagsOf(fixture), fixture.typed];
  const id = answer?.report?.run ?? (answer?.document['receipt'] as { run?: string } | undefined)?.run;
  const both = (text: string, json: unknown): Shown[] => {
    const about = { typed, run: fixture.house.runs().find((run) => run.id === id) };
    return [
      { channel: 'terminal', text, ...about },
      { channel: 'JSON', text: stringsIn(json).join('\n'), ...about },
    ];
  };
  if (answer) return both(textOfAnswer(answer), buildEnvelope(flags.command ?? '', answer, readerOf(flags)));
  const failure = problem && spellProblem(problem, readerOf(flags));
  return failure ? both(errorText(failure, screen), failureEnvelope(null, failure)) : [];
}

/** A string that is only a command gets backticks. A manual step's instructions are the plan author's. */
function stringsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value.startsWith('lockkeeper ') ? `\`${value}\`` : value];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) => (name === 'instructions' ? [] : stringsIn(inner)));
}

function published({ house }: ScenarioFixture, isNew: (key: string, text: string) => boolean): Shown[] {
  const { github, slack } = house.sim.state();
  const found: Shown[] = [];
  function add(
    channel: Shown['channel'],
    key: string,
    markup: string,
    pullOf: (run?: Run) => Shown['pull'] = () => undefined,
    known?: string,
  ): void {
    if (!isNew(`${channel} ${key}`, markup)) return;
    const text = asRead(markup);
    // The footer names the run. A check names it first.
    const id = known ?? /(?:[·;] (?:run|scan)|^run) `([0-9a-z]{12})/m.exec(text)?.[1];
    const run =
      channel === 'dashboard' || id === undefined ? undefined : house.runs().find((one) => one.id.startsWith(id));
    found.push({ channel, text, run, pull: pullOf(run) });
  }
  for (const { id: repository, comments, checks, issues = [], pulls } of github.repositories) {
    const pull = (number: number | undefined) => pulls.find((one) => one.number === number);
    // Each plan's section of a shared comment starts with a marker, and is about its own run.
    for (const { id, issue, body } of comments.filter(({ author }) => author.endsWith('[bot]')))
      for (const [at, section] of body.split(/^(?=<!-- lockkeeper)/m).entries())
        add('comment', `${repository} ${id} ${at}`, section, () => pull(issue));
    for (const { id, sha, summary, text, actions = [] } of checks)
      add(
        'check',
        `${repository} ${id}`,
        `${summary}\n${text}${pressing(
          actions.map(({ label }) => label),
          'on the check',
        )}`,
        (run) =>
          pull(run?.pullRequest ?? run?.approval.review?.pullRequest) ??
          pulls.find((one) => one.mergedAs?.commit === sha),
      );
    for (const { id, author, body } of issues)
      if (author.endsWith('[bot]')) add('dashboard', `${repository} ${id}`, body);
  }
  for (const { ts, blocks } of slack.channels.flatMap(({ messages }) => messages))
    add('Slack', ts, `${textOf(blocks)}${pressing(slackButtons(blocks), 'in Slack')}`, undefined, runOfCard(blocks));
  for (const [at, { text }] of slack.whispers.entries()) add('Slack', `whisper ${at}`, text);
  return found;
}

/** An open card names its run only in its id. */
const runOfCard = (blocks: unknown): string | undefined =>
  /"lockkeeper:(\w+):card"/.exec(JSON.stringify(blocks ?? []))?.[1];
