/** Crash scenarios and their common final checks. */

import { isHeldBack } from '../../../shared/model/promotion/promotion.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { always } from '../../../shared/ports/table.ts';
import { write } from '../../../shared/table/write.ts';
import type { Harness } from '../../support/harness/harness.ts';
import { abandonedClaims, consistencyViolations } from '../../support/invariants/consistency.ts';
import { thingById } from '../property/observed-harness.ts';
import { differing, stateSnapshot } from '../property/oracles/snapshot.ts';
import { runsOf } from '../property/state.ts';
import type { Call, Fault } from './gate.ts';
import { pullHook, pushHook, shaOf } from './hooks.ts';
import type { Simulator, SimulatorOptions } from './simulator.ts';

export interface CrashScenario {
  /** Used in ids. */
  readonly name: string;
  /** One sentence. */
  readonly about: string;
  /** Creates fresh simulator options for each run. */
  readonly world?: () => SimulatorOptions;
  /** Setup, run without faults. */
  readonly before?: (simulator: Simulator) => Promise<void>;
  /** The part into which faults are injected. */
  readonly play: (simulator: Simulator) => Promise<void>;
  /** Starts a competing run in the scope. Returns the new target if the commit changes. */
  readonly overtake: (simulator: Simulator) => Promise<ReleaseTarget | undefined>;
  /** Writes protected only by a deadline. They count as already sent when a function stalls. */
  readonly guardedByTime?: (call: Call) => boolean;
  /** Returns violations after the scenario, each starting with an invariant id. */
  readonly after: (simulator: Simulator, befallen: InjectedFault) => string[] | Promise<string[]>;
  /** Like `after`, but called after the final checks have closed the pull request. */
  readonly closed?: (simulator: Simulator) => string[] | Promise<string[]>;
  /** What the final checks release and destroy. */
  readonly where: ReleaseTarget;
}

/** A commit of a pull request or the default branch. */
export interface ReleaseTarget {
  readonly pull?: number;
  readonly commit: string;
  /** Sorted names of the expected resources. Not checked if undefined. */
  readonly things?: readonly string[];
}

export interface InjectedFault {
  readonly fault: Fault | undefined;
  /** The affected call, as `port.method`. */
  readonly call: string | undefined;
  /** True only for provider and secret store faults. Other faults must only cost time. */
  readonly mayFail: boolean;
  /** Another run took the scope, so its result is the expected state. */
  readonly overtaken: boolean;
  /** That run's target, if it is another commit. */
  readonly by?: ReleaseTarget | undefined;
}

export const thingsAt = (harness: Harness): string[] =>
  harness.provider
    .things()
    .map(({ name }) => name)
    .sort();

const newestOf = (runs: readonly Run[]): Run | undefined =>
  [...runs].sort((one, other) => (one.request.startedAt < other.request.startedAt ? -1 : 1)).at(-1);

export const newest = ({ harness }: Simulator): Run | undefined => newestOf(runsOf(harness));

/** A click by an eligible approver. */
export const approve = { user: 'U0000ROBIN', button: 'Approve' } as const;

/** Approves until no request is pending. */
export async function approveAll(simulator: Simulator): Promise<void> {
  for (let times = 0; times < 4 && runsOf(simulator.harness).some(({ phase }) => phase === 'awaiting'); times += 1) {
    await simulator.click(approve);
    await simulator.runUntilIdle();
  }
}

/** Sends another webhook for the target's commit. */
export async function release(simulator: Simulator, { pull, commit }: ReleaseTarget): Promise<Run> {
  const { clock, memory } = simulator.harness;
  clock.advance(1000);
  // After the sweep has recovered a commit, its webhook counts as late and starts nothing. This one stands for a new request.
  for (const { pk, sk } of memory.items((item) => item.sk.startsWith('REF#') && item['recovered'] === true))
    await write({ table: memory.table, ids: { fresh: () => 'forgotten' } }, { pk, sk }, { delete: true }, always);
  const earlier = new Set(runsOf(simulator.harness).map(({ id }) => id));
  await simulator.hook(pull === undefined ? pushHook(commit) : pullHook('synchronize', pull, commit));
  await simulator.runUntilIdle();
  await approveAll(simulator);
  // Clocks differ, so an earlier run can have the latest start time.
  return (newestOf(runsOf(simulator.harness).filter(({ id }) => !earlier.has(id))) ?? newest(simulator)) as Run;
}

/** Returns all violations at the end of a scenario. */
export async function finishScenario(
  simulator: Simulator,
  story: CrashScenario,
  befallen: InjectedFault,
): Promise<string[]> {
  simulator.fate = () => undefined;
  const overtaken = befallen.overtaken ? overtook(simulator) : [];
  const wrong = [...simulator.violations(), ...overtaken, ...(await story.after(simulator, befallen))];
  if (wrong.length > 0) return wrong;
  const lastWrong = await runFinalChecks(simulator, befallen.by ?? story.where);
  if (lastWrong.length > 0) return lastWrong;
  return [
    ...checkConsistency(simulator),
    ...checkAbandonedClaims(simulator, befallen),
    ...((await story.closed?.(simulator)) ?? []),
  ];
}

/** Checks that table, bucket and provider agree, and that no run secrets or messages remain. */
function checkConsistency({ harness, ours, removed }: Simulator): string[] {
  const strangers = harness.provider.things().filter(({ id }) => !ours.has(id));
  return consistencyViolations(
    harness,
    strangers.map(({ name }) => name),
  )
    .filter((one) => ![...removed].some((name) => one === `${name} is in the ledger and not at the provider`))
    .map((one) => `agreement: ${one}`);
}

