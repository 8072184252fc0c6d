import { failedRequest } from '../../shared/errors/details.ts';
import { problemOf } from '../../shared/errors/error.ts';
import { listWaitingRequests } from '../../shared/store/approvals/waiting-requests.ts';
import { inBatches } from '../../shared/table/write.ts';
import { isAwaited } from '../web-app/buttons/user.ts';
import type { RepositoryView } from '../web-app/model/hosted.ts';
import { listReleases } from '../web-app/views/environments.ts';
import { summarizeApprovals } from '../web-app/views/run-list.ts';
import { longestMs } from './expiring.ts';
import { sourceOf } from './queries.ts';
import { type Access, type Viewer, visitOf } from './viewer.ts';

/** The first page: each repository with its environments and pending approvals. */
export async function repositoriesView(viewer: Viewer): Promise<RepositoryView[]> {
  const views = await inBatches(await viewer.repositories(), async (access): Promise<RepositoryView> => {
    const { id, owner, name } = access.repository;
    const view = { id, name: `${owner}/${name}`, isUsed: access.hasState, approvals: [], releases: [] };
    return access.hasState ? { ...view, ...(await stateOf(access)) } : view;
  });
  return views.sort((a, b) => rankOf(a) - rankOf(b) || a.name.localeCompare(b.name));
}

/** Broken ones first, and then those with something for the user. */
function rankOf({ releases, approvals, problem, isUsed }: RepositoryView): number {
  const rows = releases.flatMap((release) => release.rows);
  return [
    rows.some(({ kind, badge }) => badge.tone === 'bad' && kind !== 'drift'),
    problem !== undefined || rows.some(({ kind, badge }) => badge.tone === 'bad' || kind === 'hold'),
    approvals.some(({ isYours }) => isYours),
    approvals.some(({ isApproved }) => !isApproved) || rows.some(({ badge }) => badge.tone === 'warn'),
    isUsed,
    true,
  ].indexOf(true);
}

/** One repository's trouble must not hide the others. */
async function stateOf(access: Access): Promise<Partial<RepositoryView>> {
  const { ports, repository, isOpen } = access;
  // Each policy costs three of the user's requests to GitHub, and here it only orders the environments.
  const project = sourceOf({ ...access, policy: () => access.policy(longestMs) });
  const page = { store: ports, repository, flags: ports.flags, project };
  try {
    const [pending, releases] = await Promise.all([
      listWaitingRequests(ports, repository.id, isOpen),
      listReleases(page, ports.summaries),
    ]);
    const awaited = await inBatches(pending, ({ run }) => isAwaited(visitOf(access), run));
    const summaries = await summarizeApprovals(page, pending);
    return {
      releases,
      approvals: summaries.map((one, at) => ({ ...one, isYours: !one.isApproved && awaited[at] === true })),
    };
  } catch (error) {
    if (failedRequest(error).status === 401) throw error;
    ports.log.warn('could not read a repository’s state', { repository: repository.id, code: problemOf(error).code });
    return { problem: 'Its state cannot be read at the moment.' };
  }
}
