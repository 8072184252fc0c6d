/** The holds that follow from a rejection, an undo or a failed check (P7). Each function is safe to repeat. */

import { problemOf } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Decision } from '../../model/approval/decision.ts';
import type { Hold } from '../../model/approval/hold.ts';
import { findPlanDocument } from '../../model/approval/plan-document.ts';
import type { Policy } from '../../model/config/policy.ts';
import { modeOf } from '../../model/run/mode.ts';
import { hasPurpose, purposeIf } from '../../model/run/purpose/purpose.ts';
import { followsBranch, type Run, type RunWithRequest } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { alwaysProtected } from '../../policy/policy.ts';
import { protectedFrom } from '../../policy/promotion.ts';
import { announceHolds } from '../../reporting/publish/notifications/announce-holds.ts';
import { publishSoakAgain } from '../../reporting/publish/publish-again.ts';
import type { Ports } from '../../runtime/ports.ts';
import { holdIdOf, readActiveHolds, setHold, updateHold } from '../../store/holds/holds.ts';
import { readStage } from '../../store/promotion/stage.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { readHostSnapshot } from '../../store/runs/host-snapshot.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { sideRefusal } from '../../store/sides/environment-side.ts';
import { isoNow } from '../../time/timestamps.ts';
import { branchPoint, linesUnlikeTip, newlyDeclared } from './declared-values.ts';
import { holdAddress, rejectionHoldId, releasesCommit } from './holds-of-run.ts';
import { readReleasedCommit } from './is-released.ts';
import { valuesToRefuse } from './planned-values.ts';
import { maxRefusedValues } from './refused-values.ts';
import { notHeldForUndo, warnOfHolds } from './undo-holds.ts';
import { wakeAfterHold } from './wake-held.ts';

type NewHold = Omit<Hold, 'plan' | 'environment' | 'scope' | 'at' | 'votes'>;

/** A rejected removal or repair releases nothing new, so it holds no release. Its changes still need a person. */
export async function holdRejected(ports: Ports, run: RunWithRequest, counted: readonly Decision[]): Promise<void> {
  const rejection = counted.find(({ verdict }) => verdict === 'reject');
  // Its values were live before, and the hold that it has set stays.
  if (!rejection || hasPurpose(run, 'rollback')) return;
  const isRelease = releasesCommit(run) && !hasPurpose(run, 'dashboard-repair');
  const own = run.scope === mainScope ? [run.environment] : [];
  const environments = [...own, ...(await guardedFrom(ports, run, isRelease))];
  const hold: NewHold = {
    id: rejectionHoldId(run.id, rejection),
    state: isRelease ? 'active' : 'ended',
    cause: { is: 'rejection', run: run.id, by: rejection.person.name, ...definedFields({ reason: rejection.reason }) },
    ...(isRelease && { commit: run.commit }),
    authors: [...new Set((await changeAuthors(ports, run)).flat())],
    refused: await valuesOfPlan(ports, run.approval.request.digest),
  };
  await refuseAfterMerge(ports, run, environments, hold, run.approval.request.digest);
  await place(ports, run, environments, hold);
}

/**
 * Call when an undo begins, since its commit must not go on while it waits, and again once it is approved, since that hold
 * may have been lifted. Returns the saved run. Does nothing for any other run.
 * @param writes false if it can take nothing back. It still speaks against the release.
 */
export async function holdUndone<R extends Run>(ports: Ports, run: R, writes: boolean): Promise<R> {
  const undone = purposeIf(run, 'undo')?.run;
  const guarded = undone === undefined ? [] : await guardedFrom(ports, run, true);
  if (undone === undefined || guarded.length === 0) return run;
  const release = await readIntactRun(ports.table, undone);
  const id = holdIdOf(run.approval.consumed ? `${run.id} approved` : run.id);
  const environments = await notHeldForUndo(ports, run, guarded, { id, release, writes });
  if (environments.length === 0) return run;
  const undoneAuthors = release ? await changeAuthors(ports, release) : [];
  const { triggeredBy, options } = run.request;
  const by = triggeredBy ?? options.localUser;
  const hold: NewHold = {
    id,
    state: 'active',
    cause: { is: 'undo', run: run.id, undone, ...(by !== undefined && { by: ports.redactor.mask(by) }) },
    commit: release?.commit ?? run.commit,
    authors: [...new Set(undoneAuthors.flat())],
    undoneAuthors,
    refused: await valuesOfPlan(ports, release?.approval.request?.digest),
  };
  await refuseAfterMerge(ports, run, environments, hold, release?.approval.request?.digest);
  return warnOfHolds(ports, run, await place(ports, run, environments, hold), writes);
}

