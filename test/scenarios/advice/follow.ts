/** Does what a suggestion says, from another branch, and checks that this makes progress without loss. */

import { type Entry, isOneTimeEntry } from '../../../shared/model/ledger/entry.ts';
import { isRemoval } from '../../../shared/model/run/purpose/purpose.ts';
import { kindOf, type Run, runScope } from '../../../shared/model/run/run.ts';
import { scopePartition } from '../../../shared/table/keys.ts';
import { entriesOfItem } from '../../support/invariants/entries.ts';
import type { ScenarioFixture } from '../fixture.ts';
import { snapshot } from '../invariants.ts';
import { type Observed, observeStep, takeBaseline } from '../observed.ts';
import type { Step } from '../options.ts';
import { playStep } from '../play.ts';
import { elsewhere } from './check.ts';
import { findControl } from './controls.ts';
import type { Message } from './messages.ts';
import { invocationOf, type Suggestion, suggestionsOf } from './suggestions.ts';

/** Suggestions followed in a row before giving up. */
const maxChain = 4;

/** These only read, or edit a file. */
const onlyShows: readonly string[] = [
  'absorb',
  'diff',
  'drift',
  'init',
  'log',
  'plan',
  'receipt',
  'runs',
  'show',
  'status',
  'tool-output',
  'validate',
];

/** Without `--yes`, a recovery is a preview. */
const isReading = ({ name, argv }: Suggestion): boolean =>
  onlyShows.includes(name) || (name === 'recover' && !argv.includes('--yes'));

/** Until the apply, there is no orphan and no step to confirm. */
const isEarly = ({ name, conditional }: Suggestion, about: Run | undefined): boolean =>
  ((name === 'prune' || name === 'forget') && conditional) || (name === 'confirm' && about?.kind === 'plan');

/** The problem may well be reported again after these. */
export const noRemedy: readonly string[] = [...onlyShows, 'cancel', 'reject', 'withdraw'];

/** These succeed if the run's status changes. Any other step must change a provider, the ledger or a decision. */
const resumes: readonly string[] = ['apply', 'approve', 'cancel', 'confirm', 'destroy', 'hotfix', 'reject', 'retry'];

/** Refusals that depend on who follows the advice. */
const personal: readonly string[] = ['NOT_AN_APPROVER', 'APPROVER_NOT_A_PERSON', 'ALREADY_DECIDED'];

/** Refusals that no repair or wait would cure. */
const misdirected: readonly string[] = ['USAGE', 'NOT_FOUND', 'COMMIT_NOT_PUSHED', 'PLAN_MISSING', 'QUESTION_UNKNOWN'];

type Origin = Pick<Message, 'run' | 'pull' | 'typed'>;

/** Follows a suggestion, then the first one of each result that still has a problem. @returns what went wrong. */
export async function follow(
  fixture: ScenarioFixture,
  message: Origin,
  suggestion: Suggestion,
  tried: readonly string[] = [],
): Promise<string[]> {
  const verb = suggestion.name;
  const before = {
    resources: snapshot(fixture).resources,
    entries: entriesOf(fixture),
    situation: situationOf(fixture),
    state: stateOf(fixture, message.run),
  };
  const { seen, wrong } = await perform(fixture, message, suggestion);
  // The resource of an interrupted create has no id in the ledger yet.
  const hasIntent = before.entries.some(({ createdBy }) => createdBy === 'intent');
  const faults = [
    ...wrong.filter((one) => !hasIntent || !one.startsWith('I5')),
    ...refusals(fixture, suggestion, seen, message.run),
  ];
  const run =
    seen.run && verb !== 'approve' && seen.run.id !== message.run?.id ? await approve(fixture, seen.run) : seen.run;
  const now = snapshot(fixture).resources;
  const lost = before.entries.filter(({ id = '' }) => before.resources.has(id) && !now.has(id));
  faults.push(
    ...lost
      .filter((entry) => !isAnnounced(entry, message.run, suggestion))
      .map(({ label }) => `deleted ${label} without saying so`),
  );
  const hasMoved = resumes.includes(verb) && stateOf(fixture, run ?? message.run) !== before.state;
  const isIdle = situationOf(fixture) === before.situation && !hasMoved && run?.phase !== 'awaiting';
  const isAllowed = !personal.includes(refusalOf(fixture, seen) ?? '');
  const mustChange = !suggestion.conditional && !isReading(suggestion) && !isEarly(suggestion, message.run);
  if (isIdle && isAllowed && mustChange && faults.length === 0)
    faults.push(
      `changed nothing (${stateOf(fixture, run)}; ${fixture.house.sim.stateOf('slack').whispers.at(-1)?.text ?? ''})`,
    );
  const path = [...tried, shapeOf(suggestion)];
  const said = faults.map((fault) => `${path.join(' → ')}: ${fault}`);
  const report = run && fixture.house.report(run.id);
  if (said.length > 0 || !report || suggestion.conditional || noRemedy.includes(verb) || report.status === 'awaiting')
    return said;
  const remedies = suggestionsOf(
    report,
    fixture.scenario.host === 'machine' ? {} : { installation: 'lockkeeper' },
  ).filter((one) => !one.conditional && !noRemedy.includes(one.name));
  const again = remedies.find((one) => path.includes(shapeOf(one)));
  const remains = problemsOf(fixture, run);
  if (again && remains !== '') return [`${path.join(' → ')}: leads back to \`${again.command}\` (${remains})`];
  const [next] = remedies;
  if (!next || remains === '') return [];
  return path.length === maxChain ? [`${path.join(' → ')}: still ${remains}`] : follow(fixture, { run }, next, path);
}

