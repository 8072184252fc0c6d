import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import manifest from '../../../package.json' with { type: 'json' };
import { anyReader } from '../../../shared/advice/reader.ts';
import { spellProblem } from '../../../shared/advice/sentences.ts';
import { codes } from '../../../shared/errors/codes.ts';
import { type LockkeeperError, type Problem, problemOf, usageError } from '../../../shared/errors/error.ts';
import { pluginsVariable } from '../../../shared/input/plugins-variable.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { appendToFile, createFile, writeError } from '../../../shared/platform/write-file.ts';
import type { Clock } from '../../../shared/ports/clock.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { Interrupted, interruptedExit } from '../../queries/interrupted.ts';
import { readerOf } from '../../queries/reader.ts';
import type { CommandResult } from '../../queries/result.ts';
import { isDependabotEvent, isForkEvent } from '../checkout/git/ci-variables.ts';
import { stateUrlOf, unwrapStateVariables } from '../checkout/state-variables.ts';
import type { CommentOutcome } from '../ci/comment-result.ts';
import { withSharing } from '../ci/host-form.ts';
import { execute } from '../execute.ts';
import type { Context } from '../model/context.ts';
import { type Console, createConsole, type OutputStream } from '../output/console.ts';
import { printDiagnostics } from '../output/print-result.ts';
import { failureResult } from '../output/problem-text.ts';
import { redirectConsole } from '../output/redirect-console.ts';
import { needsOutput } from '../output/standard-streams.ts';
import { onInterrupt } from '../signals.ts';
import { readStep, type Step } from './inputs.ts';
import { buildStepReport, type StepOutcome, type StepReport } from './step-report.ts';
import { formatAnnotation, setOutputs, withCommandsStopped } from './workflow-commands.ts';

/** What the step takes from its process. */
export interface Runner extends Pick<Context, 'cwd' | 'environment' | 'signal'> {
  readonly clock: Pick<Clock, 'now' | 'sleep'>;
}

const thisProcess = (): Runner => ({
  cwd: process.cwd(),
  environment: process.env,
  signal: onInterrupt({ note: () => undefined }),
  clock: systemClock,
});

/** Runs the action's step, reports it to the runner and returns the exit code. */
export async function main(stdout: OutputStream, { clock, ...runner }: Runner = thisProcess()): Promise<number> {
  const redactor = createRedactor();
  unwrapStateVariables(runner.environment);
  redactor.registerEnvironment(runner.environment);
  const console = createConsole({ stdout, stderr: stdout, redactor, colour: false });
  const context: Context = {
    ...runner,
    reporter: console,
    reader: anyReader,
    redactor,
    log: () => undefined,
    version: manifest.version,
  };
  // What a plugin prints must be masked too.
  if (runner.environment[pluginsVariable]) redirectConsole(context);
  const outcome = await withCommandsStopped(stdout, async () => {
    const finished = await checkDriftRead(await runStep(context, console));
    console.result(finished.result.text(console.screen));
    printDiagnostics(console, finished.result);
    console.end();
    return { ...finished, comment: await commentOn(finished, context, clock) };
  });
  const report = buildStepReport(outcome, redactor, runner.environment);
  const hasOutputs = publish(report, stdout, runner.environment);
  return report.exit === 0 && !hasOutputs && outcome.step && needsOutput(outcome.step.invocation)
    ? codes.WRITE_FAILED.exit
    : report.exit;
}

async function runStep(workspace: Context, console: Console): Promise<StepOutcome> {
  let step: Step | undefined;
  try {
    step = readStep(workspace);
    const context = { ...workspace, cwd: step.root };
    step = { ...step, invocation: await withSharing(step.invocation, context) };
    const { command, installation } = step.inputs;
    const skipped = skipReason(step, context.environment);
    if (command === 'validate' || skipped) {
      // Generated workflows pass the job's own commit, which deserves no warning.
      const { sha, ...others } = step.invocation;
      const flags = skipped || sha === context.environment['GITHUB_SHA'] ? others : step.invocation;
      return { step, skipped, result: await execute('validate', flags, context) };
    }
    if (installation !== undefined) {
      const print = ({ text }: CommandResult): void => console.result(text(console.screen));
      const { runInInstallation } = await import('./run-in-installation.ts');
      return { step, result: await runInInstallation(step, installation, context, print) };
    }
    if (command !== 'merge-preview' && stateUrlOf({}, context.environment) === undefined) throw noStateError(command);
    return { step, result: await (await import('./run-on-runner.ts')).runOnRunner(step, context) };
  } catch (error) {
    const reader = step ? readerOf(step.invocation) : anyReader;
    if (!(error instanceof Interrupted)) return { step, result: failureResult(spellProblem(problemOf(error), reader)) };
    return { step, result: failureResult(spellProblem(cancellationProblem(error, step), reader), interruptedExit) };
  }
}