/** @param downstream the environments that wait for this one, in case the policy cannot be read. */
export async function holdFailedCheck(
  ports: Ports,
  run: Run,
  lines: readonly string[],
  downstream: readonly string[],
): Promise<void> {
  const policy = await policyIfReadable(ports, run);
  const ahead = policy ? protectedFrom(policy, run.environment) : [...downstream, alwaysProtected];
  const environments = ahead.filter((one) => one !== run.environment);
  // A commit in between may have left without a verdict.
  const passed = (await readStage(ports.table, run)).soaked.findLast(({ commit }) => commit !== run.commit);
  const hold: NewHold = {
    id: holdIdOf(run.id),
    state: 'active',
    cause: { is: 'failed-check', run: run.id, lines: [...lines] },
    commit: run.commit,
    authors: [...new Set((await changeAuthors(ports, run)).flat())],
    refused: [],
  };
  await place(ports, run, await notHeldForFailure(ports, run, environments), hold, passed?.commit);
}

/** A commit that fails again keeps its one hold. */
async function notHeldForFailure({ table }: Ports, run: Run, environments: readonly string[]): Promise<string[]> {
  const isSame = ({ cause, commit, upstream }: Hold): boolean =>
    cause.is === 'failed-check' && cause.run !== run.id && commit === run.commit && upstream === run.environment;
  const found: string[] = [];
  for (const one of environments)
    if (!(await readActiveHolds(table, holdAddress(run, one))).some(isSame)) found.push(one);
  return found;
}

/** The protected environments that the run writes to, or that its commit goes on to. */
export async function guardedFrom(ports: Ports, run: Run, goesOn: boolean): Promise<readonly string[]> {
  const protects = run.settings.heldOnly ? [] : (run.settings.protects ?? []);
  if (run.scope !== mainScope || !goesOn) return protects;
  const policy = await policyIfReadable(ports, run);
  const unknown = protects.length > 0 ? [] : [alwaysProtected];
  return [...protects, ...(policy ? protectedFrom(policy, run.environment) : unknown)];
}

/** The run has to end also while GitHub is unavailable or the policy is invalid. */
async function policyIfReadable(ports: Ports, run: Run): Promise<Policy | undefined> {
  return loadPolicy(ports, run.repository).catch(ignoreUnreadable);
}

export function ignoreUnreadable(error: unknown): undefined {
  if (!/^(PROVIDER_|CODE_HOST|GIT_FAILED|POLICY_INVALID)/.test(problemOf(error).code)) throw error;
  return undefined;
}

/** The authors of each change that the run releases, its own commit first. */
export async function changeAuthors(ports: Ports, run: Run): Promise<string[][]> {
  const authors =
    (await readHostSnapshot(ports, run))?.authors ??
    (await ports.codeHost.authorsOf(run.repository, run.commit).catch(ignoreUnreadable));
  // Retrying a colleague's commit, or applying it with --sha, does not make a user its author.
  const first = await firstRelease(ports, run);
  const { triggeredBy, options } = first.request;
  const pusher = followsBranch(first) || authors === undefined ? triggeredBy : undefined;
  const own = [...(authors ?? []), pusher, options.localUser].filter((login) => login !== undefined);
  return [own, ...(run.approval.unreleased?.changeAuthors ?? [])].map((logins) => [...new Set(logins)]);
}

async function firstRelease({ table }: Ports, run: Run): Promise<Run> {
  const isOfCommit = (one: Run): boolean => one.commit === run.commit && one.scope === run.scope && releasesCommit(one);
  return (await recentRuns(table, run.repository.id)).findLast(isOfCommit) ?? run;
}

export async function valuesOfPlan(ports: Ports, digest: string | undefined): Promise<string[]> {
  const { document } = digest === undefined ? {} : await findPlanDocument(ports.objects, digest);
  return valuesToRefuse(ports, document?.lines ?? []);
}

/**
 * A hold outside the default branch binds only its own scope. What that branch changes is refused in the default
 * branch's scope as well, so that it needs a person after the merge.
 */
