import { advised, type Step } from '../../../errors/advice.ts';
import type { Code } from '../../../errors/codes.ts';
import type { Problem } from '../../../errors/error.ts';
import type { RunnerReport } from '../../../iac/jobs/runner-limits.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { roleTimeLimitMs } from '../../../model/iac/role-time-limit.ts';
import type { LostReason } from '../../../model/iac/tool-record.ts';
import type { Diagnostic, ToolFailure, ToolFailureCause } from '../../../model/iac/tool-work.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import { unsavedStateStep } from '../../../store/tool-jobs/unsaved-state.ts';
import { capitalize, foreignText } from '../../../text/quoted.ts';
import { lockText } from './lock-wait.ts';

const codes: Readonly<Record<ToolFailureCause, Code>> = {
  'state-moved': 'PLAN_STALE',
  'not-approved': 'PLAN_STALE',
  'state-unexpected': 'TOOL_FAILED',
  'deletes-existing': 'STATE_CHANGED',
  excluded: 'TOOL_FAILED',
  'drift-kept': 'DRIFT_CHANGED',
  'plan-altered': 'PLAN_CORRUPT',
  busy: 'TOOL_LOCKED',
  'tool-missing': 'TOOL_UNUSABLE',
  'tool-too-old': 'TOOL_UNUSABLE',
  'wrong-version': 'TOOL_UNUSABLE',
  'source-unusable': 'SOURCE_UNUSABLE',
  'no-backend': 'STATE_NOT_KEPT',
  'output-missing': 'PARAM_INVALID',
  'target-missing': 'TARGET_NOT_FOUND',
  'bad-credentials': 'PROVIDER_AUTH',
  unreachable: 'TOOL_FAILED',
  'policy-denied': 'POLICY_DENIED',
  'owned-by-other': 'OWNED_BY_OTHER_SCOPE',
  'adopt-required': 'ADOPT_REQUIRED',
  'nothing-to-adopt': 'NOTHING_TO_ADOPT',
  'drift-changed': 'DRIFT_CHANGED',
  'not-ready': 'WAIT_TIMEOUT',
  'init-failed': 'TOOL_FAILED',
  'plan-failed': 'TOOL_FAILED',
  'apply-failed': 'TOOL_FAILED',
  'not-understood': 'TOOL_FAILED',
  'output-too-large': 'LINE_TOO_LARGE',
  'timed-out': 'WAIT_TIMEOUT',
  stopped: 'TOOL_FAILED',
};

/** Describes a stack failure with each error's kind and position, and what to do next. Never quotes the tool's free text. */
export function failureProblem(
  failure: ToolFailure & { readonly toolOutput?: string },
  runner: RunnerReport,
  { run, spec }: Pick<RunLine, 'run' | 'spec'>,
): Problem {
  const { cause, message, diagnostics, lock, unsavedState, toolOutput } = failure;
  const code = codes[cause];
  const summary =
    cause === 'busy'
      ? `${capitalize(lockText(lock))}.`
      : cause === 'timed-out'
        ? `${message} ${limitAdvice(runner)}`
        : message;
  const unsaved =
    unsavedState === undefined
      ? []
      : ['The state could not be saved to the backend; Lockkeeper kept an encrypted copy.'];
  const advice = advised(
    cause === 'output-too-large' && 'Split the stack, or release the change in smaller steps.',
    diagnostics.some(({ kind, severity }) => kind === 'already-exists' && severity === 'error') && importAdvice,
    unsavedState !== undefined && unsavedStateStep(run, spec.id),
    cause === 'owned-by-other' && { verb: 'apply', first: 'give the object one owner' },
    Boolean(toolOutput) && (code === 'TOOL_FAILED' || code === 'WAIT_TIMEOUT') && toolOutputStep(run, spec.id),
  );
  return {
    code,
    message: [summary, ...unsaved, ...diagnosticSentences(diagnostics)].join(' '),
    ...advice,
    details: { cause },
  };
}

const importAdvice =
  'If the existing resource belongs to this stack, as after an interrupted apply, add an `import` block for it. Otherwise choose another name.';

function limitAdvice({ cappedAtMs, roleLimited }: RunnerReport): string {
  if (cappedAtMs !== undefined)
    return `CodeBuild limits builds to ${cappedAtMs / 60_000} minutes in this account. Ask AWS Support to lift the limit, or split the stack.`;
  if (roleLimited)
    return `Under a role the limit is ${roleTimeLimitMs / 60_000} minutes, because its credentials expire after an hour. Run again, or split the stack.`;
  return 'Raise `stacks.time_limit` in the policy, or split the stack.';
}

/** Describes a tool job that ended without a result. */
export function lostProblem({ lost, ...runner }: { readonly lost: LostReason } & RunnerReport): Problem {
  const details = { cause: lost };
  const summary = runner.summary === undefined ? '' : ` ${runner.summary}`;
  if (lost === 'not-begun')
    return {
      code: 'TOOL_FAILED',
      message: `The tool could not be started, so nothing was changed.${summary}`,
      ...definedFields({ next: runner.next }),
      details,
    };
  if (lost === 'timed-out')
    return {
      code: 'WAIT_TIMEOUT',
      message: `The tool timed out and was killed.${summary} ${limitAdvice(runner)} ${unknownOutcome}`,
      details,
    };
  return {
    code: 'TOOL_FAILED',
    message: `${lost === 'stopped' ? 'The tool was stopped' : 'The tool exited without a result'}.${summary} ${unknownOutcome}`,
    details,
  };
}

