/** A checkbox counts as an approval, so its row must show the warning about changed migrations, and the losses that a decision is bound to. Scans find neither. */
import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { requestedRows } from '../../model/dashboard/requested-changes.ts';
import { boundRisksOf } from '../../model/kinds/command.ts';
import { migrationsNote } from '../../model/ledger/migration-record.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { dashboardRequestOf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { hasRisks } from '../../model/schema/risks.ts';
import { riskText } from '../../render/text/approval/risk-text.ts';
import { parseDashboardRequest } from '../../store/dashboard/codec.ts';
import type { DashboardPorts } from '../../store/dashboard/issue-item.ts';
import { type Row, showedWarning, warningText } from '../../store/dashboard/row.ts';
import { updateRow } from '../../store/dashboard/row-store.ts';
import { dashboardPartition } from '../../table/keys.ts';
import { listed } from '../../text/quoted.ts';
import { rowAddressOf } from './record-run.ts';

const maxShown = 5;

/** `lines` must be masked. */
export function migrationWarning(digest: string | undefined, lines: readonly RunLine[]): Row['migrations'] {
  const warned = lines.filter(({ result }) => result?.notes?.[migrationsNote] !== undefined);
  const risks = lines.flatMap((line) => {
    const bound = boundRisksOf(line);
    return hasRisks(bound) ? `Line ${line.spec.id}: ${riskText(bound)}.` : [];
  });
  if (warned.length + risks.length === 0 || digest === undefined) return undefined;
  const texts = warned.slice(0, maxShown).map(({ result }) => result?.notes?.[migrationsNote]);
  const others = warned.slice(maxShown).map(({ spec }) => spec.id);
  const more = others.length > 0 ? [`Other lines have such a warning too: ${listed(others, 'and', 20)}.`] : [];
  return { digest, text: [...texts, ...more].join('\n'), ...(risks.length > 0 && { risks: risks.join('\n') }) };
}

/** If the requester's page lacked the run's warning, adds it to the first requested row and returns why the run must end. Idempotent. */
export async function showUnseenWarning(
  ports: DashboardPorts,
  run: Run,
  lines: readonly RunLine[],
): Promise<Problem | undefined> {
  const request = dashboardRequestOf(run);
  const [row] = request ? requestedRows(request) : [];
  const migrations = migrationWarning(row?.digest, lines);
  if (!request || !migrations || !run.settings.protects?.length) return undefined;
  const checked = await ports.table.get({ pk: dashboardPartition(run.repository.id), sk: request.requestKey });
  const markers = request.rows ?? (checked ? [parseDashboardRequest(checked)] : []);
  if (markers.some((marker) => showedWarning(marker, migrations))) return undefined;
  const at = { ...rowAddressOf(run), ...definedFields({ line: row?.line }) };
  // A row that has moved on keeps the warning of its newer changes.
  await updateRow(ports, at, (before) =>
    [before.pending?.digest, before.drift?.digest].includes(migrations.digest) ? { ...before, migrations } : undefined,
  );
  return { code: 'TICK_STALE', message: `The row did not show this warning. ${warningText(migrations)}` };
}
