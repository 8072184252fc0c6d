import { together } from '../../async/together.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { inBatches } from '../../table/write.ts';
import { listOpenReviews, listPendingApprovals, type PendingApproval } from './find-request.ts';

/**
 * Every request that takes decisions now: those of waiting runs, and the merge previews of open pull requests.
 * One of them is pending until it has all its approvals.
 * @param isOpen asks the code host about a pull request. Without it, a preview counts until its request expires.
 */
export async function listWaitingRequests(
  ports: Pick<BasePorts, 'table' | 'clock'>,
  repository: string,
  isOpen: (pullRequest: number) => Promise<boolean> = async () => true,
): Promise<PendingApproval[]> {
  const now = ports.clock.now();
  const [ofRuns, previews] = await together([
    listPendingApprovals(ports, repository),
    listOpenReviews(ports, repository, now),
  ]);
  const open = await inBatches(previews, ({ run }) => isOpen(run.approval.review?.pullRequest ?? 0));
  // The sweep ends an expired request up to a quarter of an hour later.
  return [...ofRuns.filter(({ expiresAt }) => expiresAt > now), ...previews.filter((_, at) => open[at])];
}
