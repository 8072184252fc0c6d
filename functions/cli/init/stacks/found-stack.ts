import type { PlanValue } from '../../../../shared/model/config/plan.ts';

/** A stack to write a line for. */
export interface FoundStack {
  /** The basis for the line's id, with `/` between its parts. */
  readonly name: string;
  readonly adapter: 'terraform' | 'pulumi' | 'helm' | 'kubernetes';
  readonly params: { readonly path: string } & Readonly<Record<string, PlanValue>>;
  /** What its `when_changed` lists. Default: it is `true`, unless the line may miss a change in a stack it reads. */
  readonly watches?: readonly string[] | 'everything';
  /** The names by which other stacks refer to it, each with its kind, as in `folder:infra/net`. */
  readonly keys: readonly string[];
  readonly dependencies: readonly Dependency[];
  /** It runs after the stacks of lower groups. */
  readonly group?: number;
  /** The program that Terragrunt is known to run. */
  readonly engine?: 'terraform' | 'tofu' | undefined;
  /** Things that the user must check or add. Stacks with the same note share one warning. */
  readonly notes: readonly string[];
}

/** The key that every stack has. */
export const anyStack = 'any';

export interface Dependency {
  /** How a note names it. */
  readonly label: string;
  /** The key of the other stack. Absent if it is computed. */
  readonly key?: string | undefined;
  /** Selects among the stacks with that key. Default: all of them. */
  select?(candidates: readonly PlacedStack[], reader: PlacedStack): readonly PlacedStack[];
  /** The user declared this order, so it is the last to go from a cycle. */
  readonly declared?: boolean;
  /** Its block may have no instance, so it is the first to go from a cycle. */
  readonly conditional?: boolean;
  /** It may belong to another repository, so that finding no stack is normal. */
  readonly optional?: boolean;
}

/** A stack with the id and the environment of its line. */
export interface PlacedStack extends FoundStack {
  readonly id: string;
  readonly environment: string;
}

export const isBelow = (path: string, folder: string): boolean => folder === '.' || `${path}/`.startsWith(`${folder}/`);
