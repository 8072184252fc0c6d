/** Compares an environment's `wait_for` with what CI has reported. */

import type { Policy, RequiredCheck, WaitForPolicy } from '../../model/config/policy.ts';
import type { CheckState, UnmetCheck } from '../../model/run/check-wait.ts';
import { actionsApp, type ReportedCheck, statusSeries } from '../../ports/code-host.ts';
import { environmentPolicy } from '../policy.ts';
import { wouldReport } from './job-names.ts';
import type { RunningSuite } from './running-ci.ts';

/** Equal for entries that ask the same. */
export const checkId = ({ name, app = '', allowSkipped, afterCi }: RequiredCheck): string =>
  `${app}/${allowSkipped ? 'skippable' : ''}${afterCi ? '+ci' : ''}/${name}`.toLowerCase();

/** The inverse of {@link checkId}, in lower case. */
export function checkOfId(id: string): RequiredCheck {
  const [app, flags = '', ...name] = id.split('/');
  return {
    name: name.join('/'),
    ...(app && { app }),
    ...(flags.startsWith('skippable') && { allowSkipped: true }),
    ...(flags.endsWith('+ci') && { afterCi: true }),
  };
}

/** The checks of all these environments, with the longest time-out. Undefined if they have none. */
export function requiredChecks(policy: Policy, environments: readonly string[]): WaitForPolicy | undefined {
  const all = environments.flatMap((environment) => environmentPolicy(policy, environment).waitFor ?? []);
  if (all.length === 0) return undefined;
  const byId = new Map(all.flatMap(({ checks }) => checks).map((check) => [checkId(check), check]));
  return { checks: [...byId.values()], timeoutMs: Math.max(...all.map(({ timeoutMs }) => timeoutMs)) };
}

/** The required checks that have not passed, by the results that exist now. */
export function unmetChecks(required: readonly RequiredCheck[], reported: readonly ReportedCheck[]): UnmetCheck[] {
  return required.flatMap((check): UnmetCheck[] => {
    const state = stateOf(check, reported);
    const after = state === 'skipped' ? failuresBefore(resultsOf(check, reported), reported) : [];
    if (after.length > 0) return [{ ...check, state: 'skipped', after }];
    return state === 'passed' || (state === 'skipped' && check.allowSkipped) ? [] : [{ ...check, state }];
  });
}

/** CI also skips a job because one that it needs has failed. No host says why, so every earlier failure of the same run counts. */
function failuresBefore(skips: readonly ReportedCheck[], reported: readonly ReportedCheck[]): string[] {
  const precedes = (failure: ReportedCheck, skip: ReportedCheck): boolean =>
    failure.run !== undefined &&
    failure.run === skip.run &&
    failure.id < skip.id &&
    (failure.endedAt ?? 0) <= (skip.endedAt ?? Number.POSITIVE_INFINITY) + clockSkewMs;
  const failures = current(reported).filter(
    ({ state, mayFail }) => ['failed', 'cancelled'].includes(state) && !mayFail,
  );
  return [
    ...new Set(failures.filter((failure) => skips.some((skip) => precedes(failure, skip))).map(({ name }) => name)),
  ];
}

/** A runner and the host report their times to the second, each by its own clock. */
const clockSkewMs = 2000;

/** Whether the check's result counts only once CI has finished. */
export function isProvisional(check: RequiredCheck, reported: readonly ReportedCheck[]): boolean {
  const state = stateOf(check, reported);
  if (state !== 'passed') return didNotRun(state);
  return check.afterCi ?? resultsOf(check, reported).every(({ partial }) => partial);
}

const didNotRun = (state: string): boolean => state === 'skipped' || state === 'cancelled';

