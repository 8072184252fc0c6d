import type { Problem } from '../../../../errors/error.ts';
import { valueAt } from '../../../../json/pointer.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import type { FieldChange, ResourceChange, UnreadInput } from '../../../../model/op/resource.ts';
import { fieldHashes, isValue, type Resolved, shownValueOf } from '../../../../model/op/value.ts';
import { invalid, nothingToKeep } from '../../../../plan/params/param.ts';
import { asScalar, collapseTree, sameJson, toJsonValue } from '../../../../plan/params/value-tree.ts';
import { listed } from '../../../../text/quoted.ts';
import { literalValue } from '../../../params/created-fields.ts';
import { comparable } from '../../sets.ts';
import type { LiveObject } from '../find/locate.ts';
import { asRecall, hashOf } from '../line/recall.ts';
import { type DesiredField, isKept, type ResourceSpec } from '../line/spec.ts';
import { boundField } from './body-template.ts';

/**
 * Compares the desired object with the live one.
 * @throws LockkeeperError PARAM_INVALID if they differ and the line has no `update`, or if `keep` is used on a missing object.
 */
export function changeOf(spec: ResourceSpec, found: LiveObject | undefined): ResourceChange {
  const hash = expectedHash(spec);
  const base = { key: spec.key, label: spec.label, recall: asRecall(spec.recall), ...(hash && { hash }) };
  if (found === undefined) return { ...base, kind: 'create', fields: createFields(spec) };
  const different = spec.fields.filter((wanted) => differs(spec, wanted, found.item));
  if (different.length === 0) return { ...base, kind: 'unchanged', fields: [] };
  if (spec.update === undefined)
    throw invalid(
      `${spec.label} differs in ${different.map(({ field }) => field).join(', ')}, but the line has no \`update\`. Add one, or change \`fields\` to match the live values.`,
    );
  const fields = different.map(({ field, tree }) =>
    fieldChange(field, tree, comparable(spec.recall, field, valueAt(found.item, field))),
  );
  if (!found.hidden) return { ...base, kind: 'update', fields };
  const hidden = fields.map((field): FieldChange => ({ ...field, before: { state: 'sensitive' } }));
  return { ...base, kind: 'update', unreadable: true, fields: hidden };
}

/** Lists a new object's identifying, managed and create-only fields. */
function createFields({ match, fields, create }: ResourceSpec): FieldChange[] {
  const kept = fields.find(({ tree }) => isKept(tree));
  if (kept) throw nothingToKeep(`fields.${kept.field}`, 'the object does not exist yet', 'Set a value.');
  const sent = Object.entries((create.body ?? {}) as Record<string, Resolved>);
  const prefix = `create.${create.graphql ? 'graphql.variables' : 'body'}`;
  return [
    ...match.map(({ field, value }) => fieldChange(field, literalValue(value), undefined)),
    ...fields.map(({ field, tree }) => fieldChange(field, tree, undefined)),
    ...sent.map(([name, tree]) => fieldChange(`${prefix}.${name}`, tree, undefined)),
  ];
}

/** Any live field could contain a secret, so live values are hidden and compared by hash. */
export function fieldChange(field: string, tree: Resolved, live: unknown): FieldChange {
  const after = collapseTree(tree, field);
  const before = live === undefined || live === null ? undefined : asScalar(live);
  const state = before === undefined ? 'absent' : 'sensitive';
  return { path: field, before: { state }, after: shownValueOf(after), ...fieldHashes(before, after) };
}

/** A `keep` field never differs. A value that is not yet known always does. */
function differs({ recall }: ResourceSpec, { field, tree }: DesiredField, item: unknown): boolean {
  if (isKept(tree)) return false;
  if (collapseTree(tree, field).kind !== 'known') return true;
  return !sameJson(
    comparable(recall, field, valueAt(item, field)),
    comparable(recall, field, toJsonValue(tree, field)),
  );
}

export const differingFields = (spec: ResourceSpec, item: unknown): readonly string[] =>
  spec.fields.filter((wanted) => differs(spec, wanted, item)).map(({ field }) => field);

/** The hash the object will have; undefined while a field is not known yet. */
function expectedHash({ fields, recall }: ResourceSpec): string | undefined {
  const wanted = fields.filter(({ tree }) => !isKept(tree));
  if (wanted.some(({ field, tree }) => collapseTree(tree, field).kind !== 'known')) return undefined;
  const values = new Map(wanted.map(({ field, tree }) => [field, toJsonValue(tree, field)]));
  return hashOf(recall, (field) => values.get(field));
}

/** Only declared fields are written, so a revert does not take back one that the reverted commit added. */
export function leftFields(spec: ResourceSpec, { item }: LiveObject, call: OpCall): Problem[] {
  const recorded = (call.lastWrites?.get(spec.key)?.recall?.['fields'] ?? []) as readonly string[];
  const left = recorded.filter(
    (name) => !spec.fields.some(({ field }) => field === name) && (valueAt(item, name) ?? null) !== null,
  );
  const message = `${spec.label} keeps ${listed(left, 'and')}, which the line no longer declares.`;
  return left.length === 0 ? [] : [{ code: 'FIELD_LEFT', message }];
}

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
