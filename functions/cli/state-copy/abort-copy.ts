/** Gives the state back to the source of an unfinished copy (P17). */

import { codedError, usageError } from '../../../shared/errors/error.ts';
import { type MoveMark, stateMoved } from '../../../shared/store/moves/move-mark.ts';
import type { CopyEnd } from './copy-end.ts';
import { changeMark, markOf } from './marks.ts';
import { hasEntries, nameOf, readScopes } from './read-scopes.ts';
import { clearScope } from './write-scope.ts';

/**
 * Returns false if there was no copy to abort.
 * @param target undefined if it cannot be reached. It then keeps its mark, and goes on refusing runs.
 * @throws LockkeeperError STATE_MOVED once the source has given the state up.
 */
export async function abortCopy(source: CopyEnd, target: CopyEnd | undefined): Promise<boolean> {
  const [from, to] = [await markOf(source), target && (await markOf(target))];
  if (from?.step === 'moved')
    throw codedError(
      'STATE_MOVED',
      `The state has already moved from ${source.name} to ${from.other}.`,
      'Repeat the command without --abort to finish. To bring the state back afterwards, swap --from and --to.',
    );
  if (from && from.step !== 'leaving' && from.step !== 'aborting') throw stateMoved(from, source.name);
  const isReceiving = to?.step === 'reserved' || to?.step === 'arriving';
  const isPartner = isReceiving && (from ? to.copy === from.copy : to.other === source.name);
  if (from?.step === 'leaving' && target && !isPartner && from.other !== target.name)
    throw usageError(`The copy from ${source.name} goes to ${from.other}, not to ${target.name}.`);
  const aborting = from && ({ ...from, step: 'aborting' } as const);
  if (from) await changeMark(source, from, aborting);
  if (target && isPartner) await releaseTarget(source, target, to);
  if (from) await changeMark(source, aborting, undefined);
  return from !== undefined || isPartner;
}

/**
 * Copied receipts cannot be deleted, and `recover` would make a second ledger of them. So the target is marked as
 * moved, unless it has resources of its own to manage.
 */
async function releaseTarget(source: CopyEnd, target: CopyEnd, mark: MoveMark): Promise<void> {
  if (mark.step === 'reserved' || mark.before) return changeMark(target, mark, mark.before);
  const copied = new Set((await readScopes(source)).map(nameOf));
  const scopes = await readScopes(target);
  if (!scopes.some((scope) => hasEntries(scope) && !copied.has(nameOf(scope))))
    return changeMark(target, mark, { ...mark, step: 'moved' });
  for (const scope of scopes) if (copied.has(nameOf(scope))) await clearScope(scope);
  await changeMark(target, mark, undefined);
}
