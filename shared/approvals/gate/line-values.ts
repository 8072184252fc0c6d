/** The values in a plan file's lines, as digests that do not depend on how they are typed or ordered. */

import { isPlainMap } from '../../json/json-value.ts';
import { contentFact, type Part, partsOf, valueFacts } from '../../json/value-parts.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { changesIn, changesOf, placeOf } from './line-changes.ts';
import { asVague, declaredMark, digestsOf, removalMark } from './refused-values.ts';

const valuesOf = (parts: readonly Part[]): string[] => digestsOf(valueFacts(parts));

const mapsOf = ({ params }: ActiveLine): Record<string, unknown> =>
  Object.fromEntries(Object.entries(params).filter(([, value]) => isPlainMap(value)));

/** Each value without its line's place. Those in maps also with it, which identifies them in another plan. */
export const valuesIn = (lines: readonly ActiveLine[]): string[] =>
  lines.flatMap((line) => {
    const placed = partsOf(mapsOf(line), [placeOf(line)]);
    return [
      ...valuesOf(partsOf(line.params, [line.adapter, line.op])).map((one) => `${declaredMark}${one}`),
      ...valuesOf(placed.filter(({ within }) => !within)),
      // Another item of the list can have it by chance.
      ...valuesOf(placed.filter(({ within }) => within)).map(asVague),
    ];
  });

/** What a line can lose. A member that is `null` is lost. */
const contentsOf = ({ params }: ActiveLine): Set<string> =>
  new Set(
    digestsOf(
      partsOf(params)
        .filter(({ value }) => value !== null)
        .map(contentFact),
    ),
  );

/** What the lines have lost since their earlier form. */
export const removedFrom = (earlier: readonly ActiveLine[], lines: readonly ActiveLine[]): string[] =>
  changesOf(removalMark, earlier, lines, (before, line) => {
    const kept = contentsOf(line);
    return before ? [...contentsOf(before)].filter((one) => !kept.has(one)) : [];
  });

/** The refused removals that a plan's writing lines have, whichever commit made them. */
export function removalsIn(
  plan: readonly ActiveLine[],
  writing: ReadonlySet<string>,
  refused: readonly string[],
): string[] {
  const removals = changesIn(removalMark, plan, refused).filter(({ line }) => writing.has(line.id));
  return [...Map.groupBy(removals, ({ line }) => line)].flatMap(([line, own]) => {
    const contents = contentsOf(line);
    return own.filter(({ digest }) => !contents.has(digest)).map(({ value }) => value);
  });
}
