import { commandOf } from '../../../shared/advice/command.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { spellReport } from '../../../shared/advice/report.ts';
import { say, spellProblem } from '../../../shared/advice/sentences.ts';
import { codes } from '../../../shared/errors/codes.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import { isKeylessReason } from '../../../shared/model/run/keyless.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { privateHostDeferral } from '../../../shared/policy/authorize/private-hosts.ts';
import { renderTerminal } from '../../../shared/render/terminal/terminal.ts';
import { problemText } from '../../../shared/render/terminal/terminal-problem.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { waitsForManualStep } from '../../../shared/render/text/run/outcome.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import { type HintFlags, readerOf } from '../../queries/reader.ts';
import type { CommandResult, Screen } from '../../queries/result.ts';
import type { PlanFacts } from '../runs/outcome.ts';
import { exitOfReport, problemOfReport } from './exit-code.ts';

/** Converts a run's report to a command result. */
export function runResult(report: RunReport, flags: HintFlags, facts?: PlanFacts): CommandResult {
  // mutation-point: result.exit-code
  const exit = exitOfReport(report);
  const reader = readerOf(flags, report);
  const shown = spellReport(report, reader);
  const pending = report.status === 'awaiting' ? report.approvalRequest : undefined;
  const commands = pending && decisionCommands(pending.digest, flags);
  return {
    exit,
    report,
    ...(exit === 0 ? {} : { problem: spellProblem(problemOfReport(shown, flags), reader) }),
    document: {
      ...documentOf(shown, facts),
      ...(pending ? { run: report.run, digest: pending.digest, expiresAt: pending.expiresAt, commands } : {}),
    },
    text: (screen) =>
      renderTerminal(report, {
        ...screen,
        listsUnmanaged: flags.unmanaged,
        reader,
      }) +
      (report.status === 'partial' && !waitsForManualStep(report) ? resumeHint(report, flags) : '') +
      noLinesHint(report, screen) +
      (report.kind === 'plan' && facts ? factsText(report, facts, screen) : ''),
  };
}

/** Marks a result as failed because `--wait` timed out. */
export const withTimeout = (result: CommandResult, problem: Problem): CommandResult => ({
  ...result,
  exit: codes[problem.code].exit,
  problem,
  text: (screen) => `${result.text(screen)}${screen.paint('bad', '!')} ${problemText(problem, anyReader)}\n`,
});

function documentOf(report: RunReport, facts: PlanFacts | undefined): CommandResult['document'] {
  const { environment, scope, run, previews, selection, lines, drift, warnings, ruling, draftRuling } = report;
  const todo = lines.flatMap(({ id, manual }) => (manual ? [{ line: id, ...manual }] : []));
  const subject =
    report.kind === 'plan'
      ? {
          environment,
          scope,
          run,
          ...(selection && { selection }),
          ...(report.rollback && { dryRun: true, rollback: report.rollback }),
          ...facts,
          lines,
          ...definedFields({ incomplete: report.incomplete, earlierMerges: report.earlierMerges, ruling, draftRuling }),
        }
      : { receipt: report };
  return {
    ...definedFields({ previews, overwrites: report.overwrites }),
    ...subject,
    drift,
    warnings,
    ...(todo.length > 0 && { manual: todo }),
  };
}

/** Local runs receive no webhooks, so the user must resume them. Repeating `--replace` would replace again. */
const resumeHint = (report: RunReport, flags: HintFlags): string =>
  report.selection?.replace
    ? `${say(readerOf(flags, report), { verb: 'retry', when: 'Once the event has happened' })}\n`
    : 'Run the same command again once the event has happened, or use apply with --wait.\n';

/** Explains why a release changed nothing and requested no approval. */
function noLinesHint({ kind, status, lines, plan, environment }: RunReport, { columns }: Screen): string {
  if ((kind !== 'plan' && kind !== 'apply') || status !== 'complete' || lines.length > 0) return '';
  const where = `\`environments: [${plain(environment)}]\``;
  return wrapLines(`To release something here, add a line with ${where} to ${plain(plan.path)}.\n`, columns);
}

const isDespitePolicy = (reason = ''): boolean => reason === privateHostDeferral || isKeylessReason(reason);

/** A merge preview leaves out the lines for which the policy gives it no access. */
const deferredHint = ({ lines }: RunReport): string =>
  lines.some(({ waitingFor, notes }) => waitingFor === 'the merge' && !isDespitePolicy(notes?.['planned after merge']))
    ? 'To plan more before the merge, set `plan_on_pull_request`, `read_credentials` or `read_secrets` in lockkeeper.yaml on the default branch.\n'
    : '';

/** Warns if applying this plan would require approval or meet a held lease. */
function factsText(
  report: RunReport,
  { requiresApproval, protects, fromBranch, lock }: PlanFacts,
  { paint, columns }: Screen,
): string {
  const where = protects.map((environment) => plain(environment)).join(', ');
  const pending =
    requiresApproval &&
    report.ruling?.verdict !== 'allow' &&
    report.status !== 'failed' &&
    !report.warnings.some(({ code }) => code === 'PROMOTION_PENDING') &&
    report.lines.some(({ status }) => status !== 'unchanged');
  const when = fromBranch === undefined ? '' : ' after the merge';
  const approval = pending
    ? `${paint('open', '?')} Changes to ${where} require approval${when}. Apply will plan again and request approval of that plan.\n`
    : '';
  const held = lock
    ? `${paint('open', '?')} Run ${lock.holder} holds the lease of this scope (acquired ${lock.acquiredAt}, expires ${lock.expiresAt}).\n`
    : '';
  return wrapLines(approval + held + deferredHint(report), columns);
}

export const decisionCommands = (digest: string, flags: HintFlags): Readonly<Record<'approve' | 'reject', string>> => ({
  approve: commandOf({ verb: 'approve', digest }, readerOf(flags)),
  reject: commandOf({ verb: 'reject', digest }, readerOf(flags)),
});
