/** Collects what each step newly shows to users, on every channel. */

import type { Invocation } from '../../../functions/cli/model/input.ts';
import { buildEnvelope, failureEnvelope } from '../../../functions/cli/output/envelope.ts';
import { errorText } from '../../../functions/cli/output/problem-text.ts';
import { readerOf } from '../../../functions/cli/output/reader.ts';
import { textOf } from '../../../infra/simulator/slack/block-kit.ts';
import { spellProblem } from '../../../shared/advice/problem.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import { hintFlagsOf, type Outcome, type ScenarioFixture } from '../fixture.ts';
import { asRead, type Suggestion, suggestionsIn } from './suggestions.ts';

export interface Message {
  readonly channel: 'terminal' | 'JSON' | 'comment' | 'check' | 'Slack' | 'dashboard';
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

/** Returns a function that lists the messages with suggestions that appeared or changed since its last call. */
export function watchMessages(fixture: ScenarioFixture): (outcome: Outcome) => Message[] {
  const known = new Map<string, string>();
  const isNew = (key: string, text: string): boolean =>
    known.get(key) !== text && known.set(key, text) && text.includes('lockkeeper ');
  return (outcome) =>
    [...printed(fixture, outcome), ...published(fixture, isNew)]
      .map((shown) => ({ ...shown, suggestions: suggestionsIn(shown.text) }))
      .filter(({ suggestions }) => suggestions.length > 0);
}

const screen = { paint: painter(false), colour: false, width: 100 };

/** A command's text and JSON, completed as `main.ts` does it. */
function printed(fixture: ScenarioFixture, { answer, problem }: Outcome): Shown[] {
  const [flags, typed] = [hintFlagsOf(fixture), fixture.typed];
  const id = answer?.report?.run ?? (answer?.document['receipt'] as { run?: string } | undefined)?.run;
  const both = (text: string, json: unknown): Shown[] => {
    const about = { typed, run: fixture.house.runs().find((run) => run.id === id) };
    return [
      { channel: 'terminal', text: text.replaceAll(/^ *│.*$/gm, ''), ...about },
      { channel: 'JSON', text: stringsIn(json).join('\n'), ...about },
    ];
  };
  if (answer) {
    const { error, notes = [] } = answer.diagnostics?.(screen) ?? {};
    const text = [answer.text(screen), error ? errorText(error, screen) : '', ...notes].join('\n');
    return both(text, buildEnvelope(flags.command ?? '', answer, readerOf(flags)));
  }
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
  ): void {
    if (!isNew(`${channel} ${key}`, markup)) return;
    const text = asRead(markup);
    // The footer names the run. A check names it first.
    const id = /(?:[·;] (?:run|scan)|^run) `([0-9a-z]{12})/m.exec(text)?.[1];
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
    for (const { id, sha, summary, text } of checks)
      add(
        'check',
        `${repository} ${id}`,
        `${summary}\n${text}`,
        (run) =>
          pull(run?.pullRequest ?? run?.approval.review?.pullRequest) ??
          pulls.find((one) => one.mergedAs?.commit === sha),
      );
    for (const { id, author, body } of issues)
      if (author.endsWith('[bot]')) add('dashboard', `${repository} ${id}`, body);
  }
  for (const { ts, blocks } of slack.channels.flatMap(({ messages }) => messages)) add('Slack', ts, textOf(blocks));
  for (const [at, { text }] of slack.whispers.entries()) add('Slack', `whisper ${at}`, text);
  return found;
}
