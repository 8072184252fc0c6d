/** The state of a running scenario: harness, current plan, decisions and outside changes. */

import type { Run } from '../../../shared/model/run/run.ts';
import { recordDecision } from '../../../shared/store/approvals/decision.ts';
import { localUser } from '../../support/harness/approvals.ts';
import { commitOf, type Harness } from '../../support/harness/harness.ts';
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
  readonly standing: Promise<void>[];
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
export type Observations = Pick<PropertyState, 'bench' | 'sent' | 'ours' | 'moved' | 'ambiguous' | 'answers' | 'deliveries'> & {
  readonly plan: readonly unknown[];
};

export const pullNumber = 7;
export const otherPull = 8;

export function createPropertyState(story: PropertyScenario): PropertyState {
  const house = createObservedHarness();
  const { bench } = house;
  for (const [name, value] of Object.entries(secrets)) bench.secrets.set(name, value);
  for (let n = 0; n < story.strangers; n += 1) bench.provider.edit(strangerName(n), strangerValue);
  bench.clock.advance(5_000);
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
    standing: [],
    answers: [],
    marks: new Set(story.where === 'protected' ? ['protected'] : []),
    moved: new Set(),
    ambiguous: new Set(),
    crashed: false,
    deliveries: 0,
  };
}

export const isOpen = ({ bench }: PropertyState, number = pullNumber): boolean => bench.code.pulls.get(number)?.open === true;

/** Commits the current plan and sends its event. */
export async function release(stage: PropertyState): Promise<void> {
  const { bench, plan } = stage;
  stage.commit = `c${++stage.commits}`;
  bench.clock.advance(1);
  if (stage.story.where === 'protected') return void (await bench.push(stage.commit, changesOf(plan)));
  bench.pull(pullNumber, stage.commit, changesOf(plan));
  await bench.event('synchronize', pullNumber, stage.commit);
}

/** Sends another event for the newest commit. */
export async function again(stage: PropertyState): Promise<void> {
  const { bench } = stage;
  if (stage.commit === '') return release(stage);
  bench.clock.advance(1);
  if (stage.story.where === 'protected') await bench.push(stage.commit);
  else await bench.event('synchronize', pullNumber, stage.commit);
}

/** Starts a CLI run of the newest commit. */
export async function command(stage: PropertyState, intent: 'plan' | 'apply', reconcile = false): Promise<string | undefined> {
  const { bench, story } = stage;
  if (stage.commit === '') return undefined;
  bench.clock.advance(1);
  const where =
    story.where === 'protected' ? { environment: 'production', scope: 'main', branch: 'main' } : { scope: `pr-${pullNumber}`, branch: `feat-${pullNumber}` };
  return bench.command({ intent, commit: stage.commit, ...where, options: { busy: 'wait', ...(reconcile ? { reconcile } : {}) } });
}

export async function closePull(stage: PropertyState, number = pullNumber): Promise<void> {
  const { bench } = stage;
  const pull = bench.code.pulls.get(number);
  if (!pull?.open) return;
  bench.code.pulls.set(number, { ...pull, open: false });
  await bench.event('closed', number, (number === pullNumber ? stage.commit : stage.otherCommit) as string);
}

export async function reopenPull(stage: PropertyState): Promise<void> {
  const { bench } = stage;
  const pull = bench.code.pulls.get(pullNumber);
  if (!pull || pull.open) return;
  bench.code.pulls.set(pullNumber, { ...pull, open: true });
  await bench.event('reopened', pullNumber, stage.commit);
}

export const awaitingRun = ({ bench }: PropertyState): Run | undefined => runsOf(bench).find((run) => run.phase === 'awaiting');

export const runsOf = (bench: Pick<Harness, 'memory'>): Run[] => bench.memory.items((item) => item['item'] === 'run') as unknown as Run[];

const isOlder = (one: Run, other: Run): boolean => (one.startedAt === other.startedAt ? one.id < other.id : one.startedAt < other.startedAt);

export const newestRun = ({ bench }: PropertyState): Run | undefined =>
  runsOf(bench).reduce<Run | undefined>((newest, run) => (newest && isOlder(run, newest) ? newest : run), undefined);

/** Decides the open request as a local user and wakes its run. */
export async function answer(stage: PropertyState, verdict: Answer['verdict'], by = localUser.name): Promise<void> {
  const { bench } = stage;
  const run = awaitingRun(stage);
  if (!run?.question) return;
  const { q, digest } = run.question;
  const at = bench.clock.now();
  const writer = { table: bench.memory.table, ids: bench.world().ids };
  await recordDecision(writer, { q, digest, run: run.id }, { verdict, person: { ...localUser, name: by }, at: new Date(at).toISOString() });
  stage.answers.push({ run: run.id, q, digest, verdict, inTime: run.phase === 'awaiting', at });
  await bench.queues.queues.control({ format: 1, run: run.id, group: run.repository.id });
}

/** Creates or changes a resource by hand. */
export function makeOutside(stage: PropertyState, name: string, value: string): void {
  const { bench } = stage;
  const known = bench.provider.find(name);
  const made = bench.provider.edit(name, value);
  if (known) return;
  const intended = entriesIn(bench).some((entry) => entry.createdBy === 'intent' && entry.key === `thing:${name}`);
  if (intended || stage.standing.length > 0) stage.ambiguous.add(made.id);
}

export const shaOf = (stage: PropertyState): string => commitOf(stage.commit);
