import { codes } from '../../errors/codes.ts';
import { detailsOf, lineOfProblem, listedProblems } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import {
  type CommandContext,
  completeCommand,
  completeCommands,
  suggestsCommand,
} from '../../model/run/complete-commands.ts';
import type { LineReport, RunReport } from '../../model/run/report.ts';
import { scopeOwner } from '../../plan/scope.ts';

/** The plan, environment, scope and run of a report. Older reports do not name the default branch. */
export function contextOfReport(report: RunReport & { readonly branch?: string }): CommandContext {
  const { environment, pullRequest, plan, run, approvalRequest } = report;
  const owner = scopeOwner(report.scope);
  const branch = typeof owner === 'object' && 'branch' in owner ? owner.branch : report.branch;
  return {
    environment,
    pullRequest,
    plan: plan.path,
    run,
    digest: approvalRequest?.digest,
    ...(branch !== undefined && { branch }),
  };
}

/** Completes the commands in a problem and in those that it lists. A default hint is filled in if it suggests a command. */
export function completeProblem(problem: Problem, context: CommandContext, isDashboardRun = false): Problem {
  const [line, problems] = [lineOfProblem(problem), listedProblems(problem)];
  const { ways } = detailsOf(problem, 'DRIFT_CHANGED');
  const complete = (text: string): string =>
    completeCommands(isDashboardRun ? withoutRetry(text) : text, line === undefined ? context : { ...context, line });
  // A newer installation may report a code that this version does not know.
  const hint = problem.hint ?? codes[problem.code]?.hint;
  return {
    ...problem,
    message: complete(problem.message),
    ...(hint !== undefined && suggestsCommand(hint) && { hint: complete(hint) }),
    ...(ways && {
      details: {
        ...problem.details,
        ways: Object.fromEntries(
          Object.entries(ways).map(([name, command]) => [name, completeCommand(command, context)]),
        ),
      },
    }),
    ...(problems && {
      details: {
        ...problem.details,
        problems: problems.map((one) => completeProblem(one, context, isDashboardRun)),
      },
    }),
  };
}

/** A run that a dashboard checkbox started cannot be retried. */
const withoutRetry = (text: string): string =>
  text.replace(
    /\b([Rr])un `lockkeeper (?:run )?retry\b[^`]*`/g,
    (_, first: string) => `${first === 'R' ? 'Select' : 'select'} the dashboard checkbox again`,
  );

/** Completes the commands in every message of a report. */
export function completeReport<Report extends RunReport>(report: Report, context: CommandContext): Report {
  const { problem, warnings, drift, lines, kept, notUndone } = report;
  const failed = lines.find((line) => line.problem !== undefined && line.problem.code === problem?.code);
  return {
    ...report,
    ...(problem && {
      problem: completeProblem(problem, { ...context, line: failed?.id }, report.dashboardRequest !== undefined),
    }),
    warnings: warnings.map((warning) => completeProblem(warning, context, report.dashboardRequest !== undefined)),
    drift: drift.map((item) => ({ ...item, message: completeCommands(item.message, { ...context, line: item.line }) })),
    lines: lines.map((line) => completeLine(line, { ...context, line: line.id }, report)),
    kept: kept.map((text) => completeCommands(text, context)),
    notUndone: notUndone.map((text) => completeCommands(text, context)),
  };
}

function completeLine(line: LineReport, context: CommandContext, report: RunReport): LineReport {
  const { problem, notes, manual } = line;
  return {
    ...line,
    ...(problem && { problem: completeProblem(problem, context, report.dashboardRequest !== undefined) }),
    ...(notes && {
      notes: Object.fromEntries(Object.entries(notes).map(([name, text]) => [name, completeCommands(text, context)])),
    }),
    ...(manual?.confirm !== undefined && { manual: { ...manual, confirm: completeCommand(manual.confirm, context) } }),
  };
}
