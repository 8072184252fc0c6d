import { isPlainMap } from '../errors/quoted.ts';
import type { Path } from '../yaml/place.ts';

export interface Selected {
  readonly value: unknown;
  readonly path: Path;
}
export interface SelectedText extends Selected {
  readonly value: string;
}

/**
 * Finds values by path, in file order. `*` matches any key or index. Missing or malformed parts are skipped, so cross-field rules also work on
 * an invalid file.
 */
export function selected(root: unknown, pattern: Path): readonly Selected[] {
  let found: readonly Selected[] = [{ value: root, path: [] }];
  for (const step of pattern) found = found.flatMap((one) => below(one, step));
  return found;
}

export const selectedTexts = (root: unknown, pattern: Path): readonly SelectedText[] =>
  selected(root, pattern).filter((one): one is SelectedText => typeof one.value === 'string');

function below({ value, path }: Selected, step: string | number): readonly Selected[] {
  if (!Array.isArray(value) && !isPlainMap(value)) return [];
  if (step !== '*') return Object.hasOwn(value, step) ? [{ value: (value as Record<string, unknown>)[step], path: [...path, step] }] : [];
  const inside = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return inside.map(([key, item]) => ({ value: item, path: [...path, key] }));
}
