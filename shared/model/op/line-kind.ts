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
  /** What a line that is new to the ledger will do. Undefined if its target may exist already. */
  readonly firstAction: RuleAction | undefined;
}

const lineTraits: Readonly<Record<LineKindName, LineTraits>> = {
  resource: { runsFiles: false, hasTarget: true, firstAction: 'create' },
  action: { runsFiles: false, hasTarget: false, firstAction: 'run' },
  manual: { runsFiles: false, hasTarget: false, firstAction: 'todo' },
  command: { runsFiles: true, hasTarget: false, firstAction: 'run' },
  stack: { runsFiles: true, hasTarget: true, firstAction: undefined },
};

export const lineTraitsOf = (op: KindMembers): LineTraits => lineTraits[classify(op).kind];