async function checkDriftRead(outcome: StepOutcome): Promise<StepOutcome> {
  const { step, result } = outcome;
  if (step?.inputs.command !== 'drift') return outcome;
  const { failIfUnread } = await import('../drift/all-plans.ts');
  return { ...outcome, result: failIfUnread(result) };
}

/** GitHub gives a fork's job no secrets or OIDC token, and gives Dependabot's jobs only Dependabot's own secrets. */
function skipReason(
  { inputs: { command, installation } }: Step,
  environment: Context['environment'],
): StepOutcome['skipped'] {
  // These fail instead, or need no secret.
  if (['validate', 'approve', 'rollback', 'merge-preview'].includes(command)) return undefined;
  if (isForkEvent(environment)) return 'fork';
  const hasState = installation !== undefined || stateUrlOf({}, environment) !== undefined;
  return !hasState && isDependabotEvent(environment) ? 'dependabot' : undefined;
}

const noStateError = (command: string): LockkeeperError =>
  usageError(
    `${command} needs an installation or LOCKKEEPER_STATE, because local state would be lost with the runner.`,
    'Set the input `installation`, or pass the secret LOCKKEEPER_STATE (or LOCKKEEPER_STATE_URL and LOCKKEEPER_STATE_KEY) in `env`. A secret that this job cannot read is empty.',
  );

/** An installation keeps its own comment, and a cancelled job has no time for one. */
async function commentOn(
  { step, result, skipped }: StepOutcome,
  context: Context,
  clock: Runner['clock'],
): Promise<CommentOutcome> {
  if (!step?.inputs.comment || step.inputs.installation !== undefined || skipped || context.signal.aborted) return {};
  // A fork's token cannot write.
  if (step.inputs.command === 'merge-preview' && isForkEvent(context.environment)) return {};
  const reportsFailures = ['plan', 'apply', 'destroy', 'merge-preview'].includes(step.inputs.command);
  if (!reportsFailures && !result.report && !result.removals) return {};
  const { commentResult } = await import('../ci/comment-result.ts');
  return commentResult(result, step.invocation, { ...context, cwd: step.root }, clock);
}

const cancellationProblem = ({ run }: Interrupted, step: Step | undefined): Problem => ({
  code: 'INTERRUPTED',
  message:
    step?.inputs.installation === undefined
      ? 'The job was cancelled. The next job for this scope and environment finishes a run that has started.'
      : 'The job was cancelled. A run that has started continues in the installation.',
  next: [run === undefined ? { verb: 'list-runs', to: 'find it' } : { verb: 'cancel', run, to: 'stop it' }],
});

/** Tries every file, and warns about those that cannot be written. Returns whether later steps get the outputs and the result file. */
function publish(
  { annotations, outputs, summary, json }: StepReport,
  stdout: OutputStream,
  environment: Context['environment'],
): boolean {
  const { GITHUB_OUTPUT, GITHUB_STEP_SUMMARY, RUNNER_TEMP = tmpdir() } = environment;
  stdout.write(annotations.map(formatAnnotation).join(''));
  function attempt(name: string, write: () => void): boolean {
    try {
      write();
      return true;
    } catch (error) {
      stdout.write(
        formatAnnotation({ level: 'warning', title: 'WRITE_FAILED', message: writeError(name, error).message }),
      );
      return false;
    }
  }
  let resultFile = '';
  const hasResult = attempt('The result file', () => {
    const file = join(mkdtempSync(join(RUNNER_TEMP, 'lockkeeper-')), 'result.json');
    createFile(file, json);
    resultFile = file;
  });
  const hasOutputs = attempt('GITHUB_OUTPUT', () =>
    setOutputs(GITHUB_OUTPUT, { ...outputs, 'result-file': resultFile }),
  );
  if (GITHUB_STEP_SUMMARY) attempt('GITHUB_STEP_SUMMARY', () => appendToFile(GITHUB_STEP_SUMMARY, summary));
  return hasResult && hasOutputs;
}
