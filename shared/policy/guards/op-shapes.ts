/** What the effects of each op can look like to a rule. */

import type { RuleAction } from '../../model/config/rule.ts';
import { classify, type LineKindName } from '../../model/op/line-kind.ts';
import { allOps, type OpRegistry } from '../../model/op/op.ts';

export interface OpShape {
  /** The op, and a recipe's own name. */
  readonly ops: readonly string[];
  /** Undefined for an op that this process lacks, which may do anything. */
  readonly kind: LineKindName | undefined;
  readonly actions: readonly RuleAction[] | undefined;
  /** The action with which a line of it can migrate a schema. */
  readonly migratesBy: RuleAction | undefined;
  /** Globs that every address or path matches. Undefined if any is possible. */
  readonly addresses: readonly string[] | undefined;
  readonly paths: readonly string[] | undefined;
}

/** A line of a plan, as far as the file tells. */
export interface KnownLine {
  readonly id: string;
  readonly ops: readonly string[];
  /** The environments whose rules judge it. Undefined if they are not known. */
  readonly environments: readonly string[] | undefined;
  /** Whether it has `migrations`, or its op migrates a schema. Undefined if that is not known. */
  readonly migrates?: boolean;
  /** What it would create. Empty if only a tool can tell. */
  resources(): readonly { readonly address: string; readonly paths: readonly string[] }[];
}

/** A stack is `run` only until it is planned, so a rule cannot rely on that. */
const actionsOfKind: Readonly<Record<LineKindName, readonly RuleAction[]>> = {
  resource: ['create', 'update', 'replace', 'delete', 'adopt', 'forget', 'move'],
  stack: ['create', 'update', 'replace', 'delete', 'import', 'forget', 'move'],
  action: ['run', 'todo', 'forget', 'move'],
  command: ['run', 'todo', 'forget', 'move'],
  manual: ['todo', 'forget', 'move'],
};

/** @param ops an op's name, then that of the recipe which uses it. */
export function shapeOf(registry: OpRegistry, ops: readonly string[]): OpShape {
  const [name = ''] = ops;
  const [adapter = '', opName = ''] = name.split('.');
  const op = registry.find(adapter, opName);
  const kind = op && classify(op).kind;
  const own = op?.promotes === undefined ? kind && actionsOfKind[kind] : (['update', 'forget', 'move'] as const);
  const { addresses, paths } = op?.effectForms ?? {};
  const migratesBy = kind === 'command' ? 'run' : op?.forwardOnly && 'create';
  return { ops, kind, actions: own && op?.redeploy ? [...own, 'redeploy'] : own, migratesBy, addresses, paths };
}

/** @param recipes each recipe's op and name. */
export const everyShape = (registry: OpRegistry, recipes: readonly (readonly string[])[]): OpShape[] =>
  [...allOps(registry).map(({ adapter, name }) => [`${adapter}.${name}`]), ...recipes].map((ops) =>
    shapeOf(registry, ops),
  );

/** Whether some text matches both globs. */
export function globsOverlap(glob: string, other: string): boolean {
  // `reached[j]`: the characters of `glob` so far and the first `j` of `other` can describe the same text.
  let reached: boolean[] = [];
  for (let i = 0; i <= glob.length; i++) {
    const next: boolean[] = [];
    for (let j = 0; j <= other.length; j++)
      next[j] =
        i + j === 0 ||
        (reached[j] === true && (glob[i - 1] === '*' || other[j] === '*')) ||
        (next[j - 1] === true && (other[j - 1] === '*' || glob[i] === '*')) ||
        (reached[j - 1] === true && glob[i - 1] === other[j - 1]);
    reached = next;
  }
  return reached[other.length] === true;
}
