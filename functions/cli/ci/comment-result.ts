import { posix } from 'node:path';
import { hintOf } from '../../../shared/advice/sentences.ts';
import { codedError, hasCode, orUndefined, type Problem, problemOf, usageError } from '../../../shared/errors/error.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import { isReadOnly } from '../../../shared/model/run/purpose/purpose.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Clock } from '../../../shared/ports/clock.ts';
import type { CommandResult } from '../../queries/result.ts';
import { planReference } from '../checkout/project/plan-name.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import { resolveScope } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import { resultMarkdown, resultsByPlan } from '../output/markdown.ts';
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

/** Both are absent if there is no pull request. */
export interface CommentOutcome {
  readonly url?: string | undefined;
  readonly warning?: Problem;
}

/** Reports a result in the pull request's comment. Never throws, so that a failure here cannot hide the result. */
export async function commentResult(
  { removals, ...result }: CommandResult,
  input: Invocation,
  context: Pick<Context, 'environment' | 'redactor' | 'cwd'>,
  clock: Pick<Clock, 'now' | 'sleep'>,
): Promise<CommentOutcome> {
  if (removals) {
    const own = result.report ? await commentResult(result, input, context, clock) : {};
    let { warning } = own;
    for (const report of removals) {
      const outcome = await commentResult({ exit: 0, document: {}, text: () => '', report }, input, context, clock);
      warning ??= outcome.warning;
    }
    return definedFields({ url: own.url, warning });
  }
  // A mistyped command, or one that only reads, says nothing new about the preview.
  if (input.command === 'dispatch' && !result.report) return {};
  const { environment: variables, redactor, cwd } = context;
  let thread: CommentThread | undefined;
  try {
    const { pullRequest, environment } = result.report ?? (await resolveScope(input, variables, cwd));
    if (pullRequest === undefined) return {};
    const job = Number(variables['GITHUB_RUN_ID'] ?? variables['CI_PIPELINE_ID']) || 0;
    const pathOf = (path: string): string =>
      posix.normalize(orUndefined(() => planReference(repositoryRoot(cwd), cwd, path)) ?? path);
    const drafts = resultsByPlan(result).map((part): Draft => {
      const path = pathOf(part.report?.plan.path ?? input.plan);
      return {
        label: redactor.maskJson({ environment, path, job, at: clock.now(), ...ledgerFacts(part.report) }),
        render: (longest) => resultMarkdown(part, input, context, longest),
      };
    });
    thread = await openThread(context, pullRequest);
    const { url } = await keepComment(thread, drafts, clock);
    return { url, ...definedFields({ warning: await thread.checkToken?.() }) };
  } catch (error) {
    const problem = problemOf(error);
    const { code, message } = problem;
    const isRefused = hasCode(error, 'PROVIDER_AUTH', 'PROVIDER_NOT_FOUND');
    const next = thread ? (isRefused ? thread.accessHint : undefined) : hintOf(problem);
    const text = `The pull request’s comment was not updated. ${code}: ${message}`;
    return { warning: { code: 'COMMENT_FAILED', message: text, ...definedFields({ hint: next }) } };
  }
}

/** The pull request's comments on the host that runs this job. @throws LockkeeperError USAGE, PROVIDER_AUTH */
export async function openThread(
  context: Pick<Context, 'environment' | 'redactor'>,
  pullRequest: number,
): Promise<CommentThread> {
  const { environment } = context;
  if (environment['GITHUB_ACTIONS'] === 'true')
    return (await import('./github-thread.ts')).githubThread(context, pullRequest);
  if (environment['GITLAB_CI'] === 'true')
    return (await import('./gitlab-thread.ts')).gitlabThread(context, pullRequest);
  throw usageError(
    'This is not a job of GitHub Actions or GitLab CI/CD.',
    'On other hosts, post the output of `--format markdown` yourself.',
  );
}

/** Before their first apply, several plan files can all be planned as `main`. */
function ledgerFacts(report: RunReport | undefined): Pick<Draft['label'], 'name' | 'wroteAt'> {
  if (!report || isReadOnly(report.kind)) return {};
  const hasWorked = report.lines.length > 0 && ['complete', 'partial', 'failed'].includes(report.status);
  return { name: report.plan.name, ...(hasWorked && { wroteAt: Date.parse(report.finishedAt) }) };
}

/** A section that can still be rendered at any length. */
interface Draft {
  readonly label: Label;
  readonly render: (longest: number) => string;
}

const maxWrites = 4;

/** Long enough for a job that read the comment before our write to have made its own. */
const settleMs = 1_500;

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
): Promise<HostComment> {
  let failure: unknown = codedError('CODE_HOST', 'Other jobs kept overwriting it.');
  for (let writes = 0; ; writes += 1) {
    const ours = (await thread.listOwn()).filter(({ body }) => isOurComment(body));
    const [first, ...duplicates] = ours.sort((left, right) => left.id - right.id);
    const shown = latestSections(ours.flatMap(({ body }) => sectionsOf(body)));
    const news = drafts.filter(({ label }) => isNews(shown, label));
    if (first && duplicates.length === 0 && news.length === 0) return first;
    if (writes === maxWrites) throw failure;
    const body = bodyWith(shown, news, thread.maxLength);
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
