import type { RuleAction } from '../config/rule.ts';
import type { ActionOp, CommandOp, ManualOp, StackOp } from './kinds.ts';
import type { Op } from './op.ts';

/** An op's kind of line, with the part of the op that only this kind has. */
export type ClassifiedOp =
  | { readonly kind: 'resource' }
  | { readonly kind: 'action'; readonly action: ActionOp }
  | { readonly kind: 'manual'; readonly manual: ManualOp }
  | { readonly kind: 'command'; readonly command: CommandOp }
  | { readonly kind: 'stack'; readonly stack: StackOp };

export type LineKindName = ClassifiedOp['kind'];

type KindMembers = Pick<Op, Exclude<LineKindName, 'resource'>>;

/** Every kind that the op's optional members select. The registry refuses an op with more than one. */
export const declaredKinds = ({ stack, command, manual, action }: KindMembers): readonly ClassifiedOp[] => [
  ...(stack ? [{ kind: 'stack', stack } as const] : []),
  ...(command ? [{ kind: 'command', command } as const] : []),
  ...(manual ? [{ kind: 'manual', manual } as const] : []),
  ...(action ? [{ kind: 'action', action } as const] : []),
];

export const classify = (op: KindMembers): ClassifiedOp => declaredKinds(op)[0] ?? { kind: 'resource' };

/** The op's stack part. Undefined for another kind, and for an op that is not registered. */
export function stackOpOf(op: KindMembers | undefined): StackOp | undefined {
  const classified = op && classify(op);
  return classified?.kind === 'stack' ? classified.stack : undefined;
}

/** For code that only lines of one kind reach. @throws Error if the op is of another kind. */
export function asKind<Kind extends LineKindName>(kind: Kind, op: Op): Extract<ClassifiedOp, { kind: Kind }> {
  const classified = classify(op);
  if (classified.kind !== kind) throw new Error(`The op ${op.adapter}.${op.name} is not of the kind ${kind}`);
  return classified as Extract<ClassifiedOp, { kind: Kind }>;
}

interface LineTraits {
  /** It runs the repository's files in a tool job, which outlives the worker that starts it. */
  readonly runsFiles: boolean;
  /** It manages something that can be read again. Otherwise the ledger only records that it happened. */
  readonly hasTarget: boolean;
  /** A tool plans and applies it as a whole. It has one entry, and its changes are parts of that. */
  readonly isWhole: boolean;
  /** Its op reads and writes each object, so that scopes can share one, and a rollback or undo can revert it. */
  readonly hasObjects: boolean;
  /** It is a program that can change anything, and Lockkeeper cannot tell what it did. */
  readonly isOpaque: boolean;
  /** A person does it, and Lockkeeper writes nothing. */
  readonly isByHand: boolean;
  /** What a line that is new to the ledger will do. Undefined if its target may exist already. */
  readonly firstAction: RuleAction | undefined;
}

const none = {
  runsFiles: false,
  hasTarget: false,
  isWhole: false,
  hasObjects: false,
  isOpaque: false,
  isByHand: false,
};

const lineTraits: Readonly<Record<LineKindName, LineTraits>> = {
  resource: { ...none, hasTarget: true, hasObjects: true, firstAction: 'create' },
  action: { ...none, firstAction: 'run' },
  manual: { ...none, isByHand: true, firstAction: 'todo' },
  command: { ...none, runsFiles: true, isOpaque: true, firstAction: 'run' },
  stack: { ...none, runsFiles: true, hasTarget: true, isWhole: true, firstAction: undefined },
};

export const traitsOfKind = ({ kind }: { readonly kind: LineKindName }): LineTraits => lineTraits[kind];

export const lineTraitsOf = (op: KindMembers): LineTraits => traitsOfKind(classify(op));
