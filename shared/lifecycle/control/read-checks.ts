/** Judges a commit's checks: by their results, by whether its CI has finished, and by the passes on record (P18). */

import type { RequiredCheck } from '../../model/config/policy.ts';
import { type CheckWait, checkWaitOf, type UnmetCheck } from '../../model/run/check-wait.ts';
import { modeOf, modeTraits } from '../../model/run/mode.ts';
import { followsBranch, type Run } from '../../model/run/run.ts';
import { type OwnJobs, ownChecks, type RunningSuite, runningSuites } from '../../policy/checks/running-ci.ts';
import { checkId, checkOfId, isProvisional, suitesToAwait, unmetChecks } from '../../policy/checks/wait-for.ts';
import type { ReportedCheck } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { changePassedChecks, readPassedChecks } from '../../store/runs/passed-checks.ts';

export interface CheckQuery {
  readonly checks: readonly RequiredCheck[];
  /** The policy's environments, after which the generated workflow names its jobs. */
  readonly environments: readonly string[];
  /** The wait has timed out. */
  readonly overdue: boolean;
}

export interface CheckVerdict extends Pick<CheckWait, 'unmet' | 'found'> {
  /** The entries that the host has no result for, and that had passed. */
  readonly remembered: readonly RequiredCheck[];
}

const maxNames = 20;
/** A CI job polls at least once a minute, so one that is this late has died, ms. */
const maxPollDelay = 120_000;

/** @throws LockkeeperError as `commitChecks`. */
export async function readChecks(ports: Ports, run: Run, query: CheckQuery): Promise<CheckVerdict> {
  const { checks, environments } = query;
  const reported = (await ports.codeHost.commitChecks?.(run.repository, run.commit)) ?? [];
  const stateOf = (check: RequiredCheck): string => unmetChecks([check], reported)[0]?.state ?? 'passed';
  const stored = await readPassedChecks(ports, run);
  // A run of 0.3.0 has only its own record.
  const known = stored ?? run.progress.passedChecks ?? [];
  const remembered = checks.filter((check) => stateOf(check) === 'missing' && known.includes(checkId(check)));
  const provisional = checks.filter((check) => remembered.includes(check) || isProvisional(check, reported));
  const own = { waiting: ports.codeHost.job ? [ports.codeHost.job] : [], environments };
  const undecided = await undecidedChecks(ports, run, reported, { ...query, checks: provisional }, own);
  const unmet = checks
    .flatMap((check) => undecided.get(check) ?? (remembered.includes(check) ? [] : unmetChecks([check], reported)))
    .map((one) => (one.after ? { ...one, after: maskedNames(ports, one.after) } : one));
  const revoked = known.filter((id) => !['passed', 'missing'].includes(stateOf(checkOfId(id))));
  const isNew = (id: string): boolean => !stored?.includes(id) && !unmet.some((one) => checkId(one) === id);
  await changePassedChecks(ports, run, 'drop', revoked);
  await changePassedChecks(ports, run, 'add', checks.map(checkId).filter(isNew));
  const missing = unmet.filter(({ state }) => state === 'missing');
  if (missing.length === 0) return { unmet, remembered };
  return { unmet, remembered, found: namesOf(ports, likelyFirst(reported, missing, own)) };
}

/** The checks that are not ours. The list is cut, so those that start like a missing one come first. */
function likelyFirst(
  reported: readonly ReportedCheck[],
  missing: readonly UnmetCheck[],
  own: OwnJobs,
): ReportedCheck[] {
  const isOurs = ownChecks(reported, own);
  const start = ({ name }: { readonly name: string }): string => name.slice(0, 3).toLowerCase();
  const others = reported.filter((one) => !isOurs(one)).toSorted((a, b) => a.name.localeCompare(b.name));
  return [...others.filter((one) => missing.map(start).includes(start(one))), ...others];
}

const namesOf = (ports: Ports, checks: readonly ReportedCheck[]): string[] =>
  maskedNames(
    ports,
    checks.map(({ name }) => name),
  );

const maskedNames = ({ redactor }: Ports, names: readonly string[]): string[] =>
  [...new Set(names)].slice(0, maxNames).map((name) => redactor.mask(name).slice(0, 200).toWellFormed());

/** Those of the checks that running CI may still change. Makes no request without checks. */
async function undecidedChecks(
  ports: Ports,
  run: Run,
  reported: readonly ReportedCheck[],
  { checks, overdue }: CheckQuery,
  own: OwnJobs,
): Promise<ReadonlyMap<RequiredCheck, UnmetCheck>> {
  const undecided = new Map<RequiredCheck, UnmetCheck>();
  if (checks.length === 0) return undecided;
  const open = await ports.codeHost.openSuites?.(run.repository, run.commit);
  if (!open) ports.log.warn('could not list the check suites, so only unfinished jobs count', { run: run.id });
  const peers = await otherWaitingRuns(ports, run);
  const waiting = [...own.waiting, ...peers.flatMap((other) => checkWaitOf(other)?.job ?? [])];
  const running = runningSuites(reported, open ?? [], { ...own, waiting }, ports.clock.now());
  const callers = modeOf(ports).readsCheckout ? 0 : [run, ...peers].filter(mayHaveCaller).length;
  for (const check of checks) {
    const { repeating, others } = suitesToAwait(check, reported, running);
    const mayBeCallers = others.every(({ jobs }) => jobs.length > 0) && jobsOf(others).length <= callers;
    // Other workflows may last for hours or wait for this release, so they delay a run once, and never fail it.
    const hasWaited = overdue || run.progress.passedChecks?.includes(checkId(check));
    const awaited = [...repeating, ...(hasWaited || mayBeCallers ? [] : others)];
    if (awaited.length > 0)
      undecided.set(check, { ...check, state: 'pending', running: namesOf(ports, jobsOf(awaited)) });
  }
  return undecided;
}

const jobsOf = (suites: readonly RunningSuite[]): ReportedCheck[] => suites.flatMap(({ jobs }) => jobs);

async function otherWaitingRuns({ table, clock, mode }: Ports, run: Run): Promise<Run[]> {
  const isAlive = ({ timers }: Run): boolean =>
    modeTraits[mode].hasTimers || clock.now() < (timers.pollAt ?? 0) + maxPollDelay;
  return (await recentRuns(table, run.repository.id)).filter(
    (other) => other.id !== run.id && other.commit === run.commit && checkWaitOf(other) && isAlive(other),
  );
}

/** A CI job that has sent a command to an installation waits for its run, and does not say which job it is. */
const mayHaveCaller = (run: Run): boolean =>
  !followsBranch(run) || (run.pullRequest !== undefined && !run.request.automatic);
