import type { Op } from '../model/op/op.ts';
import { foreignText } from '../text/quoted.ts';

const wrapped = new WeakMap<Op, Op>();

/** Passes every label that the op returns through {@link foreignText}: a label holds the provider's name for a resource, and messages quote it. */
export function withForeignLabels(op: Op): Op {
  const known = wrapped.get(op) ?? wrap(op);
  wrapped.set(op, known);
  return known;
}

function wrap(op: Op): Op {
  const own: Partial<Op> = {
    read: async (...given) => inResources(await op.read(...given)),
    diff: (...given) => op.diff(...given).map(inLabel),
    async apply(...given) {
      const applied = await op.apply(...given);
      return applied.done ? inResources(applied) : applied;
    },
    async lookup(...given) {
      const found = await op.lookup(...given);
      return found && inLabel(found);
    },
    ...(op.list && { list: async (...given) => ((await op.list?.(...given)) ?? []).map(inLabel) }),
  };
  // A custom op may be an instance of a class.
  return Object.setPrototypeOf(own, op) as Op;
}

function inLabel<T extends { readonly label: string }>(named: T): T {
  const label = foreignText(named.label);
  return label === named.label ? named : { ...named, label };
}

const inResources = <T extends { readonly resources: readonly { readonly label: string }[] }>(result: T): T => ({
  ...result,
  resources: result.resources.map(inLabel),
});
