import { authorizeRequester } from '../../approvals/decisions/authorize-requester.ts';
import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { loadPlan, protectedEnvironments } from '../../lifecycle/plan/load-plan.ts';
import {
  effectsDigest,
  findEffects,
  findPlanDocument,
  normalizeWrites,
  storeEffects,
} from '../../model/approval/plan-document.ts';
import type { CheckboxKind } from '../../model/dashboard/checkbox.ts';
import { isSameCheckbox, type RequestedChanges } from '../../model/dashboard/requested-changes.ts';
import { hasEnded, isAwaitingApproval } from '../../model/phase/phase.ts';
import { dashboardRequestOf } from '../../model/run/purpose/purpose.ts';
import type { Run, RunTarget, RunWithRequest } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { withDependencies } from '../../plan/with-dependencies.ts';
import type { Repository } from '../../ports/code-host.ts';
import { migrationWarning } from '../../reporting/dashboard/migration-warning.ts';
import type { Ports } from '../../runtime/ports.ts';
import { parseRow } from '../../store/dashboard/codec.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { changesOfRow, repairAllOf } from '../../store/dashboard/offered-checkboxes.ts';
import { type Row, showedWarning } from '../../store/dashboard/row.ts';
import { readRowsOfPlan } from '../../store/dashboard/row-store.ts';
import { findActiveFreeze, frozenProblem } from '../../store/freezes/active-freeze.ts';
import { loadPolicy } from '../../store/repositories/load-policy.ts';
import { readIntactRun, readLinesOfRound } from '../../store/runs/run-store.ts';
import { rowKey } from '../../table/keys.ts';
import { inBatches } from '../../table/write.ts';

export interface AuthorizedRequest extends Pick<CheckedRows, 'changes'> {
  /** What the run to create acts on. */
  readonly run: RunTarget;
  /** A run that awaits approval for the same changes. The request approves it instead of starting another. */
  readonly asking?: RunWithRequest;
}

/**
 * Checks that the checkbox is current, no run is in progress, there is no freeze and the user is authorized.
 * @throws code host, plan file and policy errors.
 */
export async function validateDashboardRequest(
  ports: Ports,
  request: RowRequest,
  repository: Repository,
  login: string,
): Promise<AuthorizedRequest | Problem> {
  const checked = await findCheckedRows(ports, request, repository);
  if ('code' in checked) return checked;
  const { rows, changes } = checked;
  let open: Run | undefined;
  for (const row of rows) {
    open = row.open && (await readIntactRun(ports.table, row.open.run));
    if (open && isBlockedBy(open, row, changes)) return runInProgressProblem(open);
  }
  const run = await runOf(ports, request, repository);
  if ('code' in run) return run;
  const protects = await protectedOf(ports, changes.digest, run);
  const target = { repository, environment: request.environment, settings: { protects } };
  const freeze = await findActiveFreeze(ports, target);
  if (freeze) return frozenProblem(freeze);
  const policy = await loadPolicy(ports, repository);
  const refused = await authorizeRequester(ports, policy, { ...run, protects }, login);
  // mutation-point: dashboard.authorize
  if (refused) return refused;
  const asking = open && isAwaitingApproval(open) && request.box === 'apply' ? open : undefined;
  return asking && (await awaitsApprovalFor(ports, asking, request)) ? { run, changes, asking } : { run, changes };
}

/** A run blocks the row unless it waits for approval, or another checkbox started it and the two can take turns. */
function isBlockedBy(open: Run, { open: shown }: Row, changes: CheckedRows['changes']): boolean {
  if (hasEnded(open) || shown?.rests === 'asking') return false;
  const other = dashboardRequestOf(open);
  return !other || shown?.rests === 'waiting' || isSameCheckbox(other, changes);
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
async function protectedOf(ports: Ports, digest: string, run: RunTarget): Promise<string[]> {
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
  if (warning && !showedWarning(request, warning)) return false;
  const { document } = await findPlanDocument(ports.objects, run.approval.request.digest);
  return (
    document !== undefined &&
    effectsDigest({ lines: normalizeWrites(document.lines) as typeof document.lines }) === request.digest
  );
}

/** An apply or repair request. */
export type RowRequest = DashboardRequest & { readonly box: Exclude<CheckboxKind, 'rescan'> };

interface CheckedRows {
  readonly rows: readonly Row[];
  readonly changes: Pick<RequestedChanges, 'box' | 'line' | 'rows' | 'digest'>;
}

/**
 * The stored rows and changes that a checkbox stands for, or TICK_STALE. Markers can be edited, so only data that matches the
 * rows is trusted. @throws LockkeeperError PLAN_CORRUPT.
 */
async function findCheckedRows(
  ports: Pick<Ports, 'table' | 'objects'>,
  request: RowRequest,
  repository: Repository,
): Promise<CheckedRows | Problem> {
  const { box, plan, environment, line, digest, run } = request;
  if (box === 'repair-all') return findRowsToRepair(ports, request, repository);
  const found = await ports.table.get(rowKey(repository.id, plan, environment, line));
  const row = found && parseRow(found);
  const now = row && changesOfRow(row, box);
  const isListed = (box === 'apply' ? row?.pending : row?.drift) !== undefined;
  // mutation-point: dashboard.stale-request
  if (now?.digest !== digest || now.run !== run)
    return stale(
      isListed ? 'The row has changed since the checkbox was shown.' : 'The row no longer has these changes.',
    );
  return { rows: row ? [row] : [], changes: { box, digest, ...definedFields({ line }) } };
}

async function findRowsToRepair(
  { table, objects }: Pick<Ports, 'table' | 'objects'>,
  { plan, environment, digest, run }: RowRequest,
  repository: Repository,
): Promise<CheckedRows | Problem> {
  const rows = await inBatches(
    await readRowsOfPlan(table, { repository, plan, environment }),
    async ({ open, ...row }) => {
      const started = open && (await readIntactRun(table, open.run));
      return open && started && !hasEnded(started) ? { ...row, open } : row;
    },
  );
  // A run may have started on some of the rows since the page was shown.
  const all = [repairAllOf(rows), repairAllOf(rows, changesOfRow)].find(
    (offer) => offer?.digest === digest && offer.run === run,
  );
  const effects = await inBatches(all?.changes ?? [], (changes) => findEffects(objects, changes.digest));
  const joined = await storeEffects(objects, effects.flat());
  if (!all || joined === undefined) return stale('The rows to repair have changed since the checkbox was shown.');
  return { rows: all.rows, changes: { box: 'repair', rows: all.changes, digest: joined } };
}

const stale = (message: string): Problem => ({ code: 'TICK_STALE', message });
