import { definedFields } from '../../../json/defined-fields.ts';
import { type Overwrite, resourceOf } from '../../approval/differences.ts';
import { changeOfEffect, overwrittenPaths } from '../../scan/scanned-edits.ts';
import type { RunLine } from './run-line.ts';

/** Whether approvers who were shown `shown` saw this edit, with its present values. */
export const isShownIn = (shown: readonly Overwrite[], { line, key, kind, fingerprints }: Overwrite): boolean =>
  shown.some(
    (seen) =>
      seen.line === line &&
      seen.key === key &&
      seen.kind === kind &&
      fingerprints.every((id) => seen.fingerprints.includes(id)),
  );

/** The drift that planned lines write over. Drift that they leave in place, such as accepted drift, is not listed. */
export const overwritesOf = (lines: readonly RunLine[]): Overwrite[] =>
  lines.flatMap(({ spec, result: { drift = [], effects = [] } = {} }) => {
    if (drift.length === 0) return [];
    const byKey = new Map(effects.map((effect) => [resourceOf(effect), effect]));
    return drift.flatMap(({ kind, resource: { key, label = key }, edited = [], scannedAt, rechecked }) => {
      const effect = byKey.get(key);
      if (!effect || (kind !== 'changed' && kind !== 'missing')) return [];
      const change = { ...changeOfEffect(effect), ...(rechecked && { paths: [''] }) };
      const written = overwrittenPaths({ isMissing: kind === 'missing', paths: edited }, change);
      if (!written) return [];
      const [paths, fingerprints] = [written.map((edit) => edit.path), written.map((edit) => edit.fingerprint)];
      const { action } = effect;
      return [
        { line: spec.id, key, label, kind, action, paths, fingerprints, ...definedFields({ scannedAt, rechecked }) },
      ];
    });
  });
