/** Who may read tool output and complete diffs. Both can hold secrets that Lockkeeper does not know. */

import { loadEnvironmentApprovers } from '../../shared/approvals/decisions/eligible-approvers.ts';
import { checkEligibility } from '../../shared/approvals/decisions/evaluate-decisions.ts';
import { hasCode } from '../../shared/errors/error.ts';
import type { RequiredReview } from '../../shared/model/approval/ruling.ts';
import type { Policy } from '../../shared/model/config/policy.ts';
import { hasPurpose } from '../../shared/model/run/purpose/purpose.ts';
import { traitsOf } from '../../shared/model/run/purpose/purpose-traits.ts';
import type { RunReport } from '../../shared/model/run/report.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { protectedIn } from '../../shared/model/run/run-settings.ts';
import { isProtected } from '../../shared/policy/policy.ts';
import { hasWriteAccess } from '../../shared/ports/code-host.ts';
import { findPlan } from '../../shared/store/approvals/find-plan.ts';
import { findRun } from '../../shared/store/runs/find-run.ts';
import { readIntactRun, readRunLine } from '../../shared/store/runs/run-store.ts';
import { loadRunReport } from '../queries/run-report.ts';
import { currentReviews } from '../web-app/buttons/user.ts';
import { requireScanAccess } from './scan-access.ts';
import { type Access, Refusal } from './viewer.ts';

/** @throws Refusal */
export function requirePush({ permission, repository }: Access, what: string): void {
  if (!hasWriteAccess(permission))
    throw new Refusal(403, `${what} needs push access to ${repository.owner}/${repository.name}.`);
}

/** @returns the run's full id. @throws Refusal; LockkeeperError NOT_FOUND, POLICY_INVALID */
export async function requireOutputAccess(access: Access, wanted: string, line: string): Promise<string> {
  const run = await findRun(access.ports, access.repository.id, wanted);
  if (hasPurpose(run, 'exec')) throw new Refusal(403, 'The console shows nothing of what `exec` read.');
  requireScanAccess(access, run);
  const writes = (await readRunLine(access.ports.table, run.id, line))?.spec.writes;
  const environments = guardedEnvironments(await access.policy(), run, writes);
  await requireReader(access, 'Tool output', environments, () => shownReport(access, run));
  return run.id;
}

/** Runs with the same digest share its diffs, so the strictest one decides. @returns the full digest. @throws as {@link requireOutputAccess} does. */
export async function requireDiffAccess(access: Access, wanted: string): Promise<string> {
  const { ports, repository } = access;
  const { digest, document, approvalRequests, shown } = await findPlan(ports, repository.id, wanted);
  const policy = await access.policy();
  const runs = await Promise.all(approvalRequests.map(({ run }) => readIntactRun(ports.table, run)));
  const environments = (runs.length > 0 ? runs : [undefined]).flatMap((run) =>
    run ? guardedEnvironments(policy, run) : document.environment,
  );
  await requireReader(access, 'The complete diff', environments, async () => shown);
  return digest;
}

/** Why the user gets a plan's changes without the values of its complete diff. */
export async function diffRefusal(access: Access, digest: string): Promise<string | undefined> {
  try {
    await requireDiffAccess(access, digest);
    return undefined;
  } catch (error) {
    if (!(error instanceof Refusal) && !hasCode(error, 'POLICY_INVALID')) throw error;
    return `Some values and migration files are not shown. ${(error as Error).message}`;
  }
}

/** Those whose approvers alone may read. An environment counts if it is protected now, or was when the run was prepared. */
function guardedEnvironments(policy: Policy, run: Run, lineWrites?: string): string[] {
  const isGuarded = (name: string): boolean =>
    isProtected(policy, name) || (run.settings.protectedEnvironments ?? []).includes(name);
  return [
    ...[run.environment, lineWrites ?? run.environment].filter(isGuarded),
    ...protectedIn(run.settings),
    ...(traitsOf(run).hasReadOnlyAccess ? [run.environment] : []),
  ];
}

async function requireReader(
  access: Access,
  what: string,
  guarded: readonly string[],
  report: () => Promise<RunReport | undefined>,
): Promise<void> {
  if (guarded.length === 0) return requirePush(access, what);
  const { ports, codeHost, repository, person } = access;
  const [policy, environments] = [await access.policy(), [...new Set(guarded)]];
  const judge = async (reviews: readonly RequiredReview[]) => {
    const known = await loadEnvironmentApprovers(
      { ...ports, codeHost },
      policy,
      repository,
      environments,
      [person],
      reviews,
    );
    return checkEligibility(person, 'approve', { ...known, own: [] });
  };
  const own = await judge([]);
  if (own.allowed) return;
  const reviews = currentReviews(policy, await report());
  if (reviews.length > 0 && (await judge(reviews)).allowed) return;
  throw new Refusal(403, `${what} of this run is only for the approvers of ${environments.join(' and ')}.`, own.why);
}

async function shownReport({ ports, repository }: Access, run: Run): Promise<RunReport | undefined> {
  const { request } = run.approval;
  if (request) return (await findPlan(ports, repository.id, request.digest)).shown;
  return run.progress.report === undefined ? undefined : loadRunReport(ports, run);
}
