import { nightAreaOf } from '../suites.ts';
import { type AreaName, areaNames, areaOwning, areas, isMatched } from './areas.ts';

/** Only tests that run before a merge read these, unless an area names them. */
const checkedBeforeMerge = [
  '{docs,.github,test/night,test/repository,test/scenarios}/**',
  '{LICENSE,biome.json,knip.jsonc,.dependency-cruiser.cjs,.git-blame-ignore-revs}',
];

const product = ['{events,functions,infra,shared}/**'];

function areasOf(file: string): readonly AreaName[] {
  if (file.endsWith('.test.ts')) return [nightAreaOf(file) ?? []].flat();
  if (file.endsWith('.md') && !file.startsWith('docs/')) return [];
  const owner = areaOwning(file);
  const named = areaNames.filter((name) => name === owner || isMatched(file, areas[name].covers));
  // Nothing says where an unknown file matters, so it may matter everywhere.
  if (named.length === 0) return isMatched(file, checkedBeforeMerge) ? [] : areaNames;
  return isMatched(file, product) ? [...named, 'released'] : named;
}

/** The areas to run after these files have been added, changed or deleted. Any change of the product includes `released`. */
export function touchedAreas(files: readonly string[]): AreaName[] {
  const touched = new Set(files.flatMap(areasOf));
  return areaNames.filter((name) => touched.has(name));
}
