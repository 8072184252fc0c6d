import { authorizeRequester } from '../../approvals/authorize-requester.ts';
import type { Problem } from '../../errors/error.ts';
import { loadPlan, protectedEnvironments } from '../../lifecycle/prepare/load-plan.ts';
import { findEffects, normalizeWrites } from '../../model/approval/effects-document.ts';
import { effectsDigest, findPlanDocument } from '../../model/approval/plan-document.ts';
import type { RowCheckboxKind } from '../../model/dashboard/requested-changes.ts';
import { hasEnded, isAwaitingApproval } from '../../model/phase/phase.ts';
import type { Run, RunTarget, RunWithRequest } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { withDependencies } from '../../plan/with-dependencies.ts';
import type { Repository } from '../../ports/code-host.ts';
import { migrationWarning } from '../../reporting/dashboard/migration-warning.ts';
import type { Ports } from '../../runtime/ports.ts';
import { markerRun, showedWarning } from '../../store/dashboard/checkbox-warning.ts';
import { parseRow } from '../../store/dashboard/codec.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import type { Row } from '../../store/dashboard/row.ts';
import { findActiveFreeze, frozenProblem } from '../../store/freezes/active-freeze.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { readIntactRun, readLinesOfRound } from '../../store/runs/run-store.ts';
import { rowKey } from '../../table/keys.ts';

/** An apply or repair request. */
export type RowRequest = DashboardRequest & { readonly box: RowCheckboxKind };

export interface AuthorizedRequest {
  /** What the run to create acts on. */
  readonly run: RunTarget;
  /** A run that awaits approval for the same changes. The request approves it instead of starting another. */
  readonly asking?: RunWithRequest;
}

/**
 * Checks that the checkbox is current, no run is in progress, there is no freeze and the user is authorized. Markers can be edited, so only
 * data that matches the stored row is trusted.
 * @throws code host, plan file and policy errors.
 */
export async function validateDashboardRequest(
  ports: Ports,
  request: RowRequest,
  repository: Repository,
  login: string,
): Promise<AuthorizedRequest | Problem> {
  const found = await ports.table.get(rowKey(repository.id, request.plan, request.environment, request.line));
  const row = found && parseRow(found);
  const old = staleCheckboxProblem(request, row);
  // mutation-point: dashboard.stale-request
  if (old) return old;
  const open = row?.open && (await readIntactRun(ports.table, row.open.run));
  if (open && !hasEnded(open) && row?.open?.rests !== 'asking') return runInProgressProblem(open);
  const run = await runOf(ports, request, repository);
  if ('code' in run) return run;
  const protects = await protectedOf(ports, request, run);
  const target = { repository, environment: request.environment, settings: { protects } };
  const freeze = await findActiveFreeze(ports, target);
  if (freeze) return frozenProblem(freeze);
  const policy = await loadPolicy(ports, repository);
  const refused = await authorizeRequester(ports, policy, { ...run, protects }, login);
  // mutation-point: dashboard.authorize
  if (refused) return refused;
  const isAsking = open && isAwaitingApproval(open) && request.box === 'apply';
  return isAsking && (await awaitsApprovalFor(ports, open, request)) ? { run, asking: open } : { run };
}

function staleCheckboxProblem({ box, digest, run }: RowRequest, row: Row | undefined): Problem | undefined {
  const now = box === 'apply' ? row?.pending : row?.drift;
  if (row && now?.digest === digest && markerRun(row, now) === run) return undefined;
  const message =
    now === undefined ? 'The row no longer has these changes.' : 'The row has changed since the checkbox was shown.';
  return { code: 'TICK_STALE', message };
}

const runInProgressProblem = ({ id, phase }: Run): Problem => ({
  code: 'RUN_NOT_OVER',
  message: `Run ${id.slice(0, 12)} is still in progress (${phase}).`,
  hint: 'When the run finishes, review the row and select its checkbox again.',
});

/** Targets the current tip of the default branch. The row may be from an older commit, so the new plan is later compared with it. */
async function runOf(
  ports: Pick<Ports, 'codeHost' | 'timing'>,
  { plan, environment }: RowRequest,
  repository: Repository,
): Promise<RunTarget | Problem> {
  const branch = repository.defaultBranch;
  const commit = await ports.codeHost.branchTip(repository, branch);
  const path = (await loadPolicy(ports, repository)).plans.find(({ name }) => name === plan)?.path;
  if (commit === undefined || path === undefined)
    return { code: 'PLAN_MISSING', message: `Plan ${plan} is no longer in lockkeeper.yaml on ${branch}.` };
  return { repository, plan: { name: plan, path }, environment, scope: mainScope, commit, branch };
}

/** The protected environments that the requested lines change, under the current plan and policy. */
async function protectedOf(ports: Ports, { digest }: RowRequest, run: RunTarget): Promise<string[]> {
  const requested = (await findEffects(ports.objects, digest)).map(({ id }) => id);
  const loaded = await loadPlan(ports, run);
  return protectedEnvironments(ports, run, { ...loaded, lines: withDependencies(loaded.lines, requested) });
}

/** Whether the run awaits approval for exactly the requested changes, and has no warning that the checkbox lacked. */
async function awaitsApprovalFor(
  ports: Pick<Ports, 'objects' | 'table'>,
  run: RunWithRequest,
  request: RowRequest,
): Promise<boolean> {
  const warning = migrationWarning(request.digest, await readLinesOfRound(ports.table, run));
  if (warning && !showedWarning(request, warning.text)) return false;
  const { document } = await findPlanDocument(ports.objects, run.approval.request.digest);
  return (
    document !== undefined &&
    effectsDigest({ lines: normalizeWrites(document.lines) as typeof document.lines }) === request.digest
  );
}
