import { hasEnded } from '../../../model/phase/phase.ts';
import type { Run } from '../../../model/run/run.ts';
import { mainScope } from '../../../plan/scope.ts';
import type { Choices } from '../../../render/github/comment-reply.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { listPendingApprovals, openRequestOf } from '../../../store/approvals/find-request.ts';
import { latestRuns } from '../../../store/runs/latest-runs.ts';
import type { CommentRequest } from './request.ts';

const maxChoices = 30;

/** The digests or runs that a command without its argument could name: those of this pull request and of the default branch. */
export async function listChoices(
  ports: Pick<Ports, 'table'>,
  { event, repository }: CommentRequest,
  verb = '',
): Promise<Choices | undefined> {
  const isRelevant = ({ pullRequest, scope }: Run): boolean =>
    pullRequest === undefined ? scope === mainScope : pullRequest === event.comment.pullRequest;
  if (['approve', 'reject', 'withdraw'].includes(verb)) {
    const pending = (await listPendingApprovals(ports, repository.id)).filter(({ run }) => isRelevant(run));
    const previews = await listOpenPreviews(ports, repository.id, event.comment.pullRequest);
    const items = [...previews, ...pending].slice(0, maxChoices).map(({ digest, run }) => ({ id: digest, run }));
    return { of: 'digest', items };
  }
  if (verb !== 'cancel' && verb !== 'undo') return undefined;
  const runs = (await latestRuns(ports, repository.id)).filter(
    (run) => isRelevant(run) && (verb === 'cancel' ? !hasEnded(run) : hasEnded(run) && run.kind === 'apply'),
  );
  return { of: 'run', items: runs.slice(0, maxChoices).map((run) => ({ id: run.id, run })) };
}

async function listOpenPreviews(
  ports: Pick<Ports, 'table'>,
  repository: string,
  pullRequest: number,
): Promise<{ readonly digest: string; readonly run: Run }[]> {
  const runs = (await latestRuns(ports, repository)).filter(
    ({ approval }) => approval.review?.pullRequest === pullRequest,
  );
  const requests = await Promise.all(runs.map(async (run) => ({ run, request: await openRequestOf(ports, run) })));
  return requests.flatMap(({ run, request }) => (request ? [{ run, digest: request.digest }] : []));
}
