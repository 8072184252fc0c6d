import { definedFields } from '../../json/defined-fields.ts';
import { resourceOf } from '../approval/differences.ts';
import type { Overwrite } from '../approval/overwrite.ts';
import { changeOfEffect, overwrittenPaths } from '../scan/scanned-edits.ts';
import type { RunLine } from './run-line.ts';

/** The drift that planned lines write over. Drift that they leave in place, such as accepted drift, is not listed. */
export const overwritesOf = (lines: readonly RunLine[]): Overwrite[] =>
  lines.flatMap(({ spec, result: { drift = [], effects = [] } = {} }) => {
    if (drift.length === 0) return [];
    const byKey = new Map(effects.map((effect) => [resourceOf(effect), effect]));
    return drift.flatMap(({ kind, resource: { key, label = key }, edited = [], scannedAt }) => {
      const effect = byKey.get(key);
      if (!effect || (kind !== 'changed' && kind !== 'missing')) return [];
      const written = overwrittenPaths({ isMissing: kind === 'missing', paths: edited }, changeOfEffect(effect));
      if (!written) return [];
      const [paths, fingerprints] = [written.map((one) => one.path), written.map((one) => one.fingerprint)];
      const { action } = effect;
      return [{ line: spec.id, key, label, kind, action, paths, fingerprints, ...definedFields({ scannedAt }) }];
    });
  });
