/** The syntax tree of HCL, and ways to search it. Chains of operators and of steps are flat, so {@link maxDepth} bounds the depth of a tree. */

/** Deeper nesting is a syntax error, so that code may walk a tree recursively. */
export const maxDepth = 200;

/** Offsets in the file. They have no meaning in the JSON syntax. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

export type Node =
  /** A number, `true`, `false` or `null`, as written. */
  | { readonly kind: 'literal'; readonly text: string }
  /** A template's characters without escapes, or an object's unquoted key. A heredoc keeps its indentation. */
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'template'; readonly parts: readonly Expression[]; readonly isHeredoc?: true }
  | { readonly kind: 'name'; readonly name: string }
  /** A step is an attribute's name, `*` for a splat, or an index. */
  | { readonly kind: 'traversal'; readonly of: Expression; readonly steps: readonly (string | Expression)[] }
  | { readonly kind: 'call'; readonly name: string; readonly args: readonly Expression[] }
  | { readonly kind: 'list'; readonly items: readonly Expression[] }
  | { readonly kind: 'object'; readonly entries: readonly Entry[] }
  /** `a ? b : c`, or an `if` directive. */
  | { readonly kind: 'conditional'; readonly condition: Expression; readonly branches: readonly Expression[] }
  /** Operators, and a `for` expression or directive. No client computes these, so only their operands are kept. */
  | { readonly kind: 'operation' | 'for'; readonly operands: readonly Expression[] };

export type Expression = Node & Span;
export type Call = Extract<Expression, { kind: 'call' }>;

export interface Entry {
  readonly key: Expression;
  readonly value: Expression;
}

/** The content of a file or block. */
export interface Body {
  readonly attributes: ReadonlyMap<string, Expression>;
  readonly blocks: readonly Block[];
}

export interface Block extends Body, Span {
  /** Its type, then its labels. */
  readonly header: readonly string[];
}

export interface HclFile extends Body {
  readonly comments: readonly Span[];
  /** The line of the first syntax error. The body then has only what could be read. */
  readonly errorLine?: number;
}

/** The blocks whose type and first labels are `header`. */
export const blocksOf = ({ blocks }: Body, ...header: string[]): Block[] =>
  blocks.filter((block) => header.every((word, at) => block.header[at] === word));

export const mergeBodies = (bodies: readonly Body[]): Body => ({
  attributes: new Map(bodies.flatMap(({ attributes }) => [...attributes])),
  blocks: bodies.flatMap(({ blocks }) => blocks),
});

export function childrenOf(node: Expression): readonly Expression[] {
  switch (node.kind) {
    case 'literal':
    case 'text':
    case 'name':
      return [];
    case 'template':
      return node.parts;
    case 'traversal':
      return [node.of, ...node.steps.filter((step) => typeof step !== 'string')];
    case 'call':
      return node.args;
    case 'list':
      return node.items;
    case 'object':
      return node.entries.flatMap(({ key, value }) => [key, value]);
    case 'conditional':
      return [node.condition, ...node.branches];
    case 'operation':
    case 'for':
      return node.operands;
  }
}

/** The expressions and everything in them, in the order of the source. */
export function nodesIn(expressions: readonly Expression[]): Expression[] {
  const found: Expression[] = [];
  function add(node: Expression): void {
    found.push(node);
    childrenOf(node).forEach(add);
  }
  expressions.forEach(add);
  return found;
}

/** The attributes of a body and of the blocks in it, at any depth. */
export function attributesIn(body: Body): [name: string, value: Expression][] {
  const found: [string, Expression][] = [];
  function add({ attributes, blocks }: Body): void {
    for (const attribute of attributes) found.push(attribute);
    blocks.forEach(add);
  }
  add(body);
  return found;
}

/** Every expression of a body, at any depth. */
export const expressionsIn = (body: Body): Expression[] => nodesIn(attributesIn(body).map(([, value]) => value));

export const callsTo = (name: RegExp, nodes: readonly Expression[]): Call[] =>
  nodes.filter((node): node is Call => node.kind === 'call' && name.test(node.name));

/** The text of a literal, or of a quoted string without interpolations. */
export function constantOf(node: Expression | undefined): string | undefined {
  if (node?.kind === 'literal' || node?.kind === 'text') return node.text;
  if (node?.kind !== 'template' || node.isHeredoc || node.parts.some(({ kind }) => kind !== 'text')) return undefined;
  return node.parts.map(constantOf).join('');
}

/** The leading names of a reference, such as `var` and `a` of `var.a[0]`. Empty for any other expression. */
export function namesOf(node: Expression | undefined): string[] {
  if (node?.kind === 'name') return [node.name];
  if (node?.kind !== 'traversal' || node.of.kind !== 'name') return [];
  const index = node.steps.findIndex((step) => typeof step !== 'string');
  return [node.of.name, ...(node.steps.slice(0, index < 0 ? undefined : index) as string[])];
}

/** A template's text, with `placeholder` for each part that is computed. Undefined for any other expression. */
export const outlineOf = (
  node: Expression | undefined,
  placeholder: (part: Expression) => string,
): string | undefined =>
  node?.kind === 'template'
    ? node.parts.map((part) => (part.kind === 'text' ? part.text : placeholder(part))).join('')
    : undefined;