async function refuseAfterMerge(
  ports: Ports,
  run: Run,
  written: readonly string[],
  { commit, ...hold }: NewHold,
  digest: string | undefined,
): Promise<void> {
  if (run.scope === mainScope || commit === undefined) return;
  const { document } = digest === undefined ? {} : await findPlanDocument(ports.objects, digest);
  const lines = document && ((await linesUnlikeTip(ports, run, document).catch(ignoreUnreadable)) ?? document.lines);
  const since = await branchPoint(ports, run, commit).catch(ignoreUnreadable);
  const policy = await policyIfReadable(ports, run);
  for (const environment of new Set(written.flatMap((one) => [one, ...(policy ? protectedFrom(policy, one) : [])]))) {
    const isWritten = written.includes(environment);
    if (!isWritten && (await isOtherSide(ports.table, run, environment))) continue;
    const planned = isWritten ? await valuesToRefuse(ports, lines ?? []) : undefined;
    const refused = await refusedIn(ports, run, environment, { commit, since, planned });
    const where = { plan: run.plan.name, environment, scope: mainScope, at: isoNow(ports.clock), votes: [] };
    const id = holdIdOf(`${hold.id} ${mainScope}`);
    if (refused.length > 0) await setHold(ports, run.repository.id, { ...hold, ...where, id, state: 'ended', refused });
  }
}

interface Refusal {
  /** Without one, the plan file is not read. */
  readonly commit: string | undefined;
  /** The commit to compare it with, if not those that the run's environment had before. */
  readonly since: string | undefined;
  /** Digests of the values that the plan would write. Undefined if no plan was made for this environment. */
  readonly planned: readonly string[] | undefined;
}

async function refusedIn(
  ports: Ports,
  run: Run,
  environment: string,
  { commit, since, planned }: Refusal,
): Promise<string[]> {
  const declared =
    commit === undefined
      ? []
      : await newlyDeclared(ports, run, commit, environment, { since, isUnplanned: !planned }).catch(ignoreUnreadable);
  return [...new Set([...(planned ?? []), ...(declared ?? [])])].slice(0, maxRefusedValues);
}

/** The other database role's environment takes no commit from this one (P16). */
const isOtherSide = async (table: Ports['table'], { repository }: Run, environment: string): Promise<boolean> =>
  (await sideRefusal(table, { repository: repository.id, environment, isProtected: true, access: 'write' })) !==
  undefined;

/** Also wakes the runs that wait there, so that their requests show the hold. After a crash, the sweep wakes them. */
export async function place(
  ports: Ports,
  run: Run,
  environments: readonly string[],
  hold: NewHold,
  since?: string,
): Promise<Hold[]> {
  const repository = run.repository.id;
  const placed: Hold[] = [];
  // The plan file of a commit that is already live is not what its second release was rejected for.
  const isRepeat =
    hold.cause.is === 'rejection' &&
    (await readReleasedCommit(ports, run.repository, { ...run, plan: run.plan.name })) === run.commit;
  for (const environment of new Set(environments)) {
    const isWritten = environment === run.environment || run.settings.protects?.includes(environment);
    if (!isWritten && (await isOtherSide(ports.table, run, environment))) continue;
    const where = { plan: run.plan.name, environment, scope: run.scope, at: isoNow(ports.clock), votes: [] };
    // Another environment's resources have other addresses.
    const planned = isWritten ? hold.refused : undefined;
    const refused = await refusedIn(ports, run, environment, {
      commit: isRepeat ? undefined : hold.commit,
      since,
      planned,
    });
    const stored = await setHold(ports, repository, {
      ...hold,
      ...where,
      refused,
      ...(!isWritten && { upstream: run.environment }),
    });
    // A preview that was rejected after its merge has left this hold dormant.
    const isDue = stored.state === 'dormant' && hold.state === 'active';
    const woken =
      isDue &&
      (await updateHold(ports, holdAddress(run, environment), hold.id, ({ state }) =>
        state === 'dormant' ? { state: 'active', commit: run.commit } : undefined,
      ));
    placed.push(woken || stored);
  }
  if (hold.state !== 'active' || placed.length === 0 || !modeOf(ports).hasTimers) return placed;
  await wakeAfterHold(ports, repository, environments, run);
  await announceHolds(ports, run.repository, placed);
  // A failed check updates its commit's messages itself.
  const shown = placed.filter(
    (one) => one.state === 'active' && one.scope === mainScope && one.cause.is !== 'failed-check',
  );
  const current = shown.length > 0 ? await policyIfReadable(ports, run) : undefined;
  if (current) for (const { environment } of shown) await publishSoakAgain(ports, current, { ...run, environment });
  return placed;
}
