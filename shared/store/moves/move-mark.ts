/** The mark that a state copy leaves on both stores, so that at most one of them starts runs (P17). */

import type { Step } from '../../errors/advice.ts';
import { codedError, type LockkeeperError } from '../../errors/error.ts';
import type { Key, Table } from '../../ports/table.ts';
import { assertReadableItem, isText } from '../../table/damaged.ts';

/**
 * A source goes from `leaving` to `moved`, or through `aborting` back to no mark. A target goes from `reserved`, when
 * nothing has been copied yet, through `arriving` to no mark.
 */
type MoveStep = 'leaving' | 'moved' | 'aborting' | 'reserved' | 'arriving';

export interface MoveMark {
  readonly step: MoveStep;
  /** The id that the marks of one copy share. */
  readonly copy: string;
  /** Names the other store for users, without credentials. */
  readonly other: string;
  /** The flags that select the two stores, quoted for a shell. */
  readonly flags: string;
  /** ISO 8601. */
  readonly at: string;
  /** On a target: the `moved` mark that it had before. Its state is then an outdated copy. */
  readonly before?: Omit<MoveMark, 'before'>;
}

export const moveKey = (repository: string): Key => ({
  pk: `MOVED#${encodeURIComponent(repository)}`,
  sk: 'MOVED',
});

/** @throws LockkeeperError RECEIPT_VERSION, RECEIPT_CORRUPT */
export async function readMoveMark(table: Table, repository: string): Promise<MoveMark | undefined> {
  const item = await table.get(moveKey(repository));
  if (!item) return undefined;
  assertReadableItem(item, `Item ${item.pk}`, 1, ({ step, copy, other }) => [step, copy, other].every(isText));
  const { pk: _pk, sk: _sk, format: _format, writeId: _writeId, ...mark } = item;
  return mark as unknown as MoveMark;
}

/** Whether the repository's ledgers here are only an outdated copy. */
export const hasMoved = async (table: Table, repository: string): Promise<boolean> =>
  (await readMoveMark(table, repository))?.step === 'moved';

/** @throws LockkeeperError STATE_MOVED if the repository's state has left this store, or is being copied. */
export async function assertNotMoved(table: Table, repository: string): Promise<void> {
  const mark = await readMoveMark(table, repository);
  if (mark) throw stateMoved(mark);
}

/** @param store how the message names the store that has the mark. */
export function stateMoved({ step, other, flags, at }: MoveMark, store: string = 'this store'): LockkeeperError {
  const copy = storedFlags(flags);
  const abort: Step = { verb: 'state-copy', flags: { ...copy, abort: true } };
  if (step === 'moved')
    return codedError('STATE_MOVED', `The repository’s state moved from ${store} to ${other} on ${at.slice(0, 10)}.`);
  if (step === 'aborting')
    return codedError('STATE_MOVED', `A copy of the repository’s state from ${store} to ${other} is being aborted.`, {
      ...abort,
      when: 'If that was interrupted',
    });
  const route = step === 'leaving' ? `from ${store} to ${other}` : `from ${other} to ${store}`;
  return codedError(
    'STATE_MOVED',
    `The repository’s state is being copied ${route}.`,
    { verb: 'state-copy', flags: copy, when: 'If the copy was interrupted', to: 'finish it' },
    { ...abort, to: 'undo it instead' },
  );
}

/** Reads {@link MoveMark.flags}. */
const storedFlags = (flags: string): Record<string, string> =>
  Object.fromEntries(
    [...flags.matchAll(/--([\w-]+) ((?:'[^']*'|\\'|[^\s'])+)/g)].map(([, name, value = '']) => [
      name,
      value.replaceAll(/'([^']*)'|\\(')/g, '$1$2'),
    ]),
  );