const unknownOutcome =
  'It may have made some changes. The next run knows only those that the tool saved in its state, so import any others.';

export const causesBeforeWrite: ReadonlySet<unknown> = new Set<ToolFailureCause>([
  'busy',
  'tool-missing',
  'tool-too-old',
  'wrong-version',
  'source-unusable',
  'no-backend',
  'output-missing',
  'target-missing',
  'init-failed',
  'plan-failed',
  'plan-altered',
  'state-moved',
  'not-approved',
  'state-unexpected',
  'deletes-existing',
  'excluded',
  'drift-kept',
  'bad-credentials',
  'unreachable',
  'policy-denied',
  'owned-by-other',
  'adopt-required',
  'nothing-to-adopt',
  'drift-changed',
]);

/** Whether a failed job definitely wrote nothing. @param plansFirst the job was a combined plan and apply. */
export function wroteNothing({ cause, done, planned, unwritten }: ToolFailure, plansFirst: boolean): boolean {
  if ((done ?? []).length > 0) return false;
  return (
    unwritten === true ||
    causesBeforeWrite.has(cause) ||
    (plansFirst && causesInPlanOrApply.has(cause) && done === undefined && planned === undefined)
  );
}

/** Causes that can occur in either phase. A combined job includes its plan in the failure once the apply has started. */
const causesInPlanOrApply: ReadonlySet<ToolFailureCause> = new Set<ToolFailureCause>([
  'not-understood',
  'output-too-large',
  'timed-out',
  'stopped',
]);

/** Lists what an interrupted apply did and did not complete, according to the state. */
export function partialApplyNotes({
  done,
  notDone,
}: Pick<ToolFailure, 'done' | 'notDone'>): Readonly<Record<string, string>> {
  return {
    ...(done && done.length > 0 ? { done: listAddresses(done) } : {}),
    ...(notDone && notDone.length > 0 ? { 'not done': listAddresses(notDone) } : {}),
  };
}

/** Maximum addresses per note, and characters per address. */
export const mostAddresses = 50;
const mostOfOne = 300;

export function listAddresses(addresses: readonly string[]): string {
  const named = addresses
    .slice(0, mostAddresses)
    .map((address) => (address.length > mostOfOne ? `${address.slice(0, mostOfOne)}…` : address))
    .map(foreignText)
    .join(', ');
  return addresses.length > mostAddresses ? `${named} and ${addresses.length - mostAddresses} more` : named;
}

const names: Readonly<Record<string, string>> = {
  failed: 'Error',
  'already-exists': 'Resource already exists',
  'expected-change-not-seen': 'Planned change not made',
  'missing-configuration': 'Missing configuration value',
  'no-passphrase': 'Missing passphrase',
  'no-plugin': 'Missing plugin',
  'no-project': 'Project not found',
  'no-stack': 'Stack not found',
  state: 'The backend could not read or write the state',
  'prevented-by-configuration': 'Blocked by prevent_destroy',
  'provider-missing': 'Provider not available',
  'runtime-missing': 'Language runtime or package manager not found',
  'violates-plan': 'Change outside the saved plan',
  condition: 'Condition failed',
  protected: 'Protected resource',
};

const mostNamed = 5;

/** One sentence per distinct error, as `Configuration error (Unsupported argument) at net/main.tf:3 in aws_vpc.main.` */
export function diagnosticSentences(diagnostics: readonly Diagnostic[]): string[] {
  const errors = diagnostics.filter(
    ({ severity, kind, address, file }) =>
      severity === 'error' && kind !== 'locked' && (kind !== 'failed' || address !== undefined || file !== undefined),
  );
  const all = [...new Set(errors.map(sentenceOf).map(foreignText))];
  return all.length > mostNamed ? [...all.slice(0, mostNamed), `And ${all.length - mostNamed} more.`] : all;
}

function sentenceOf({ kind, title, file, line, address, path }: Diagnostic): string {
  if (kind === 'not-recorded') return `The change to ${address} is not recorded.`;
  const spelled = `${kind.charAt(0).toUpperCase()}${kind.slice(1).replaceAll('-', ' ')}${kind.includes('-') ? '' : ' error'}`;
  const parts = [
    Object.hasOwn(names, kind) ? names[kind] : spelled,
    title && `(${title})`,
    file && `at ${file}${line ? `:${line}` : ''}`,
    address && `in ${address}`,
    path && `(property ${path})`,
  ];
  return `${parts.filter(Boolean).join(' ')}.`;
}

export const toolOutputStep = (run: string, line: string): Step => ({
  verb: 'output',
  run,
  line,
  to: 'read the tool’s output',
});
