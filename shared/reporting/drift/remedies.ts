import { type Effect, isWrite } from '../../model/approval/effect.ts';
import { findEffects } from '../../model/approval/effects-document.ts';
import type { RowCheckboxKind } from '../../model/dashboard/requested-changes.ts';
import type { Remedy } from '../../render/drift-advice.ts';
import type { Ports } from '../../runtime/ports.ts';
import { offeredChanges } from '../../store/dashboard/offered-checkboxes.ts';
import type { Row } from '../../store/dashboard/row.ts';
import type { LineFinding } from '../../store/scans/findings.ts';

/**
 * How each drifted resource can be reverted, by fingerprint: with the checkbox whose stored effects write it, or else with a command.
 * @param rows those of the scan's plan and environment, after the scan has updated them. Empty without a dashboard.
 */
export async function findRemedies(
  { objects }: Pick<Ports, 'objects'>,
  lines: readonly LineFinding[],
  rows: readonly Row[],
): Promise<ReadonlyMap<string, Remedy>> {
  const checkboxes = new Map<string, RowCheckboxKind>();
  for (const row of rows.filter(({ line }) => line === undefined || lines.some(({ id }) => id === line)))
    for (const box of ['apply', 'repair'] as const) {
      const digest = offeredChanges(row, box)?.digest;
      for (const { id, effects } of digest === undefined ? [] : await findEffects(objects, digest))
        for (const effect of effects) checkboxes.set(keyOf(id, effect), box);
    }
  const remedies = new Map<string, Remedy>();
  for (const { id, resources } of lines)
    for (const { fingerprint, effect, stays } of resources)
      if (fingerprint && effect && isWrite(effect) && stays !== 'all')
        remedies.set(fingerprint, checkboxes.get(keyOf(id, effect)) ?? 'reconcile');
  return remedies;
}

const keyOf = (line: string, { address }: Effect): string => JSON.stringify([line, address]);
