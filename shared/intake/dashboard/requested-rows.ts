/** Compares a checked box with the stored rows. Markers can be edited, so only data that matches the rows is trusted. */
import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { findEffects, storeEffects } from '../../model/approval/effects-document.ts';
import type { CheckboxKind } from '../../model/dashboard/checkbox.ts';
import type { RequestedChanges } from '../../model/dashboard/requested-changes.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { parseRow } from '../../store/dashboard/codec.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { changesOfRow, repairAllOf } from '../../store/dashboard/offered-checkboxes.ts';
import type { Row } from '../../store/dashboard/row.ts';
import { readRowsOfPlan } from '../../store/dashboard/row-store.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { inBatches } from '../../table/in-batches.ts';
import { rowKey } from '../../table/keys.ts';

/** An apply or repair request. */
export type RowRequest = DashboardRequest & { readonly box: Exclude<CheckboxKind, 'rescan'> };

export interface CheckedRows {
  readonly rows: readonly Row[];
  readonly changes: Pick<RequestedChanges, 'box' | 'line' | 'rows' | 'digest'>;
}

/** The rows and changes that a checkbox stands for, or TICK_STALE. @throws LockkeeperError PLAN_CORRUPT. */
export async function findCheckedRows(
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
    (one) => one?.digest === digest && one.run === run,
  );
  const effects = await inBatches(all?.changes ?? [], (changes) => findEffects(objects, changes.digest));
  const joined = await storeEffects(objects, effects.flat());
  if (!all || joined === undefined) return stale('The rows to repair have changed since the checkbox was shown.');
  return { rows: all.rows, changes: { box: 'repair', rows: all.changes, digest: joined } };
}

const stale = (message: string): Problem => ({ code: 'TICK_STALE', message });
