import { codedError, hasCode } from '../../../shared/errors/error.ts';
import type { Clock } from '../../../shared/ports/clock.ts';
import type { PullRequest } from '../../../shared/ports/code-host.ts';
import {
  commentBody,
  fitted,
  isNews,
  isOurComment,
  type Label,
  latestSections,
  roomFor,
  type Section,
  sectionsOf,
} from './comment-sections.ts';
import type { CommentThread, HostComment } from './comment-thread.ts';
import { isCurrent, type MergeSubject, withdrawn, withPlaceholders } from './merge-sections.ts';

/** A section that can still be rendered at any length. */
export interface Draft {
  readonly label: Label;
  readonly render: (longest: number) => string;
}

/** What a job knows about the merge. */
export interface MergeFacts {
  readonly subjects: readonly MergeSubject[];
  /** The job's own. */
  readonly commit: string;
  /** Set if jobs plan the merge. */
  readonly readPull?: (() => Promise<PullRequest | undefined>) | undefined;
}

/**
 * `settleMs` is long enough for a job that read the comment before our write to have made its own.
 * A merge preview has a job for each plan and environment, and they all start with the preview's.
 */
const limits = {
  usual: { maxWrites: 4, settleMs: 1_500 },
  withMergeJobs: { maxWrites: 10, settleMs: 5_000 },
} as const;

/**
 * Puts the drafts into the pull request's one comment, unless it has later reports, and returns that comment.
 * No host has a conditional write, so each write is read back. That finds a lost answer, a section that another job
 * overwrote, and a second comment that another job created, which is merged into the oldest.
 * @throws LockkeeperError if the host refuses, or the comment does not settle.
 */
export async function keepComment(
  thread: CommentThread,
  drafts: readonly Draft[],
  clock: Pick<Clock, 'sleep'>,
  { subjects, commit, readPull }: MergeFacts = { subjects: [], commit: '' },
): Promise<HostComment | undefined> {
  const { maxWrites, settleMs } = readPull ? limits.withMergeJobs : limits.usual;
  let failure: unknown = codedError('CODE_HOST', 'Other jobs kept overwriting it.');
  for (let writes = 0; ; writes += 1) {
    // Before the comments, so that no request delays the write after they are read.
    const pull = await readPull?.();
    const ours = (await thread.listOwn()).filter(({ body }) => isOurComment(body));
    const [first, ...duplicates] = ours.sort((left, right) => left.id - right.id);
    const stored = ours.flatMap(({ body }) => sectionsOf(body));
    const shown = latestSections(stored.map((section) => withdrawn(section, pull)));
    const news = drafts.filter(({ label }) => isCurrent(label, pull) && isNews(shown, label));
    if (duplicates.length === 0 && news.length === 0 && stored.every(({ label }) => isCurrent(label, pull)))
      return first;
    if (writes === maxWrites) throw failure;
    const all = withPlaceholders(shown, pull?.open === false ? [] : subjects, pull?.head.sha ?? commit);
    const body = bodyWith(all, news, thread.maxLength);
    try {
      await (first ? thread.edit(first.id, body) : thread.create(body));
      for (const { id } of duplicates) await thread.remove(id);
    } catch (error) {
      const wasDeleted = first !== undefined && hasCode(error, 'PROVIDER_NOT_FOUND');
      if (!wasDeleted && !hasCode(error, 'PROVIDER_TIMEOUT', 'PROVIDER_TRANSIENT', 'CODE_HOST')) throw error;
      failure = error;
    }
    await clock.sleep(settleMs);
  }
}

function bodyWith(shown: readonly Section[], news: readonly Draft[], maxLength: number): string {
  const added = news.map(({ label, render }) => ({
    label,
    text: render(roomFor(shown, label, maxLength) / news.length),
  }));
  return commentBody(fitted(latestSections([...shown, ...added]), maxLength));
}
