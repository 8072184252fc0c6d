import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isPartialRun } from '../../model/run/purpose/selection.ts';
import { isDashboardRun, type Run, runScope } from '../../model/run/run.ts';
import { type Head, liveCommitsOf } from '../ledger/head.ts';

export const appliesIn = (scope: string, runs: readonly Run[]): Run[] =>
  runs.filter(
    (one) =>
      (one.request.intent === 'follow' || one.request.intent === 'apply') &&
      !traitsOf(one).appliesReleased &&
      runScope(one) === scope,
  );

/**
 * The commit of a scope's last whole release or rollback. Its history also has commits whose run failed, still waits, or was
 * rejected in a later round.
 * @param applies the scope's recent applies. A commit that has none among them counts as released.
 */
export function releasedCommit(head: Head | undefined, applies: readonly Run[]): string | undefined {
  const isReleased = (commit: string): boolean => {
    const own = applies.filter((one) => one.commit === commit && !isPartialRun(one));
    return own.length === 0 || own.some((one) => one.outcome === 'complete' && !isDashboardRun(one));
  };
  return liveCommitsOf(head)?.commit ?? head?.history.findLast(({ sha, partial }) => !partial && isReleased(sha))?.sha;
}
