/** Finds the requests whose decisions a new request may take over. */

import type { Decision } from '../model/approval/decision.ts';
import type { UnreleasedCommit } from '../model/approval/unreleased.ts';
import { hasEnded } from '../model/phase/phase.ts';
import { hasRequest, isCancelled, isReviewed, isUnconsumed, type Run, type RunWithRequest } from '../model/run/run.ts';
import { among } from '../model/run/status/possible-approvers.ts';
import type { Ports } from '../runtime/ports.ts';
import { readApprovalRequest } from '../store/approvals/approval-request.ts';
import { markReviewTaken, readReview } from '../store/approvals/review.ts';
import { readIntactRun } from '../store/runs/run-store.ts';
import { isAsReviewed } from './review-refusal.ts';

type Authorship = NonNullable<Decision['from']>['as'];

export interface Candidate {
  readonly run: RunWithRequest;
  /** Why its approvals are void. Its rejections are not. */
  readonly lapsed?: 'expired' | 'changed' | 'rejected' | 'held' | 'refused' | 'concern' | undefined;
  /** What an approver was to the plan when they decided. */
  authorshipOf(login: string): Promise<Authorship>;
}

/** Each costs a request to GitHub. */
const maxCommitsRead = 25;

/** The commits that change what the run does, with the pull request of each. Only the newest are looked up. */
export async function mergedPullRequests(
  { codeHost }: Pick<Ports, 'codeHost'>,
  run: Run,
): Promise<{
  readonly changes: readonly UnreleasedCommit[];
  readonly pullOf: ReadonlyMap<string, number | undefined>;
  readonly isComplete: boolean;
}> {
  const { commits = [], omitted = 0 } = run.approval.unreleased ?? {};
  const changes = commits.filter(({ sha, changesPlan }) => changesPlan || sha === run.commit);
  const pullOf = new Map<string, number | undefined>();
  for (const { sha } of changes.slice(0, maxCommitsRead))
    pullOf.set(sha, await codeHost.mergedPullRequest(run.repository, sha));
  // A merge commit may change no file itself, so it can be among those that were not looked up.
  return { changes, pullOf, isComplete: omitted === 0 && pullOf.size === commits.length };
}

/** The previews of the pull requests that the run would release, newest first, unless an earlier run has taken them. */
export async function findPreviews(ports: Ports, run: Run): Promise<Candidate[]> {
  const { commits = [], omitted = 0, authors = [] } = run.approval.unreleased ?? {};
  const { changes, pullOf } = await mergedPullRequests(ports, run);
  const found: Candidate[] = [];
  for (const number of new Set([...pullOf.values()].filter((one) => one !== undefined))) {
    const preview = await readReview(ports.table, run, number);
    if (!preview || !isReviewed(preview) || (await isTakenByOther(ports, preview, run))) continue;
    await markReviewTaken(ports, preview, run);
    const isCurrent = isAsReviewed(preview, await ports.codeHost.pullRequestRevision?.(run.repository, number));
    const isOwn = ({ sha }: UnreleasedCommit): boolean => pullOf.get(sha) === number;
    // The preview also showed the changes that were merged earlier and not yet released.
    // Only its merge commit tells which came later, and that may not be listed.
    const from = changes.length === commits.length ? changes.findIndex(isOwn) : 0;
    const earlier = changes.slice(from).filter((commit) => commit.changesPlan && !isOwn(commit));
    const earlierAuthors = omitted > 0 ? authors : earlier.flatMap((commit) => commit.authors);
    found.push({
      run: preview,
      lapsed: isCurrent ? expiryOf(ports, preview) : 'changed',
      authorshipOf: async (login) => {
        if (among(preview.approval.review.authors, login)) return 'author';
        return among(earlierAuthors, login) ? undefined : 'reviewer';
      },
    });
  }
  return found;
}

/** From then on the decisions live on that run's request, where they may have been withdrawn or used. */
async function isTakenByOther({ table }: Pick<Ports, 'table'>, preview: RunWithRequest, run: Run): Promise<boolean> {
  const { digest, q } = preview.approval.request;
  const takenBy = (await readApprovalRequest(table, digest, preview.id, q))?.takenBy;
  if (takenBy === undefined || takenBy === run.id) return false;
  const other = await readIntactRun(table, takenBy);
  // mutation-point: once.taken
  return other === undefined || hasRequest(other);
}

export const expiryOf = ({ clock }: Pick<Ports, 'clock'>, { approval }: RunWithRequest): 'expired' | undefined =>
  // mutation-point: once.expired
  approval.request.expiresAt <= clock.now() ? 'expired' : undefined;

/** The scope's previous request, if it is undecided or was rejected. Planning a rejected commit again asks anew. */
export function previousCandidate(ports: Ports, run: Run, previous: RunWithRequest | undefined): Candidate[] {
  if (!previous || !isUnconsumed(previous) || isCancelled(previous)) return [];
  const isRejected = previous.outcome === 'rejected' && previous.commit !== run.commit;
  if (hasEnded(previous) && previous.outcome !== 'superseded' && !isRejected) return [];
  let own: Promise<readonly string[]> | undefined;
  const authorshipOf = async (login: string): Promise<Authorship> => {
    own ??= ports.codeHost.authorsOf(previous.repository, previous.commit);
    const { triggeredBy = '' } = previous.request;
    const changes = [[...(await own), triggeredBy], ...(previous.approval.unreleased?.changeAuthors ?? [])];
    const written = changes.filter((authors) => among(authors, login)).length;
    if (written === 0) return 'reviewer';
    return written === changes.length ? 'author' : undefined;
  };
  return [{ run: previous, lapsed: isRejected ? 'rejected' : expiryOf(ports, previous), authorshipOf }];
}