/** A crash between removing an entry and its claim leaves a reclaimable claim (P4). Allows one per run. */
function checkAbandonedClaims({ harness }: Simulator, { fault, overtaken }: InjectedFault): string[] {
  const claims = abandonedClaims(harness);
  return claims.length <= (fault === undefined ? 0 : overtaken ? 2 : 1)
    ? []
    : [`P4: ${claims.length} claims are left of what is gone`];
}

/** Checks that the overtaking run completed despite the stalled one. */
function overtook({ harness }: Simulator): string[] {
  const runs = runsOf(harness).filter((run) => run.outcome !== 'superseded' && !isHeldBack(run));
  const run = newestOf(runs);
  return run === undefined || run.outcome === 'complete'
    ? []
    : [`I11: the run that overtook another ended ${run.outcome} in ${run.phase}`];
}

/**
 * Checks that a release completes, a second one writes nothing (I3), replaying all events changes nothing (I10), and a destroy leaves nothing
 * (I8). Returns the violations.
 */
export async function runFinalChecks(simulator: Simulator, where: ReleaseTarget): Promise<string[]> {
  const { harness } = simulator;
  const wrong: string[] = [];
  if (where.pull !== undefined && harness.code.pulls.get(where.pull)?.open === false)
    return [...checkDestroyed(simulator, where), ...(await checkReplay(simulator)), ...simulator.violations()];
  if (!isReleased(newest(simulator), where)) wrong.push(...completed(await release(simulator, where)));
  const before = simulator.sent.length;
  wrong.push(...completed(await release(simulator, where)));
  simulator.ends.I3 += 1;
  wrong.push(...simulator.sent.slice(before).map(({ method, name }) => `I3: a second apply sent ${method} ${name}`));
  if (where.things && thingsAt(harness).join() !== where.things.join())
    wrong.push(`I2: the provider has ${thingsAt(harness)} and not ${where.things}`);
  wrong.push(...(await checkReplay(simulator)), ...checkConsistency(simulator));
  if (where.pull === undefined) return [...wrong, ...simulator.violations()];
  await close(simulator, where);
  await simulator.runUntilIdle();
  return [...wrong, ...checkDestroyed(simulator, where), ...simulator.violations()];
}

const isReleased = (run: Run | undefined, { commit }: ReleaseTarget): boolean =>
  run?.outcome === 'complete' &&
  run.commit === shaOf(commit) &&
  run.request.intent !== 'plan' &&
  run.request.intent !== 'prune';

const completed = (run: Run): string[] =>
  run.outcome === 'complete' ? [] : [`I11: after the last fault a release ends ${run.outcome} in ${run.phase}`];

/** Closes an open pull request or reopens a closed one, which starts the opposite kind of run. */
export async function togglePullRequest(simulator: Simulator, where: ReleaseTarget): Promise<undefined> {
  const { code } = simulator.harness;
  const found = code.pulls.get(where.pull as number);
  if (found?.open !== false) await close(simulator, where);
  else {
    code.pulls.set(found.number, { ...found, open: true });
    await simulator.hook(pullHook('reopened', found.number, where.commit));
  }
  return undefined;
}

/** Closes the pull request and sends the webhook. */
export async function close(simulator: Simulator, { pull, commit }: ReleaseTarget): Promise<void> {
  const { code } = simulator.harness;
  const found = code.pulls.get(pull as number);
  if (found) code.pulls.set(found.number, { ...found, open: false });
  await simulator.hook(pullHook('closed', pull as number, commit));
}

/** I8: the scope's ledger is empty, and every remaining resource of ours belongs to another scope. */
export function checkDestroyed({ harness, ours, ends }: Simulator, { pull }: ReleaseTarget): string[] {
  ends.I8 += 1;
  const items = harness.memory.items();
  const ownScope = (scope: unknown): boolean => String(scope).endsWith(`#pr-${pull}`);
  const others = new Set(
    items.flatMap((item) =>
      item.sk === 'CLAIM' && !ownScope(item['scope']) ? [(item['identity'] as { key: string }).key] : [],
    ),
  );
  const managed = items.filter(
    (item) => item.sk.startsWith('LEDGER#') && ownScope(item.pk) && (item['entries'] as unknown[]).length > 0,
  );
  const left = [...ours]
    .flatMap((id) => thingById(harness, id) ?? [])
    .filter(({ name }) => !others.has(`thing:${name}`));
  return [
    ...left.map(({ name }) => `I8: ${name}, which we made, has survived the destroy`),
    ...managed.map(({ pk, sk }) => `I8: ${pk} ${sk} still manages something`),
  ];
}

/** I10: redelivering every message and event changes nothing. */
async function checkReplay(simulator: Simulator): Promise<string[]> {
  const before = stateSnapshot(simulator);
  // Replay each distinct message once.
  const delivered = new Map(
    simulator.delivered.map(({ dead: _dead, received: _received, ...mail }) => [
      `${mail.queue} ${JSON.stringify(mail.message)}`,
      mail,
    ]),
  );
  for (const mail of delivered.values()) simulator.redeliver(mail);
  simulator.ends.I10 += delivered.size + (await simulator.resend());
  await simulator.runUntilIdle();
  return differing(before, stateSnapshot(simulator)).map(
    (part) => `I10: ${part} changed when messages and events came again`,
  );
}
