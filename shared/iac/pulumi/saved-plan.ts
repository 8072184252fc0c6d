import type { Json } from '../../drift/readers/parsing/json.ts';
import { childNode, itemsIn, mapIn, membersIn, rootNode, textOf, tokenPattern } from '../../drift/readers/parsing/json-node.ts';

/**
 * Returns the operations that a `--save-plan` file allows, by URN. The file holds desired inputs and no live state, so `up --plan` does not
 * detect drift.
 * @throws UnreadableError
 */
export function savedSteps(plan: Json): ReadonlyMap<string, readonly string[]> {
  const root = rootNode(plan);
  mapIn(childNode(root, 'manifest'));
  return new Map(
    membersIn(childNode(root, 'resourcePlans')).map(([urn, one]) => [
      urn,
      itemsIn(childNode(one, 'steps')).map((step) => textOf(step, tokenPattern, 'an operation')),
    ]),
  );
}