/** A command without its flags and ids, to recognize it when it is suggested again. */
const shapeOf = ({ command }: Suggestion): string =>
  command.replaceAll(/ --(env|pr|branch|installation) \S+/g, '').replaceAll(/\b[0-9a-f]{12,}\b/g, '<id>');

function problemsOf({ house }: ScenarioFixture, run: Run | undefined): string {
  const report = run && house.report(run.id);
  return [report?.problem, ...(report?.lines ?? []).map(({ problem }) => problem)]
    .flatMap((problem) => problem?.code ?? [])
    .join(', ');
}

const stateOf = (fixture: ScenarioFixture, run: Run | undefined): string =>
  run ? `${fixture.house.report(run.id)?.status} ${problemsOf(fixture, run)}`.trim() : 'no run';

/** What was written to the providers and by tools, the ledger, and what people have decided. */
function situationOf(fixture: ScenarioFixture): string {
  const { sim, memory, commands } = fixture.house;
  const writes = sim.writes().filter(({ provider }) => provider !== 'github' && provider !== 'slack');
  const decided = memory.items().filter(({ sk }) => /^(DECISION|FREEZE|HOLD|ACCEPT|LIFT|CONFIRM|PREVIEW)/.test(sk));
  return JSON.stringify([writes.length, commands.ran().length, snapshot(fixture).ledger, decided]);
}

/** Tries each of the default policy's approvers until one is allowed. */
async function perform(
  fixture: ScenarioFixture,
  { pull, run, typed: after }: Origin,
  { command, argv, name, control, sentence }: Suggestion,
): ReturnType<typeof playStep> {
  // A comment on a repeated plan must be later than its request by more than the clock skew.
  fixture.house.clock.advance(60_000);
  const typed = argv.map((word) => (/\s/.test(word) ? `"${word}"` : word)).join(' ');
  const number = Number(/on pull request (\d+)/.exec(sentence)?.[1] ?? pull?.number);
  const on = [...fixture.pulls].find(([, one]) => one.number === number)?.[0] ?? 'main';
  // The error of a command without a run is read in the checkout where it was typed.
  const move = command.startsWith('/')
    ? { comment: command, on }
    : { command: typed, on: after && !run ? fixture.on : elsewhere };
  async function playAs(as: string): ReturnType<typeof playStep> {
    if (!control) return playStep(fixture, { ...move, as } as Step);
    const [was, use] = [takeBaseline(fixture), findControl(fixture, control, run)];
    return { seen: await observeStep(fixture, (await use?.(as)) ?? {}, was), wrong: use ? [] : ['it does not exist'] };
  }
  for (const as of ['robin', 'alex']) {
    const played = await playAs(as);
    const code = refusalOf(fixture, played.seen) ?? '';
    if (!personal.includes(code) && !(name === 'withdraw' && code === 'NOT_FOUND')) return played;
  }
  return playAs('kim');
}

