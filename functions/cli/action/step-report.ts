import { anyReader } from '../../../shared/advice/reader.ts';
import { hintOf } from '../../../shared/advice/sentences.ts';
import { everyProblem } from '../../../shared/errors/details.ts';
import { orUndefined, type Position, type Problem } from '../../../shared/errors/error.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Redactor } from '../../../shared/redact/redactor.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { failedLines, isProblemOf } from '../../../shared/render/text/run/outcome.ts';
import { readerOf } from '../../queries/reader.ts';
import type { CommandResult } from '../../queries/result.ts';
import { readPlanFile } from '../checkout/project/plan-file.ts';
import type { CommentOutcome } from '../ci/comment-result.ts';
import { mergeText } from '../ci/merge-text.ts';
import { deniedIn, type EnvironmentSummary } from '../commands/validate.ts';
import type { Context } from '../model/context.ts';
import { maskedJson } from '../output/console.ts';
import { buildEnvelope } from '../output/envelope.ts';
import { type Findings, findingsMarkdown, maxSummaryLength, resultMarkdown } from '../output/markdown.ts';
import type { Step } from './inputs.ts';
import type { Annotation } from './workflow-commands.ts';

export interface StepOutcome {
  /** Undefined if the inputs are invalid. */
  readonly step: Step | undefined;
  readonly result: CommandResult;
  /** Why the job gets no secrets. `result` is then that of `validate`. */
  readonly skipped?: keyof typeof skipNotices | undefined;
  readonly comment?: CommentOutcome;
}

/** Everything that the step passes to the runner, with secrets masked. */
export interface StepReport {
  readonly exit: number;
  readonly annotations: readonly Annotation[];
  readonly outputs: Readonly<Record<string, string>>;
  /** Markdown. */
  readonly summary: string;
  /** What `--json` would print. */
  readonly json: string;
}

const maxRowLength = 2000;

const skipNotices = {
  fork: 'Pull requests from forks are validated, but not planned or applied.',
  dependabot: 'Dependabot’s pull requests are only validated, unless the state’s secrets are Dependabot secrets too.',
} as const;

export function buildStepReport(
  outcome: StepOutcome,
  redactor: Redactor,
  environment: Context['environment'] = {},
): StepReport {
  const { step, result, skipped, comment } = outcome;
  const { command = 'validate' } = step?.inputs ?? {};
  const reader = step ? readerOf(step.invocation, result.report) : anyReader;
  // Masked before rendering, because escaping or shortening a secret would hide it from the redactor.
  const { findings, report, title, commentWarnings } = redactor.maskJson({
    commentWarnings: comment?.warning ? [comment.warning] : [],
    findings: collectFindings(result, step?.root ?? '.'),
    report: result.report,
    title: titleOf(outcome),
  });
  const exit = report?.status === 'awaiting' && step?.inputs['if-approval-required'] === 'continue' ? 0 : result.exit;
  const envelope = buildEnvelope(skipped ? 'validate' : command, result, reader);
  const annotate = (level: Annotation['level'], problem: Problem): Annotation => {
    const rows = [problem.message, redactor.mask(hintOf(problem, reader))];
    return {
      level,
      title: problem.code,
      message: rows.map((row) => plain(row, maxRowLength)).join('\n'),
      at: problem.at,
    };
  };
  return {
    exit,
    annotations: [
      ...findings.errors.map((problem) => annotate(exit === 0 ? 'notice' : 'error', problem)),
      ...[...commentWarnings, ...findings.warnings].map((problem) => annotate('warning', problem)),
      ...(skipped ? [{ level: 'notice', title: 'Lockkeeper', message: skipNotices[skipped] } as const] : []),
    ],
    outputs: outputsOf(outcome, redactor),
    summary: resultSummary(outcome, { redactor, environment }) ?? findingsMarkdown(title, findings, reader),
    json: maskedJson(step ? envelope : { ...envelope, command: null }, redactor, 2),
  };
}

/** Undefined if the step has only findings to show. */
function resultSummary(outcome: StepOutcome, job: Pick<Context, 'redactor' | 'environment'>): string | undefined {
  const { step, result } = outcome;
  if (step?.inputs.command === 'merge-preview')
    return step.inputs.announce ? '' : mergeText(result, step.invocation, job, maxSummaryLength).text;
  if (!step || !(result.report || hasTextSummary(outcome))) return undefined;
  return resultMarkdown(result, step.invocation, job, maxSummaryLength);
}

/** These commands may report no run, so their text is the summary. */
const hasTextSummary = ({ step, skipped }: StepOutcome): boolean =>
  !skipped &&
  step !== undefined &&
  (['drift', 'clean-up', 'dispatch'].includes(step.inputs.command) || step.inputs['if-unplanned']);

function statusWithoutRun(outcome: StepOutcome): string {
  const { exit, document } = outcome.result;
  if (exit !== 0) return 'error';
  if (outcome.skipped || document['skipped'] === true) return 'skipped';
  if (document['needsReview']) return 'needs-review';
  return hasTextSummary(outcome) ? 'complete' : 'valid';
}

function titleOf({ step, result, skipped }: StepOutcome): string {
  if (!step) return 'the step’s inputs are invalid.';
  const { plan, command } = step.invocation;
  if (result.exit !== 0) return `${skipped ? 'validate' : command} failed for \`${plan}\`.`;
  const { environments = [] } = result.document as { environments?: readonly EnvironmentSummary[] };
  return [`\`${plan}\` is valid.`, ...deniedIn(environments), ...(skipped ? [skipNotices[skipped]] : [])].join(' ');
}

function outputsOf(outcome: StepOutcome, redactor: Redactor): StepReport['outputs'] {
  const { exit, problem, report } = outcome.result;
  const lines = report?.lines ?? [];
  return {
    status: report?.status ?? statusWithoutRun(outcome),
    'exit-code': String(exit),
    'error-code': problem?.code ?? '',
    run: report?.run ?? '',
    digest: report?.approvalRequest?.digest ?? '',
    'has-changes':
      report?.kind === 'plan' && exit === 0 ? String(lines.some(({ status }) => status !== 'unchanged')) : '',
    outputs: maskedJson(Object.fromEntries(lines.map(({ id, outputs }) => [id, outputs])), redactor),
    'comment-url': outcome.comment?.url ?? '',
  };
}

/** Lists each problem of a result once. A failed line's problem gets the line's position in the plan file under `root`. */
function collectFindings({ problem, document, report }: CommandResult, root: string): Findings {
  const { problems = problem ? everyProblem(problem) : [], warnings = [] } = document as Partial<
    Record<'problems' | 'warnings', readonly Problem[]>
  >;
  const failed = report ? failedLines(report) : [];
  if (!report || failed.length === 0) return { errors: problems, warnings };
  const positions = linePositions(root, report.plan);
  const ofLines = failed.flatMap((line) => {
    const at = positions.get(line.id);
    return line.problem
      ? [{ ...(at && { at }), ...line.problem, message: `Line ${line.id}: ${line.problem.message}` }]
      : [];
  });
  const general = problems.filter((each) => !failed.some((line) => isProblemOf(line, each)));
  return { errors: [...general, ...ofLines], warnings };
}

/** Empty unless the checkout has the very file that was run. A merge commit's may differ, or be invalid. */
function linePositions(root: string, { path, hash }: RunReport['plan']): ReadonlyMap<string, Position> {
  const plan = orUndefined(() => readPlanFile(root, path).plan);
  return new Map(plan?.hash === hash ? plan?.lines.map(({ id, at }) => [id, at]) : []);
}
