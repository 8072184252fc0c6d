import { isDeepStrictEqual } from 'node:util';
import { isValue, type Resolved } from '../../../../model/op/value.ts';
import { toJsonValue } from '../../../../plan/params/value-tree.ts';
import { jsonWith } from '../find/locate.ts';
import type { DesiredField } from '../line/spec.ts';

export interface TemplateValues {
  readonly id: string | undefined;
  readonly fields: readonly DesiredField[];
  readonly valueFor: (field: DesiredField) => unknown;
}

const literalOf = (node: Resolved): unknown =>
  isValue(node) && node.kind === 'known' && node.ref === undefined ? node.value : undefined;

/** The managed field that the member `name` stands for. */
export const boundField = (node: Resolved, name: string, fields: readonly DesiredField[]): DesiredField | undefined =>
  fields.find(
    ({ field, tree }) =>
      literalOf(node) === `{fields.${field}}` || (field.split('/').at(-1) === name && isDeepStrictEqual(tree, node)),
  );

/**
 * Builds a body or GraphQL variables. A member stands for a managed field if it is `"{fields.NAME}"`, or repeats the field's name and value.
 * That lets one template write either the desired or the previous values. Secrets and outputs are never searched for placeholders.
 */
export function fillTemplate(node: Resolved, values: TemplateValues, name = ''): unknown {
  const bound = boundField(node, name, values.fields);
  if (bound) return values.valueFor(bound);
  if (literalOf(node) === '{id}') return jsonWith('"{id}"', values.id);
  if (Array.isArray(node)) return node.map((item: Resolved) => fillTemplate(item, values));
  // Unknown values occur only in a plan, which sends no writes.
  if (isValue(node)) return node.kind === 'pending' || node.kind === 'unresolved' ? null : toJsonValue(node, name);
  return Object.fromEntries(
    Object.entries(node).map(([key, inside]) => [key, fillTemplate(inside as Resolved, values, key)]),
  );
}