/** The code with which a command or a comment was refused before it started a run. */
function refusalOf({ house }: ScenarioFixture, { outcome, runs }: Observed): string | undefined {
  if (outcome.http === undefined) return outcome.answer ? undefined : outcome.problem?.code;
  const reply = house.sim.stateOf('github').repositories[0]?.comments.at(-1);
  return reply?.author.endsWith('[bot]') && runs.length === 0
    ? /was not accepted.*?\*\*(\w+)\*\*/s.exec(reply.body)?.[1]
    : undefined;
}

function refusals(fixture: ScenarioFixture, suggestion: Suggestion, seen: Observed, about: Run | undefined): string[] {
  const code = refusalOf(fixture, seen) ?? (seen.run?.progress.problem?.code === 'USAGE' ? 'USAGE' : undefined);
  const { conditional, name: verb } = suggestion;
  if (isEarly(suggestion, about) || personal.includes(code ?? '') || (verb === 'absorb' && code === 'CANNOT_ABSORB'))
    return [];
  if (code !== undefined && conditional && !misdirected.includes(code)) return [];
  const reply = fixture.house.sim.stateOf('github').repositories[0]?.comments.at(-1)?.body ?? '';
  if (code !== undefined)
    return [`refused with ${code}: ${(seen.outcome.problem ?? seen.run?.progress.problem)?.message ?? reply}`];
  return [];
}

/** Approves the run that a suggestion started, as its reader would have it approved. */
async function approve(fixture: ScenarioFixture, run: Run): Promise<Run> {
  for (const as of ['robin', 'alex', 'kim']) {
    const { phase, approval } = await fixture.house.run(run.id);
    if (phase !== 'awaiting' || !approval.request) break;
    await playStep(fixture, { command: `approve ${approval.request.digest.slice(0, 12)}`, as } as Step);
  }
  return fixture.house.run(run.id);
}

type Recorded = Entry & { readonly line: string; readonly partition: string };

const entriesOf = ({ house }: ScenarioFixture): Recorded[] =>
  house.memory
    .items()
    .filter(({ sk }) => sk.startsWith('LEDGER#'))
    .flatMap(({ pk, line, entries }) =>
      entriesOfItem({ entries }).map((entry) => ({ ...entry, line: String(line), partition: pk })),
    )
    .filter((entry) => !isOneTimeEntry(entry));

/** A removal's report lists what it deletes. Any other message must say that it deletes, and then only what the command names. */
function isAnnounced(entry: Recorded, about: Run | undefined, suggestion: Suggestion): boolean {
  const { name: verb, argv } = suggestion;
  const argument = argv[argv[0] === verb ? 1 : 2] ?? '';
  // An approval request shows its deletions, and a removal that goes on was asked for.
  if (verb === 'approve' || verb === 'hotfix' || verb === 'confirm' || verb === 'unfreeze') return true;
  if (about && entry.partition !== scopePartition(runScope(about))) return entry.use === true;
  if (verb === 'retry') return about === undefined || isRemoval(kindOf(about));
  if (!suggestion.announcesLoss) return false;
  if (verb === 'undo') return entry.run.startsWith(argument);
  if (verb === 'prune') return entry.orphan === true;
  if (verb === 'apply' && argv.includes('--recreate')) return argv.includes(entry.line);
  if ((verb === 'reconcile' || verb === 'apply') && about?.progress.problem?.code === 'MIGRATIONS_CHANGED')
    return entry.label.startsWith('Neon branch');
  return verb === 'destroy' ? about?.kind === 'destroy' : entry.line === argument;
}

/** Whether the scenario harness can run the command, and nothing is left for the reader to fill in. */
export function canFollow({ house }: ScenarioFixture, { command, argv, control, sentence }: Suggestion): boolean {
  if (control) return true;
  // The sentence also has a command, for a repository without such a pull request.
  const pulls = house.sim.stateOf('github').repositories[0]?.pulls ?? [];
  if (
    command.startsWith('/') &&
    /on (any|a merged|the) pull request/.test(sentence) &&
    !pulls.some(({ merged }) => merged)
  )
    return false;
  // The fake tool writes no complete diff.
  if (command.includes('<') || argv.includes('--full') || sentence.includes('complete diff')) return false;
  const name = command.startsWith('/') ? 'comment' : invocationOf({ argv })?.command;
  return (
    name !== undefined &&
    !['doctor', 'init', 'keys', 'recipes', 'retire', 'secrets', 'setup', 'ui', 'unsaved-state', 'validate'].includes(
      name,
    )
  );
}
