import { differences, valueAt } from '../../json/attribute-path.ts';
import { isList, jsonEquals } from '../../json/json-value.ts';
import { type Comparison, contentOf } from './compare-object.ts';
import { byHand } from './delegated-fields.ts';
import { managerNames } from './managed-fields.ts';

/** The paths that left the declaration and stay in the object. The server keeps a field for as long as another manager has set it too. */
export function stayingFields({ previous, desired, live, after }: Comparison): string[] {
  if (!previous || !desired || !live || !after) return [];
  if (!managerNames(live).some((name) => byHand.test(name))) return [];
  return differences(contentOf(previous), contentOf(desired))
    .filter(({ segments, before, after: declared }) => {
      if (declared !== undefined || before === undefined) return false;
      const [parent, wanted] = [after, desired].map((one) => valueAt(one, segments.slice(0, -1)));
      const holds = (list: typeof parent): boolean => isList(list) && list.some((item) => jsonEquals(item, before));
      return isList(parent) ? holds(parent) && !holds(wanted) : jsonEquals(valueAt(after, segments), before);
    })
    .map(({ segments }) => segments.join('.'));
}
