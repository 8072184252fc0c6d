import type { Entry, EntryOf } from '../../model/ledger/entry.ts';
import { classify, type LineKindName } from '../../model/op/line-kind.ts';
import type { Op } from '../../model/op/op.ts';
import { commandKind } from './command.ts';
import type { LineKind } from './line-kind.ts';
import { actionKind, manualKind } from './one-time.ts';
import { resourceKind } from './resource.ts';
import { stackKind } from './stack.ts';

/** In the order in which one line's entries are undone. Tool jobs come first, so that one that has begun is always followed to its end. */
export const lineKinds: { readonly [Kind in LineKindName]: LineKind<EntryOf<Kind>> } = {
  stack: stackKind,
  command: commandKind,
  resource: resourceKind,
  action: actionKind,
  manual: manualKind,
};

export const lineKindOf = (op: Op): LineKind => lineKinds[classify(op).kind];

export const lineKindOfEntry = ({ kind }: Entry): LineKind => lineKinds[kind];
