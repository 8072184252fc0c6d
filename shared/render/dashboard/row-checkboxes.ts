import { type CheckboxMarker, checkboxKey } from '../../model/dashboard/checkbox.ts';
import { formatCheckboxMarker } from '../../model/dashboard/marker.ts';
import type { RowCheckboxKind } from '../../model/dashboard/requested-changes.ts';
import { offeredChanges, repairAllOf } from '../../store/dashboard/offered-checkboxes.ts';
import { type DriftedResource, type Row, repairCounts } from '../../store/dashboard/row.ts';
import { code } from '../text/escape.ts';
import { count } from '../text/labels.ts';
import type { DashboardData } from './dashboard-data.ts';
import { rowName } from './row-text.ts';

export function renderRowCheckboxes(row: Row, facts: DashboardData): string[] {
  const { plan, environment, line, pending, drift } = row;
  const isStack = line !== undefined;
  const boxes: string[] = [];
  const add = (box: RowCheckboxKind, text: string): void => {
    const changes = offeredChanges(row, box);
    if (changes) boxes.push(renderCheckbox({ box, plan, environment, ...changes }, text, facts));
  };
  // After a failed plan, these are the changes of an older commit.
  if (pending && !row.failed) add('apply', `${applyText(pending)}${isStack ? stackSuffix(drift) : ''}`);
  if (drift) add('repair', repairText(repairCounts(drift), isStack) + destroysWarning([drift]));
  return boxes;
}

/** Only the marker is parsed back, so the visible text can change freely. */
export function renderCheckbox(
  box: Omit<CheckboxMarker, 'no'>,
  text: string,
  { answered, checked }: Pick<DashboardData, 'answered' | 'checked'>,
): string {
  const marker = formatCheckboxMarker({ ...box, no: answered.get(checkboxKey(box)) ?? 0 });
  const request = checked.get(marker);
  const by = request?.by === undefined ? '' : ` · requested by ${code(request.by)}`;
  return `- [${request ? 'x' : ' '}] ${text}${by} ${marker}\n`;
}

const sum = (counts: Readonly<Record<string, number | undefined>>): number =>
  Object.values(counts).reduce<number>((all, one) => all + (one ?? 0), 0);

/** Puts destructive changes in the label, because the list below may be collapsed or omitted. */
function applyText({ counts, changes }: NonNullable<Row['pending']>): string {
  const { delete: deleted = 0, replace: replaced = 0, run = 0 } = counts;
  const over = changes.filter(({ drifted }) => drifted !== undefined && drifted !== 'gone').length;
  const warnings = [
    ...(deleted === 0 ? [] : [`deletes ${deleted}`]),
    ...(replaced === 0 ? [] : [`replaces ${replaced}`]),
    ...(run === 0 ? [] : [`runs ${run}`]),
    ...(over === 0 ? [] : [`overwrites ${count(over, 'outside change')}`]),
  ];
  return `**Apply** ${count(sum(counts), 'pending change')}${warnings.length === 0 ? '' : `: ${warnings.join(', ')}`}`;
}

/** Calls out missing resources, because they are recreated without their data. */
function repairText(counts: NonNullable<Row['drift']>['counts'], isStack: boolean): string {
  const recreated =
    counts.gone === undefined || counts.gone === 0 ? '' : `: recreates ${count(counts.gone, 'missing resource')}`;
  return `**Repair** ${count(sum(counts), 'drifted resource')}${isStack ? ' in the stack' : ' only'}${recreated}`;
}

/** Warns of what repairing these rows deletes or replaces. */
function destroysWarning(rows: readonly NonNullable<Row['drift']>[]): string {
  const warnings = (['delete', 'replace'] as const).flatMap((action) => {
    const total = rows.reduce((all, { destroys }) => all + (destroys?.[action] ?? 0), 0);
    return total === 0 ? [] : `${action}s ${count(total, 'resource')}`;
  });
  return warnings.length === 0 ? '' : ` · ⚠️ **${warnings.join(', ')}**`;
}

/** A tool applies its whole plan, so applying a stack also repairs its drift. */
function stackSuffix(drift: Row['drift']): string {
  const repaired = drift ? sum(repairCounts(drift)) : 0;
  return ` · applies the whole stack${repaired > 0 ? ` and repairs ${count(repaired, 'drifted resource')}` : ''}`;
}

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
