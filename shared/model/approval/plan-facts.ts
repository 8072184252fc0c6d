import type { OptIn, RuleAction } from '../config/rule.ts';
import type { HookChange } from '../iac/cluster-work.ts';

/** What rules need to know about a plan besides its document, by line id. It is no part of the digest, and holds no values. */
export type PlanFacts = Readonly<Record<string, LineFacts>>;

export interface LineFacts {
  /** The run's environment, and those that the line writes or wrote to. */
  readonly environments: readonly string[];
  /** The line's `<adapter>.<op>` and the name of its recipe. */
  readonly ops: readonly string[];
  /** Removals only: the ops that wrote the ledger's entries, by effect address. A line's op can have changed since. */
  readonly formerOps?: Readonly<Record<string, readonly string[]>>;
  /** Why the line's effects are not known. */
  readonly unplanned?: string;
  /** With `unplanned`: the line is new, so this is what it will do. */
  readonly firstAction?: RuleAction;
  /** The attributes of a stack's resources whose configured value is known only after the apply, by resource key. */
  readonly unknown?: Readonly<Record<string, readonly string[]>>;
  readonly hookChanges?: readonly HookChange[];
  readonly schema?: SchemaFacts;
  /** By the address of a resource or a whole stack. Absent if no `allow` rule could match the line when it was planned. */
  readonly bindings?: Readonly<Record<string, Binding>>;
}

/** What a line's pending migrations mean to a rule on losses. */
export interface SchemaFacts {
  /** Why the rule matches. Empty if the run only plans, and the release will know more. */
  readonly causes: readonly ('loss' | 'unrehearsed')[];
  /** The same in lower-case clauses. */
  readonly text: string;
}

/** How a resource or stack relates to the last release that wrote it. */
export interface Binding {
  /** That release wrote it through a line with this id and op. */
  readonly managed: boolean;
  /** Earlier releases of the plan wrote to its provider account, or the policy's `providers` lists the allowed ones. */
  readonly knownAccount: boolean;
  /** What differs from that release, or cannot be compared with it. */
  readonly novel: readonly OptIn[];
}

/** A line's references and code as keyed digests, to compare with a later release. */
export interface Declaration {
  readonly secret: readonly string[];
  readonly from: readonly string[];
  /** Absent if the op runs no code of the line's. Null if its files cannot be compared. */
  readonly code?: string | null;
}
