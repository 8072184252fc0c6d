import type { UnreadInput } from '../../../../model/op/resource.ts';
import { isValue, type Resolved } from '../../../../model/op/value.ts';
import type { ResourceSpec } from '../line/spec.ts';
import { boundField } from './body-template.ts';
import { fieldChange } from './changes.ts';

type Member = readonly [steps: readonly string[], tree: Resolved];

/** A list counts as one member. */
const membersOf = (node: Resolved, steps: readonly string[] = []): Member[] =>
  isValue(node) || Array.isArray(node)
    ? [[steps, node]]
    : Object.entries(node).flatMap(([name, inside]) => membersOf(inside as Resolved, [...steps, name]));

const hasKeep = (node: Resolved): boolean =>
  isValue(node) ? node.kind === 'keep' : Object.values(node).some((inside) => hasKeep(inside as Resolved));

/** The values that a create sends besides the identifying and managed fields. The engine compares them with what it last sent. */
export function unreadInputs({ create, update, fields, ignored }: ResourceSpec): UnreadInput[] {
  const resent = new Set(membersOf(update?.body ?? {}).map(([steps]) => steps.join('.')));
  return membersOf(create.body ?? {})
    .filter(
      ([steps, tree]) => !steps.some((step) => ignored.includes(step)) && !boundField(tree, steps.at(-1) ?? '', fields),
    )
    .map(([steps, tree]) => {
      const path = `create.${create.graphql ? 'graphql.variables' : 'body'}.${steps.join('.')}`;
      const change = fieldChange(path, hasKeep(tree) ? { kind: 'keep' } : tree, undefined);
      return { ...change, updatable: resent.has(steps.join('.')) };
    });
}
