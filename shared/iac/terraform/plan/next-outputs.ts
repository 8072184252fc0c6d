import { childNode, hasValue, type JsonNode, membersIn, optionalChild, rootNode } from '../../../json/json-node.ts';
import type { Json } from '../../../json/json-value.ts';
import type { PlannedOutput } from '../../../model/iac/upstream.ts';
import { exactJson } from '../../values/output-value.ts';
import { unknownIn } from './unknown.ts';

type Outputs = Record<string, PlannedOutput>;

/** The outputs of the state before and after a plan's apply. A state holds no null output. */
export function outputsAroundPlan(document: Json): { readonly before: Outputs; readonly after: Outputs } {
  const root = rootNode(document);
  const planned = optionalChild(optionalChild(root, 'planned_values'), 'outputs');
  const [before, after]: [Outputs, Outputs] = [{}, {}];
  for (const [name, change] of membersIn(childNode(root, 'output_changes'))) {
    if (hasValue(childNode(change, 'before'))) before[name] = outputOf(change, 'before');
    const unknown = unknownIn(childNode(change, 'after_unknown').value);
    const type = optionalChild(optionalChild(planned, name), 'type');
    if (unknown !== undefined) after[name] = { ...outputOf(change, 'after'), unknown: exactJson(unknown) };
    else if (hasValue(childNode(change, 'after')))
      after[name] = { ...outputOf(change, 'after'), ...(hasValue(type) && { type: exactJson(type.value) }) };
  }
  return { before, after };
}

const outputOf = (change: JsonNode, side: 'before' | 'after'): PlannedOutput => ({
  value: exactJson(childNode(change, side).value ?? null),
  sensitive: childNode(change, `${side}_sensitive`).value === true,
});
