import { z } from 'zod';
import { canonicalJson } from '../../json/canonical-json.ts';
import type { Scalar } from '../../model/config/plan.ts';
import { isValue, type Resolved, type ResolvedParams, type Value } from '../../model/op/value.ts';
import { scalar, value } from '../value-forms.ts';
import { invalidParam, known } from './param.ts';

export const valueTree: z.ZodType = z
  .union([
    value(scalar),
    z.array(z.lazy(() => valueTree)),
    z.record(
      z.string(),
      z.lazy(() => valueTree),
    ),
  ])
  .meta({ id: 'tree', description: 'A value, or nested lists and maps of values.' });

/** Returns the nested parameter, or undefined if the line omits it. */
export function partAt(params: ResolvedParams, ...names: readonly string[]): Resolved | undefined {
  let node: Resolved | undefined = params as Resolved;
  for (const name of names) {
    if (node === undefined || isValue(node) || Array.isArray(node)) return undefined;
    node = Object.hasOwn(node, name) ? (node as ResolvedParams)[name] : undefined;
  }
  return node;
}

/** Returns the nested parameter if it is a known scalar. */
export function literalAt(params: ResolvedParams, ...names: readonly string[]): Scalar | undefined {
  const part = partAt(params, ...names);
  return part !== undefined && isValue(part) && part.kind === 'known' ? part.value : undefined;
}

export function textAt(params: ResolvedParams, ...names: readonly string[]): string | undefined {
  const literal = literalAt(params, ...names);
  return literal === undefined ? undefined : String(literal);
}

export function numbersAt(params: ResolvedParams, name: string): readonly number[] {
  const part = partAt(params, name);
  return Array.isArray(part)
    ? part.flatMap((item: Resolved) => (isValue(item) && item.kind === 'known' ? [Number(item.value)] : []))
    : [];
}

export function entriesAt(params: ResolvedParams, ...names: readonly string[]): readonly [string, Resolved][] {
  const part = partAt(params, ...names);
  return part === undefined || isValue(part) || Array.isArray(part) ? [] : Object.entries(part as ResolvedParams);
}

/** Converts a resolved tree to JSON. @throws LockkeeperError PARAM_INVALID for a nested `keep`; INTERNAL for a value that is not yet known. */
export function toJsonValue(tree: Resolved, name: string): unknown {
  if (Array.isArray(tree)) return tree.map((item: Resolved) => toJsonValue(item, name));
  if (!isValue(tree))
    return Object.fromEntries(Object.entries(tree).map(([key, inside]) => [key, toJsonValue(inside, name)]));
  if (tree.kind === 'keep') throw invalidParam(name, `contains a nested \`keep\`. Only a whole field can be \`keep\`.`);
  if (tree.kind !== 'known') known(tree, name);
  return tree.kind === 'known' ? tree.value : undefined;
}

/** Collapses a list or map into one canonical JSON value, which is sensitive or pending if any leaf is. */
export function collapseTree(tree: Resolved, name: string): Value {
  if (isValue(tree)) return tree;
  const inside = leavesOf(tree);
  const waiting = inside.find((leaf) => leaf.kind === 'pending' || leaf.kind === 'unresolved');
  if (waiting) return waiting;
  const sensitive = inside.some((leaf) => leaf.kind === 'known' && leaf.sensitive);
  return { kind: 'known', value: canonicalJson(toJsonValue(tree, name)), sensitive };
}

function leavesOf(tree: Resolved): readonly Value[] {
  if (isValue(tree)) return [tree];
  return (Array.isArray(tree) ? tree : Object.values(tree)).flatMap((inside: Resolved) => leavesOf(inside));
}

/** Encodes live JSON the same way as {@link collapseTree}, for comparison. */
export const asScalar = (json: unknown): Scalar =>
  typeof json === 'string' || typeof json === 'number' || typeof json === 'boolean' ? json : canonicalJson(json);

export const sameJson = (first: unknown, other: unknown): boolean =>
  first !== undefined && other !== undefined && canonicalJson(first) === canonicalJson(other);
