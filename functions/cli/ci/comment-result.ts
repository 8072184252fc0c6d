import { posix } from 'node:path';
import { hintOf } from '../../../shared/advice/sentences.ts';
import { hasCode, orUndefined, type Problem, problemOf, usageError } from '../../../shared/errors/error.ts';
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
import type { CommentThread } from './comment-thread.ts';
import { type Draft, keepComment } from './keep-comment.ts';
import { mergeSubjects } from './merge-sections.ts';
import { type MergeDocument, mergeText } from './merge-text.ts';
import { readPullRequest } from './pull-requests.ts';

type JobContext = Pick<Context, 'environment' | 'redactor' | 'cwd'>;

/** Both are absent if there is no pull request. */
export interface CommentOutcome {
  readonly url?: string | undefined;
  readonly warning?: Problem;
}

/** Reports a result in the pull request's comment. Never throws, so that a failure here cannot hide the result. */
export async function commentResult(
  { removals, ...result }: CommandResult,
  input: Invocation,
  context: JobContext,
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
  const { environment: variables, cwd } = context;
  const isMerge = input.command === 'merge-preview';
  let thread: CommentThread | undefined;
  try {
    // A merge preview's report is in the default branch's scope.
    const place = (isMerge ? undefined : result.report) ?? (await resolveScope(input, variables, cwd));
    const { pullRequest, environment } = place;
    if (pullRequest === undefined) return {};
    const stamp = { environment, job: Number(variables['GITHUB_RUN_ID'] ?? variables['CI_PIPELINE_ID']) || 0 };
    const drafts = (isMerge ? mergeDrafts : runDrafts)(result, input, context, { ...stamp, at: clock.now() });
    const subjects = await mergeSubjects(context);
    const hasMergeJobs = isMerge || subjects.some(({ hasJob }) => hasJob);
    const isRemoval = input.command === 'destroy' || result.report?.kind === 'destroy';
    thread = await openThread(context, pullRequest);
    const kept = await keepComment(thread, drafts, clock, {
      subjects: isRemoval ? [] : subjects,
      commit: ('commit' in place ? place.commit : place.sha) ?? '',
      readPull: hasMergeJobs ? () => readPullRequest(context, pullRequest) : undefined,
    });
    return { url: kept?.url, ...definedFields({ warning: await thread.checkToken?.() }) };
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

type Stamp = Pick<Draft['label'], 'environment' | 'job' | 'at'>;

const pathOf = (cwd: string, path: string): string =>
  posix.normalize(orUndefined(() => planReference(repositoryRoot(cwd), cwd, path)) ?? path);

function runDrafts(result: CommandResult, input: Invocation, context: JobContext, stamp: Stamp): Draft[] {
  return resultsByPlan(result).map((part) => {
    const path = pathOf(context.cwd, part.report?.plan.path ?? input.plan);
    return {
      label: context.redactor.maskJson({ ...stamp, path, ...ledgerFacts(part.report) }),
      render: (longest) => resultMarkdown(part, input, context, longest),
    };
  });
}

/** A closed pull request keeps the plan that was reviewed. */
function mergeDrafts(result: CommandResult, input: Invocation, context: JobContext, stamp: Stamp): Draft[] {
  const { reason }: MergeDocument = result.document;
  if (reason === 'closed') return [];
  const { plan, commit, glyph, title } = mergeText(result, input, context, 0);
  const label = { ...stamp, path: pathOf(context.cwd, input.plan), merge: { plan, commit, glyph, title } };
  return [{ label, render: (longest) => mergeText(result, input, context, longest).text }];
}

/** Before their first apply, several plan files can all be planned as `main`. */
function ledgerFacts(report: RunReport | undefined): Pick<Draft['label'], 'name' | 'wroteAt'> {
  if (!report || isReadOnly(report.kind)) return {};
  const hasWorked = report.lines.length > 0 && ['complete', 'partial', 'failed'].includes(report.status);
  return { name: report.plan.name, ...(hasWorked && { wroteAt: Date.parse(report.finishedAt) }) };
}