/** The suites that keep a provisional result open. Those in `repeating` run the very workflow that skipped or cancelled the check. */
export function suitesToAwait(
  check: RequiredCheck,
  reported: readonly ReportedCheck[],
  running: readonly RunningSuite[],
): Readonly<Record<'repeating' | 'others', RunningSuite[]>> {
  const skips = resultsOf(check, reported).filter(({ state }) => didNotRun(state));
  const trusted = running.filter(({ id }) => {
    const all = reported.filter(({ suite }) => suite === id);
    return all.length === 0 || all.some((result) => isTrusted(check, result));
  });
  // GitLab creates all jobs with their pipeline, so none is hidden behind an idle one.
  const repeating = trusted.filter(
    ({ id, idle, jobs }) => repeats(id, skips, reported) && (!idle || jobs[0]?.app === actionsApp),
  );
  const others = trusted.filter((suite) => !suite.idle && !repeating.includes(suite));
  if (stateOf(check, reported) !== 'cancelled') return { repeating, others };
  // Only a run of the same workflow replaces a cancelled job, and one without jobs may be that run.
  return { repeating, others: others.filter(({ id }) => !reported.some(({ suite }) => suite === id)) };
}

/** Whether the suite has been re-run since its own skip or, if it has none, shares a job with a suite that has one. */
function repeats(
  suite: string | undefined,
  skips: readonly ReportedCheck[],
  reported: readonly ReportedCheck[],
): boolean {
  const own = skips.filter((skip) => skip.suite === suite);
  const models = own.length > 0 ? own : skips;
  const earlier = reported.filter((result) => models.some((skip) => skip.suite === result.suite));
  return reported
    .filter((result) => result.suite === suite && own.every(({ id }) => id < result.id))
    .some((result) => earlier.some(({ name, id }) => name === result.name && id !== result.id));
}

/** If a check has several results, the first of these states counts. So a job that one event skips and another runs has passed. */
const precedence = ['own-job', 'failed', 'cancelled', 'pending', 'passed', 'skipped'] as const;

const isSame = (name: string, other: string | undefined): boolean => name.toLowerCase() === other?.toLowerCase();

const isTrusted = ({ app }: RequiredCheck, result: ReportedCheck): boolean =>
  app === undefined || isSame(app, result.app);

function stateOf(check: RequiredCheck, reported: readonly ReportedCheck[]): CheckState | 'passed' {
  const results = resultsOf(check, reported);
  const state = precedence.find((each) => results.some((result) => result.state === each));
  return state ?? (reported.some((result) => isSame(check.name, result.name)) ? 'other-app' : 'missing');
}

/** A skipped matrix has one name, and each job of a matrix that runs has another. So either may answer for the other. */
function resultsOf(check: RequiredCheck, reported: readonly ReportedCheck[]): ReportedCheck[] {
  const trusted = reported.filter((result) => isTrusted(check, result));
  const named = current(trusted.filter((result) => isSame(check.name, result.name)));
  const jobsOf = (skips: readonly ReportedCheck[]): ReportedCheck[] =>
    trusted.filter(
      (result) =>
        result.app === actionsApp &&
        skips.some((skip) => skip.name !== result.name && wouldReport(skip, result.name)) &&
        // Beside a skip that no re-run has replaced, a similar name belongs to another job.
        (!skips.some(({ suite }) => suite === result.suite) || repeats(result.suite, skips, reported)),
    );
  if (named.length > 0)
    return named.every(({ state }) => state === 'skipped') ? [...named, ...current(jobsOf(named))] : named;
  const skips = current(trusted.filter((result) => wouldReport(result, check.name)));
  // If the matrix has run without this job, the name is wrong.
  return jobsOf(skips).length > 0 ? [] : skips;
}

/** Leaves out the results that a later one of the same name has replaced. */
function current(results: readonly ReportedCheck[]): ReportedCheck[] {
  const sorted = results.toSorted((a, b) => a.id - b.id);
  const latest = [
    ...new Map(sorted.map((result) => [`${result.series} ${result.name.toLowerCase()}`, result])).values(),
  ];
  return latest.filter(
    (result) => !latest.some((other) => isSame(result.name, other.name) && takesOver(other, result)),
  );
}

/** A concurrency group cancels a workflow run in favor of a later one, which has a suite of its own. */
const takesOver = (later: ReportedCheck, earlier: ReportedCheck): boolean =>
  earlier.state === 'cancelled' &&
  later.state !== 'skipped' &&
  later.series !== statusSeries &&
  later.app === earlier.app &&
  later.id > earlier.id;
