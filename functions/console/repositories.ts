import { failedRequest } from '../../shared/errors/details.ts';
import { problemOf } from '../../shared/errors/error.ts';
import { listWaitingRequests } from '../../shared/store/approvals/waiting-requests.ts';
import { inBatches } from '../../shared/table/write.ts';
import type { RepositoryView } from '../web-app/model/hosted.ts';
import { approvalSummary } from '../web-app/views/overview.ts';
import { isAwaited } from './offers.ts';
import type { Access, Viewer } from './viewer.ts';

/** The first page: each repository with its pending approvals. Those with something for the user come first. */
export async function repositoriesView(viewer: Viewer): Promise<RepositoryView[]> {
  const views = await inBatches(await viewer.repositories(), async (access): Promise<RepositoryView> => {
    const { id, owner, name } = access.repository;
    const view = { id, name: `${owner}/${name}`, isUsed: access.hasState, approvals: [] };
    return access.hasState ? { ...view, ...(await approvalsOf(access)) } : view;
  });
  const rank = ({ approvals, isUsed }: RepositoryView): number =>
    approvals.some(({ isYours }) => isYours) ? 0 : approvals.some(({ isApproved }) => !isApproved) ? 1 : isUsed ? 2 : 3;
  return views.sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name));
}

/** One repository's trouble must not hide the others. */
async function approvalsOf(access: Access): Promise<Pick<RepositoryView, 'approvals' | 'problem'>> {
  try {
    const approvals = await inBatches(
      await listWaitingRequests(access.ports, access.repository.id, access.isOpen),
      async (one) => {
        const summary = approvalSummary(one);
        return { ...summary, isYours: !summary.isApproved && (await isAwaited(access, one.run)) };
      },
    );
    return { approvals };
  } catch (error) {
    if (failedRequest(error).status === 401) throw error;
    const { code } = problemOf(error);
    access.ports.log.warn('could not list a repository’s approvals', { repository: access.repository.id, code });
    return { approvals: [], problem: 'Its approvals cannot be listed at the moment.' };
  }
}
