/** Parses TypeScript and matches patterns against its syntax tree. */
import { parseSync } from '@swc/core';

export interface SyntaxNode {
  readonly type: string;
  /** Offsets in the source string. */
  readonly start: number;
  readonly end: number;
  readonly [field: string]: unknown;
}

export interface Match {
  readonly node: SyntaxNode;
  readonly captures: ReadonlyMap<string, SyntaxNode>;
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;
const isNode = (value: unknown): value is SyntaxNode => isObject(value) && 'type' in value && 'start' in value;

/** Replaces swc's spans with offsets, and expands shorthand properties, which renaming a variable can add or remove. */
function normalize(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(normalize);
  if (!isObject(value)) return value;
  const { span, ctxt: _ctxt, raw: _raw, ...fields } = value;
  const node = Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, normalize(field)]));
  const property = (key: SyntaxNode, value: SyntaxNode): SyntaxNode => ({
    type: 'KeyValueProperty',
    key,
    value,
    start: key.start,
    end: value.end,
  });
  if (node['type'] === 'KeyValueProperty') return property(node['key'] as SyntaxNode, node['value'] as SyntaxNode);
  if (node['type'] === 'ObjectExpression') {
    node['properties'] = (node['properties'] as SyntaxNode[]).map((item) =>
      item.type === 'Identifier' ? property(item, item) : item,
    );
  }
  return isObject(span) ? { ...node, start: Number(span['start']) - 1, end: Number(span['end']) - 1 } : node;
}

/** Returns the top-level statements. swc counts bytes, so non-ASCII characters are masked to keep its offsets valid in the string. */
export const parse = (source: string): SyntaxNode[] =>
  normalize(
    parseSync(source.replace(/[\u0080-\uffff]/g, '_'), { syntax: 'typescript', target: 'esnext' }).body,
  ) as SyntaxNode[];

/** Returns the outermost nodes that satisfy the predicate. */
export function findNodes(tree: unknown, predicate: (node: SyntaxNode) => boolean): SyntaxNode[] {
  if (isNode(tree) && predicate(tree)) return [tree];
  return isObject(tree) ? Object.values(tree).flatMap((child) => findNodes(child, predicate)) : [];
}

/** Compares only what the pattern has, so a list of arguments or properties matches by prefix. */
function matches(pattern: unknown, value: unknown, captures: Map<string, SyntaxNode>): boolean {
  if (!isObject(pattern) || !isObject(value)) return pattern === value;
  if (pattern['type'] === 'Identifier' && String(pattern['value']).startsWith('$') && isNode(value)) {
    captures.set(String(pattern['value']), value);
    return true;
  }
  return Object.entries(pattern).every(
    ([field, expected]) => field === 'start' || field === 'end' || matches(expected, value[field], captures),
  );
}

/** @param pattern an expression, or an `if`, `return` or `throw` statement. */
export function findMatches(tree: SyntaxNode, pattern: string): Match[] {
  const isStatement = /^(if|return|throw) /.test(pattern);
  const wrapper = parse(`async function pattern() { ${isStatement ? '' : 'return'} ${pattern} }`);
  const [statement] = findNodes(wrapper, ({ type }) => /^(If|Return|Throw)Statement$/.test(type));
  const expected = isStatement ? statement : statement?.['argument'];
  return findNodes(tree, (node) => matches(expected, node, new Map())).map((node) => {
    const captures = new Map<string, SyntaxNode>();
    matches(expected, node, captures);
    return { node, captures };
  });
}
