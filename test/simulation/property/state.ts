/** The state of a running scenario: harness, current plan, decisions and outside changes. */

import type { Run } from '../../../shared/model/run/run.ts';
import { recordDecision } from '../../../shared/store/approvals/decision.ts';
import { commitOf, type Harness, maintainer } from '../../support/harness/harness.ts';
import { storedRun } from '../../support/harness/stored-run.ts';
import { createObservedHarness, entriesIn, type ObservedHarness } from './observed-harness.ts';
import { changesOf, type PlannedLine, planner, secrets, strangerName, strangerValue } from './plan.ts';
import type { PropertyScenario } from './scenario.ts';

/** Events counted to check the scenarios' distribution. */
export type Mark =
  | 'lost response'
  | 'edit'
  | 'takeover'
  | 'destroy after crash'
  | 'crash'
  | 'frozen'
  | 'refusal'
  | 'duplicate'
  | 'stale plan'
  | 'rollback'
  | 'protected';

export interface Answer {
  readonly run: string;
  readonly q: number;
  readonly digest: string;
  readonly verdict: 'approve' | 'reject';
  /** Whether the run was still waiting for this decision. */
  readonly inTime: boolean;
  readonly at: number;
  /** The user, if the decision can be withdrawn. */
  readonly by?: string;
}

export interface PropertyState extends ObservedHarness {
  readonly story: PropertyScenario;
  readonly planner: ReturnType<typeof planner>;
  plan: readonly PlannedLine[];
  commits: number;
  /** Names of the newest commits of both pull requests. */
  commit: string;
  otherCommit: string | undefined;
  /** Runs whose messages are held back. */
  readonly held: Set<string>;
  /** Stalled deliveries. */
  readonly stalled: Promise<void>[];
  readonly answers: Answer[];
  readonly marks: Set<Mark>;
  /** Ids of resources renamed by hand. */
  readonly moved: Set<string>;
  /** Ids of resources created by hand during our interrupted create, whose owner cannot be determined (P4). */
  readonly ambiguous: Set<string>;
  /** A crash or lost response occurred since the last successful run. */
  crashed: boolean;
  deliveries: number;
}

/** The oracles' input. */
export type Observations = Pick<
  PropertyState,
  'harness' | 'sent' | 'ours' | 'moved' | 'ambiguous' | 'answers' | 'deliveries'
> & {
  readonly plan: readonly unknown[];
};

const pullNumber = 7;
export const otherPull = 8;

export function createPropertyState(story: PropertyScenario): PropertyState {
  const house = createObservedHarness();
  const { harness } = house;
  for (const [name, value] of Object.entries(secrets)) harness.secrets.set(name, value);
  for (let n = 0; n < story.strangers; n += 1) harness.provider.edit(strangerName(n), strangerValue);
  harness.clock.advance(5_000);
  const plans = planner(story.strangers);
  return {
    ...house,
    story,
    planner: plans,
    plan: plans.first(story.lines),
    commits: 0,
    commit: '',
    otherCommit: undefined,
    held: new Set(),
    stalled: [],
    answers: [],
    marks: new Set(story.where === 'protected' ? ['protected'] : []),
    moved: new Set(),
    ambiguous: new Set(),
    crashed: false,
    deliveries: 0,
  };
}

export const isOpen = ({ harness }: PropertyState, number = pullNumber): boolean =>
  harness.code.pulls.get(number)?.open === true;

/** Commits the current plan and sends its event. */
export async function release(stage: PropertyState): Promise<void> {
  const { harness, plan } = stage;
  stage.commit = `c${++stage.commits}`;
  harness.clock.advance(1);
  const settings = stage.story.continues ? ({ on_failure: 'continue' } as const) : {};
  if (stage.story.where === 'protected') return void (await harness.push(stage.commit, changesOf(plan), settings));
  harness.pull(pullNumber, stage.commit, changesOf(plan), settings);
  await harness.event('synchronize', pullNumber, stage.commit);
}

