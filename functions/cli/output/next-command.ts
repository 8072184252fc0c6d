import { posix } from 'node:path';
import { spelled } from '../../../events/command-spelling.ts';
import { codes } from '../../../shared/errors/codes.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { isPlainMap } from '../../../shared/json/json-value.ts';
import type { Freeze } from '../../../shared/model/approval/freeze.ts';
import { defaultPlanPath } from '../../../shared/model/config/plan.ts';
import {
  type CommandContext,
  completeCommand,
  completeCommands,
  contextOfRun,
  stateFlags,
} from '../../../shared/model/run/complete-commands.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { reportCodec } from '../../../shared/model/run/report-codec.ts';
import { isDashboardRun, type Run } from '../../../shared/model/run/run.ts';
import { completeProblem, completeReport, contextOfReport } from '../../../shared/render/text/complete-report.ts';
import { capitalize } from '../../../shared/text/quoted.ts';
import type { Invocation } from '../model/input.ts';
import type { Envelope } from './envelope.ts';

/** The flags that a suggested command must repeat to act on the same state, and the arguments that fill its placeholders. */
export type HintFlags = Pick<Invocation, 'sim' | 'stateDir' | 'installation' | 'local'> &
  Partial<
    Pick<
      Invocation,
      'env' | 'branch' | 'pr' | 'plan' | 'command' | 'run' | 'line' | 'digest' | 'unmanaged' | 'planWords'
    >
  > & {
    /** Set if the state is in PostgreSQL: the command runs in a CI job, where another job approves, or elsewhere. */
    readonly sharing?: 'job' | 'terminal' | undefined;
  };

export interface DecisionCommands {
  readonly approve: string;
  readonly reject: string;
}

/** The shortest digest prefix that commands accept. */
const digits = 12;

export function decisionCommands(digest: string, given: HintFlags): DecisionCommands {
  const rest = `${digest.slice(0, digits)}${stateFlags(given)}`;
  return { approve: `lockkeeper approve ${rest}`, reject: `lockkeeper reject ${rest}` };
}

/** An installation resumes runs by itself. Local runs advance only while a command is running. */
export function afterFreezeText(
  { installation, sharing, command }: HintFlags,
  freeze: Freeze | undefined,
  run: string,
): string {
  const when = freeze?.window ? 'once the window is open' : 'after the freeze';
  const isRepeatable = sharing === 'job' && command !== 'hotfix' && command !== 'withdraw';
  const how = isRepeatable ? 'this job again' : `\`lockkeeper run retry ${run.slice(0, digits)}\``;
  if (sharing) return `Nothing resumes the run by itself. ${capitalize(when)}, run ${how}.`;
  return installation === undefined
    ? `${capitalize(when)}, the next apply in this folder resumes the run.`
    : `The run resumes automatically ${when}.`;
}

/** The report's scope wins over the flags, because the user may be on another branch. A typed `--plan` wins, because it may name a plan that left the policy. */
function contextOf(given: HintFlags, report?: RunReport): CommandContext {
  const { sim, local, stateDir, installation, env, pr, branch, plan, run, line, digest } = given;
  const state = { sim, local, stateDir, installation };
  const typedPlan = { plan: plan && (given.planWords?.get(posix.normalize(plan)) ?? plan) };
  const typed = { ...state, environment: env, pullRequest: pr, branch, ...typedPlan, run, line, digest };
  if (!report) return typed;
  const namesRun = run !== undefined || digest !== undefined || given.command === 'runs';
  const isPlanTyped = plan !== undefined && plan !== defaultPlanPath && !namesRun;
  return {
    ...typed,
    line: undefined,
    ...contextOfReport(report),
    ...(isPlanTyped && typedPlan),
    ...planOfRun(given, report),
  };
}

/** A run's path is from the repository root or from its own project folder, so only its name holds everywhere. */
const planOfRun = ({ planWords }: HintFlags, { plan }: Pick<Run, 'plan'>): CommandContext =>
  planWords && [...planWords.values()].includes(plan.name) ? { plan: plan.path, planName: plan.name } : {};

/** Completes each backquoted `lockkeeper` command in a text, so that it can be pasted. @param report the run that the text is about. */
export function withFlags(text: string, given: HintFlags, report?: RunReport): string {
  const completed = completeCommands(text, contextOf(given, report));
  return given.command ? completed.replace('<command> --help', `${spelled(given.command)} --help`) : completed;
}

/** Names the installation in suggested commands. Otherwise they would act on the default installation. */
export const withInstallation = (text: string, installation: string | undefined): string =>
  completeCommands(text, { installation });

/** Also fills in the code's default hint. */
export function problemWithFlags(problem: Problem, given: HintFlags, report?: RunReport): Problem {
  const { hint = codes[problem.code].hint, ...rest } = completeProblem(
    problem,
    contextOf(given, report),
    report?.dashboardRequest !== undefined,
  );
  return { ...rest, hint: withFlags(hint, given, report) };
}

/** Completes the commands of a problem that a run logged. */
export const problemOfRunWithFlags = (problem: Problem, given: HintFlags, run: Run): Problem =>
  completeProblem(
    problem,
    { ...contextOf(given), ...contextOfRun(run), ...planOfRun(given, run) },
    isDashboardRun(run),
  );

/** Completes every command in a report. */
export const reportWithFlags = (report: RunReport, given: HintFlags): RunReport =>
  completeReport(report, contextOf(given, report));

/** The fields that lead to suggested commands. Others, such as `outputs`, hold the user's data. */
const suggestionFields =
  'error problems receipt lines problem manual drift warnings kept notUndone message hint confirm'.split(' ');

/** A receipt is a record. `lockkeeper status` has the JSON of where its commit is now. */
const withoutOutlook = ({ outlook: _outlook, ...receipt }: Readonly<Record<string, unknown>>) => receipt;

/** Applies `withFlags` to JSON output. Without `--sim` or `--installation`, a suggested command would act on other state. */
export function envelopeWithFlags(envelope: Envelope, given: HintFlags): Envelope {
  function visit(value: unknown, field?: string): unknown {
    if (typeof value === 'string')
      return field === 'confirm' ? completeCommand(value, contextOf(given)) : withFlags(value, given);
    if (Array.isArray(value)) return value.map((item) => visit(item));
    if (!isPlainMap(value)) return value;
    // `receipt` and `show` print the report of any run.
    const fields =
      field === 'receipt' && Array.isArray(value['warnings'])
        ? reportCodec.encode(reportWithFlags(reportCodec.decode(withoutOutlook(value)), given))
        : value;
    const found = Object.entries(fields).filter(([name]) => suggestionFields.includes(name));
    return { ...fields, ...Object.fromEntries(found.map(([name, inner]) => [name, visit(inner, name)])) };
  }
  return visit(envelope) as Envelope;
}
