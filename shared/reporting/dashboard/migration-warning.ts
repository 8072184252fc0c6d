/** A checkbox counts as an approval, so its row must show the warning about changed migrations. Scans do not find it. */
import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { migrationsNote } from '../../model/ledger/migration-record.ts';
import { dashboardRequestOf } from '../../model/run/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import type { RunLine } from '../../model/run/run-line.ts';
import type { DashboardPorts } from '../../store/dashboard/mark-dirty.ts';
import type { Drift, Pending, Row } from '../../store/dashboard/row.ts';
import { type RowContent, updateRow, withoutUndefined } from '../../store/dashboard/row-store.ts';
import { listed } from '../../text/quoted.ts';
import { rowAddressOf } from './record-run.ts';

/** `lines` must be masked. */
export function migrationWarning(run: Run, digest: string | undefined, lines: readonly RunLine[]): Row['migrations'] {
  const [first, ...others] = lines.filter(({ result }) => result?.notes?.[migrationsNote] !== undefined);
  if (!first || digest === undefined) return undefined;
  const more =
    others.length > 0
      ? ` See also ${listed(
          others.map(({ spec }) => spec.id),
          'and',
          5,
        )}.`
      : '';
  return { digest, run: run.id, text: `${first.result?.notes?.[migrationsNote]}${more}` };
}

/** Sets the row's warning. A new one renews its checkboxes, so that an open browser tab cannot approve what it did not show. */
export function withWarning(row: RowContent, migrations: Row['migrations']): RowContent {
  const isNew = migrations && migrations.digest !== row.migrations?.digest;
  const renewed = <Box extends Pending | Drift>(box: Box | undefined): Box | undefined =>
    isNew && box?.digest === migrations.digest ? { ...box, run: migrations.run } : box;
  return withoutUndefined({ ...row, migrations, pending: renewed(row.pending), drift: renewed(row.drift) });
}

/** If the requester's row lacked the run's warning, adds it and returns why the run must end. Idempotent. */
export async function showUnseenWarning(
  ports: DashboardPorts,
  run: Run,
  lines: readonly RunLine[],
): Promise<Problem | undefined> {
  const request = dashboardRequestOf(run);
  const migrations = migrationWarning(run, request?.digest, lines);
  if (!migrations || !run.settings.protects?.length) return undefined;
  let wasShown = false;
  await updateRow(ports, { ...rowAddressOf(run), ...definedFields({ line: request?.line }) }, (before) => {
    wasShown = before.migrations?.digest === migrations.digest && before.migrations.run !== run.id;
    return wasShown ? undefined : { ...before, migrations };
  });
  return wasShown
    ? undefined
    : { code: 'TICK_STALE', message: `The row did not show this warning. ${migrations.text}` };
}
