import { objectsOfState } from '../../../drift/readers/terraform.ts';
import { childNode, hasValue, itemsIn, optionalChild, rootNode, textIn } from '../../../json/json-node.ts';
import type { Json } from '../../../json/json-value.ts';

/** Every resource in `show -json` of a plan, changed or not. Data sources that were read are only in its state. */
export function addressesOfPlan(document: Json): string[] {
  const root = rootNode(document);
  const state = optionalChild(optionalChild(root, 'prior_state'), 'values');
  const planned = itemsIn(childNode(root, 'resource_changes'))
    .flatMap((row) => [childNode(row, 'address'), childNode(row, 'previous_address')])
    .filter(hasValue)
    .map(textIn);
  return [...planned, ...(hasValue(state) ? objectsOfState(state).map(({ address }) => address) : [])];
}
