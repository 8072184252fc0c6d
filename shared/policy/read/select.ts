import { isPlainMap } from '../../json/json-value.ts';
import type { Path } from '../../yaml/path.ts';

export interface PathMatch {
  readonly value: unknown;
  readonly path: Path;
}
export interface StringMatch extends PathMatch {
  readonly value: string;
}

/**
 * Finds values by path, in file order. `*` matches any key or index. Missing or malformed parts are skipped, so cross-field rules also work on
 * an invalid file.
 */
export function selectValues(root: unknown, pattern: Path): readonly PathMatch[] {
  let found: readonly PathMatch[] = [{ value: root, path: [] }];
  for (const step of pattern) found = found.flatMap((parent) => children(parent, step));
  return found;
}

export const selectStrings = (root: unknown, pattern: Path): readonly StringMatch[] =>
  selectValues(root, pattern).filter((match): match is StringMatch => typeof match.value === 'string');

function children({ value, path }: PathMatch, step: string | number): readonly PathMatch[] {
  if (!Array.isArray(value) && !isPlainMap(value)) return [];
  if (step !== '*')
    return Object.hasOwn(value, step)
      ? [{ value: (value as Record<string, unknown>)[step], path: [...path, step] }]
      : [];
  const inside = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return inside.map(([key, item]) => ({ value: item, path: [...path, key] }));
}