/** Sends another event for the newest commit. */
export async function again(stage: PropertyState): Promise<void> {
  const { harness } = stage;
  if (stage.commit === '') return release(stage);
  harness.clock.advance(1);
  if (stage.story.where === 'protected') await harness.push(stage.commit);
  else await harness.event('synchronize', pullNumber, stage.commit);
}

/** Starts a CLI run of the newest commit. */
export async function command(
  stage: PropertyState,
  intent: 'plan' | 'apply',
  reconcile = false,
): Promise<string | undefined> {
  const { harness, story } = stage;
  if (stage.commit === '') return undefined;
  harness.clock.advance(1);
  const where =
    story.where === 'protected'
      ? { environment: 'production', scope: 'main', branch: 'main' }
      : { scope: `pr-${pullNumber}`, branch: `feat-${pullNumber}` };
  return harness.command({
    intent,
    commit: stage.commit,
    ...where,
    options: { busy: 'wait', ...(reconcile ? { reconcile } : {}) },
  });
}

export async function closePull(stage: PropertyState, number = pullNumber): Promise<void> {
  const { harness } = stage;
  const pull = harness.code.pulls.get(number);
  if (!pull?.open) return;
  harness.code.pulls.set(number, { ...pull, open: false });
  await harness.event('closed', number, (number === pullNumber ? stage.commit : stage.otherCommit) as string);
}

export async function reopenPull(stage: PropertyState): Promise<void> {
  const { harness } = stage;
  const pull = harness.code.pulls.get(pullNumber);
  if (!pull || pull.open) return;
  harness.code.pulls.set(pullNumber, { ...pull, open: true });
  await harness.event('reopened', pullNumber, stage.commit);
}

export const awaitingRun = ({ harness }: PropertyState): Run | undefined =>
  runsOf(harness).find((run) => run.phase === 'awaiting');

export const runsOf = (harness: Pick<Harness, 'memory'>): Run[] =>
  harness.memory.items((item) => item['item'] === 'run').map(storedRun);

const isOlder = (one: Run, other: Run): boolean =>
  one.request.startedAt === other.request.startedAt
    ? one.id < other.id
    : one.request.startedAt < other.request.startedAt;

export const newestRun = ({ harness }: PropertyState): Run | undefined =>
  runsOf(harness).reduce<Run | undefined>((newest, run) => (newest && isOlder(run, newest) ? newest : run), undefined);

/** Decides the open request as a maintainer and wakes its run. */
export async function answer(
  stage: PropertyState,
  verdict: Answer['verdict'],
  by: string = maintainer.name,
): Promise<void> {
  const { harness } = stage;
  const run = awaitingRun(stage);
  if (!run?.approval.request) return;
  const { q, digest } = run.approval.request;
  const at = harness.clock.now();
  harness.code.people.set(by, 'maintain');
  const writer = { table: harness.memory.table, ids: harness.world().ids };
  await recordDecision(
    writer,
    { q, digest, run: run.id },
    { verdict, person: { ...maintainer, name: by }, at: new Date(at).toISOString() },
  );
  stage.answers.push({ run: run.id, q, digest, verdict, inTime: run.phase === 'awaiting', at });
  await harness.queues.queues.control({ format: 1, run: run.id, group: run.repository.id });
}

/** Creates or changes a resource by hand. */
export function makeOutside(stage: PropertyState, name: string, value: string): void {
  const { harness } = stage;
  const known = harness.provider.find(name);
  const made = harness.provider.edit(name, value);
  if (known) return;
  const intended = entriesIn(harness).some((entry) => entry.createdBy === 'intent' && entry.key === `thing:${name}`);
  if (intended || stage.stalled.length > 0) stage.ambiguous.add(made.id);
}

export const shaOf = (stage: PropertyState): string => commitOf(stage.commit);
