/** The checkboxes that rows offer. The dashboard shows them, a request is checked against them, and a notice advises them. */
import { definedFields } from '../../json/defined-fields.ts';
import { sha256 } from '../../json/sha256.ts';
import { type CheckboxMarker, rescanRun } from '../../model/dashboard/checkbox.ts';
import type { RowChanges, RowCheckboxKind } from '../../model/dashboard/requested-changes.ts';
import { compareTexts } from '../../text/compare.ts';
import { markerRun, type Row, rowState } from './row.ts';

/** What a checkbox of this kind stands for, even while a run hides it. */
export function changesOfRow(row: Row, box: RowCheckboxKind): RowChanges | undefined {
  const changes = box === 'apply' ? row.pending : row.drift;
  if (changes?.digest === undefined) return undefined;
  return { ...definedFields({ line: row.line }), run: markerRun(row, changes), digest: changes.digest };
}

/** A row has no checkboxes while it is deploying, because its changes are about to become stale. */
export const offeredChanges = (row: Row, box: RowCheckboxKind): RowChanges | undefined =>
  rowState(row) === 'deploying' ? undefined : changesOfRow(row, box);

export interface RepairAll extends Pick<CheckboxMarker, 'run' | 'digest'> {
  readonly rows: readonly Row[];
  readonly changes: readonly RowChanges[];
}

/**
 * The checkbox for the repairs of rows of one plan and environment, if there are several. Its digest changes with any of theirs.
 * @param changesOf selects the rows that take part.
 */
export function repairAllOf(candidates: readonly Row[], changesOf = offeredChanges): RepairAll | undefined {
  const rows = candidates
    .filter((row) => changesOf(row, 'repair'))
    .sort((a, b) => compareTexts(a.line ?? '', b.line ?? ''));
  if (rows.length < 2) return undefined;
  const changes = rows.flatMap((row) => changesOf(row, 'repair') ?? []);
  const digest = sha256(JSON.stringify(changes.map(({ line = '', run, digest }) => [line, run, digest])));
  return { run: rescanRun, digest, rows, changes };
}
