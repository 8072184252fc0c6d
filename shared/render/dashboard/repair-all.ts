import { repairAllOf } from '../../store/dashboard/offered-checkboxes.ts';
import { type DriftedResource, type Row, repairCounts } from '../../store/dashboard/row.ts';
import { count } from '../text/labels.ts';
import type { DashboardData } from './dashboard-data.ts';
import { destroysWarning, renderCheckbox } from './row-checkboxes.ts';
import { rowName } from './row-text.ts';

/** One checkbox for each plan and environment in which several rows have a Repair checkbox. */
export function renderRepairAll(rows: readonly Row[], facts: DashboardData): string[] {
  const places = Map.groupBy(rows, ({ plan, environment }) => JSON.stringify([plan, environment]));
  return [...places.values()].flatMap((ofPlace) => {
    const all = repairAllOf(ofPlace);
    if (!all) return [];
    const { plan, environment } = ofPlace[0] as Row;
    const text = `**Repair all** of ${rowName({ plan, environment })}: ${summaryOf(all.rows)}${destroysWarning(all.rows.flatMap(({ drift }) => drift ?? []))}`;
    return renderCheckbox({ box: 'repair-all', plan, environment, run: all.run, digest: all.digest }, text, facts);
  });
}

/** Calls out missing resources, because they are recreated without their data. */
function summaryOf(rows: readonly Row[]): string {
  const total = (kind: DriftedResource['kind']): number =>
    rows.reduce((sum, { drift }) => sum + ((drift && repairCounts(drift)[kind]) ?? 0), 0);
  const gone = total('gone');
  const recreated = gone === 0 ? '' : `, recreates ${count(gone, 'missing resource')}`;
  return `${count(total('changed') + total('replaced') + gone, 'drifted resource')} in ${count(rows.length, 'row')}${recreated}`;
}
