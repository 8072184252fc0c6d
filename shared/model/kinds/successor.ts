/** Finds the declared entry that manages an orphan's object under another key. Pure. */

import { orUndefined } from '../../errors/error.ts';
import { jsonEquals } from '../../json/json-value.ts';
import { type Entry, isIntent, type LedgerLine } from '../ledger/entry.ts';
import type { StoredRequest } from '../op/kinds.ts';
import { traitsOfKind } from '../op/line-kind.ts';
import type { Aliases, OpRegistry } from '../op/op.ts';
import { describeEntry } from './entry-kinds.ts';

export interface Successor {
  readonly line: string;
  readonly entry: Entry;
}

export interface Successors {
  /** The entry that stands for the orphan's object or, with `undo`, for what that request removes. */
  certain(orphan: Entry, undo?: StoredRequest): Successor | undefined;
  /** An entry that may stand for what removing the orphan would delete or overwrite. */
  possible(orphan: Entry): Successor | undefined;
  /** An entry that cannot be compared with it, but may have taken it over: a stack, or another op in its own line. */
  unknown(orphan: Entry, line: string): Successor | undefined;
}

interface Named {
  readonly entry: Entry;
  /** Undefined if its op has one key for each object. */
  readonly aliases: Aliases | undefined;
}

export function successorsIn(registry: OpRegistry, ledger: readonly LedgerLine[]): Successors {
  /** @param requests undo requests. Undefined stands for the entry itself. */
  const named = (entry: Entry, requests: readonly (StoredRequest | undefined)[]): Named => {
    const op = registry.find(entry.adapter, entry.op);
    // The entry's own job reports data that its op cannot read.
    const all = requests.flatMap((undo) => orUndefined(() => op?.aliases?.(entry, undo)) ?? []);
    const joined = (kind: keyof Aliases): string[] => all.flatMap((aliases) => aliases[kind]);
    return { entry, aliases: all[0] && { exact: joined('exact'), likely: joined('likely'), ids: joined('ids') } };
  };
  const declared = ledger.flatMap(({ line, entries }) =>
    entries
      .filter((entry) => !entry.orphan && !isIntent(entry))
      .map((entry) => ({ line, ...named(entry, [undefined, ...(describeEntry(entry).undoRequests ?? [])]) })),
  );
  const aliased = declared.filter(({ aliases }) => aliases);
  const stacks = declared.filter(({ entry }) => traitsOfKind(entry).isWhole);
  const byLine = Map.groupBy(declared, ({ line }) => line);
  return {
    certain(orphan, undo) {
      const ours = named(orphan, [undo]);
      return ours.aliases && aliased.find((theirs) => isSame(ours, theirs));
    },
    possible(orphan) {
      const requests = traitsOfKind(orphan).hasObjects ? [undefined] : (describeEntry(orphan).undoRequests ?? []);
      if (isIntent(orphan) || requests.length === 0) return undefined;
      const ours = named(orphan, requests);
      return (ours.aliases ? declared : aliased).find((theirs) => isSame(ours, theirs) || mayBeSame(ours, theirs));
    },
    unknown(orphan, line) {
      const { isWhole, isOpaque, isByHand } = traitsOfKind(orphan);
      if (isByHand) return undefined;
      const mayImport = ({ entry }: Successor): boolean =>
        !isWhole && (entry.createdBy === 'adopted' || (isOpaque && entry.sequence > orphan.sequence));
      const [inLine] = byLine.get(line) ?? [];
      return inLine && inLine.entry.adapter !== orphan.adapter ? inLine : stacks.find(mayImport);
    },
  };
}

const overlap = (a: readonly string[] = [], b: readonly string[] = []): boolean => a.some((alias) => b.includes(alias));

const isSame = (a: Named, b: Named): boolean =>
  overlap(a.aliases?.exact, b.aliases?.exact) && jsonEquals(a.entry.account, b.entry.account);

/** If the newer of the two is a resource that Lockkeeper created, it is another object. After a revert, the newer one is the orphan. */
function mayBeSame(a: Named, b: Named): boolean {
  const newer = a.entry.sequence > b.entry.sequence ? a.entry : b.entry;
  const isLikely = overlap(a.aliases?.likely, b.aliases?.likely);
  return describeEntry(newer).undoRequests
    ? isLikely
    : newer.createdBy === 'adopted' && (isLikely || overlap(idsOf(a), idsOf(b)));
}

const idsOf = ({ entry: { id, key }, aliases }: Named): readonly string[] =>
  aliases?.ids ?? (id === undefined || id === key ? [] : [id]);
