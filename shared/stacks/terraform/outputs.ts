import type { Json } from '../../drift/readers/json.ts';
import { inside, isThere, membersIn, type Place, under, whole } from '../../drift/readers/place.ts';
import type { OutputNames } from '../output-check.ts';
import { outputValue } from '../output-value.ts';
import type { StackOutput } from '../tool-work.ts';
import { unknownIn } from './unknown.ts';

/** The root's outputs in `show -json` of a state. */
export const outputsOfState = (document: Json): Record<string, StackOutput> => outputsIn(inside(inside(whole(document), 'values'), 'outputs'));

/** Returns the outputs whose values are fully known at plan time. */
export function outputsOfPlan(document: Json): Record<string, StackOutput> {
  const root = whole(document);
  const changes = new Map(membersIn(under(root, 'output_changes')));
  const known = outputsIn(inside(inside(root, 'planned_values'), 'outputs'));
  return Object.fromEntries(
    Object.entries(known).filter(([name]) => {
      const change = changes.get(name);
      return change === undefined || unknownIn(under(change, 'after_unknown').value) === undefined;
    }),
  );
}

/** Undefined for a plan without its configuration. */
export function outputNamesOfPlan(document: Json): OutputNames | undefined {
  const root = whole(document);
  const configuration = inside(root, 'configuration');
  if (!isThere(configuration)) return undefined;
  const declared = membersIn(inside(inside(configuration, 'root_module'), 'outputs')).map(([name]) => name);
  const isNull = (change: Place): boolean => (under(change, 'after').value ?? null) === null && unknownIn(under(change, 'after_unknown').value) === undefined;
  return { declared, nulls: membersIn(under(root, 'output_changes')).flatMap(([name, change]) => (isNull(change) ? [name] : [])) };
}

const outputsIn = (outputs: Place): Record<string, StackOutput> =>
  Object.fromEntries(
    membersIn(outputs).flatMap(([name, output]) => {
      const { value } = under(output, 'value');
      return value === undefined && isThere(under(output, 'type')) === false
        ? []
        : [[name, { ...outputValue(value ?? null), sensitive: under(output, 'sensitive').value === true }] as const];
    }),
  );
