import { isHeldBack } from '../../model/promotion/promotion.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { followsBranch, type Run } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { mayTrailTip } from '../../store/repositories/branch-order.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';

/**
 * Whether the commit is its branch's tip, or a run has seen it there. Git cannot tell: a rebase or a fast-forward puts
 * a pull request's inner commits on the branch's first-parent line.
 */
export async function wasTip(ports: Pick<Ports, 'codeHost' | 'table'>, run: Run): Promise<boolean> {
  const { codeHost, table } = ports;
  if (followsBranch(run) && !mayTrailTip(run)) return true;
  if (run.scope !== mainScope)
    return (
      run.pullRequest !== undefined ||
      ((await codeHost.branchTip(run.repository, run.branch)) ?? run.commit) === run.commit
    );
  if (hasSeenTip(run) || ((await codeHost.defaultTip(run.repository)) ?? run.commit) === run.commit) return true;
  return (await recentRuns(table, run.repository.id)).some(
    (other) =>
      other.commit === run.commit && other.scope === mainScope && (other.approval.gate?.atTip || hasSeenTip(other)),
  );
}

/** Unless promotion or a hotfix chose its commit, a release gets this far only at the tip (P6). */
const hasSeenTip = (run: Run): boolean =>
  followsBranch(run) &&
  traitsOf(run).releasesCommit &&
  !run.request.options.promoted &&
  !run.approval.hotfixes?.some(({ skips }) => skips.includes('order')) &&
  (run.kind === 'apply' || run.settings.promotion !== undefined || isHeldBack(run));
