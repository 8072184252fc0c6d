import { childNode, hasValue, type JsonNode, membersIn, optionalChild, rootNode } from '../../../json/json-node.ts';
import type { Json } from '../../../json/json-value.ts';
import type { StackOutput } from '../../../model/iac/tool-work.ts';
import type { OutputNames } from '../../values/output-check.ts';
import { outputValue } from '../../values/output-value.ts';
import { unknownIn } from './unknown.ts';

/** The root's outputs in `show -json` of a state. */
export const outputsOfState = (document: Json): Record<string, StackOutput> =>
  outputsIn(optionalChild(optionalChild(rootNode(document), 'values'), 'outputs'));

/** Returns the outputs whose values are fully known at plan time. */
export function outputsOfPlan(document: Json): Record<string, StackOutput> {
  const root = rootNode(document);
  const changes = new Map(membersIn(childNode(root, 'output_changes')));
  const known = outputsIn(optionalChild(optionalChild(root, 'planned_values'), 'outputs'));
  return Object.fromEntries(
    Object.entries(known).filter(([name]) => {
      const change = changes.get(name);
      return change === undefined || unknownIn(childNode(change, 'after_unknown').value) === undefined;
    }),
  );
}

/** Undefined for a plan without its configuration. */
export function outputNamesOfPlan(document: Json): OutputNames | undefined {
  const root = rootNode(document);
  const configuration = optionalChild(root, 'configuration');
  if (!hasValue(configuration)) return undefined;
  const declared = membersIn(optionalChild(optionalChild(configuration, 'root_module'), 'outputs')).map(
    ([name]) => name,
  );
  const isNull = (change: JsonNode): boolean =>
    (childNode(change, 'after').value ?? null) === null &&
    unknownIn(childNode(change, 'after_unknown').value) === undefined;
  return {
    declared,
    nulls: membersIn(childNode(root, 'output_changes')).flatMap(([name, change]) => (isNull(change) ? [name] : [])),
  };
}

function outputsIn(outputs: JsonNode): Record<string, StackOutput> {
  const entries = membersIn(outputs).flatMap(([name, output]): [string, StackOutput][] => {
    const { value } = childNode(output, 'value');
    if (value === undefined && !hasValue(childNode(output, 'type'))) return [];
    return [[name, { ...outputValue(value ?? null), sensitive: childNode(output, 'sensitive').value === true }]];
  });
  return Object.fromEntries(entries);
}
