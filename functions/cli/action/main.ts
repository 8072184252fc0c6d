import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import manifest from '../../../package.json' with { type: 'json' };
import { codes } from '../../../shared/errors/codes.ts';
import { type Problem, problemOf } from '../../../shared/errors/error.ts';
import { appendToFile, createFile, writeError } from '../../../shared/platform/write-file.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { isForkEvent } from '../checkout/ci-variables.ts';
import { execute } from '../execute.ts';
import type { Context } from '../model/context.ts';
import { Interrupted, interruptedExit } from '../model/interrupted.ts';
import type { CommandResult } from '../model/result.ts';
import { type Console, createConsole, type OutputStream } from '../output/console.ts';
import { errorText } from '../output/problem-text.ts';
import { needsOutput } from '../output/standard-streams.ts';
import { onInterrupt } from '../signals.ts';
import { readStep, type Step } from './inputs.ts';
import { buildStepReport, type StepOutcome, type StepReport } from './step-report.ts';
import { formatAnnotation, setOutputs, withCommandsStopped } from './workflow-commands.ts';

/** Runs the action's step, reports it to the runner and returns the exit code. */
export async function main(stdout: OutputStream): Promise<number> {
  const redactor = createRedactor();
  redactor.registerEnvironment(process.env);
  const console = createConsole({ stdout, stderr: stdout, redactor, colour: false });
  const context: Context = {
    cwd: process.cwd(),
    environment: process.env,
    reporter: console,
    redactor,
    signal: onInterrupt({ note: () => undefined }),
    log: () => undefined,
    version: manifest.version,
  };
  const outcome = await withCommandsStopped(stdout, async () => {
    const finished = await runStep(context, console);
    console.result(finished.result.text(console.screen));
    console.end();
    return finished;
  });
  const report = buildStepReport(outcome, redactor);
  const hasOutputs = publish(report, stdout);
  return report.exit === 0 && !hasOutputs && outcome.step && needsOutput(outcome.step.invocation)
    ? codes.WRITE_FAILED.exit
    : report.exit;
}

async function runStep(workspace: Context, console: Console): Promise<StepOutcome> {
  let step: Step | undefined;
  try {
    step = readStep(workspace);
    const context = { ...workspace, cwd: step.root };
    const isValidation = step.inputs.command === 'validate';
    // A fork's job gets no OIDC token, and the installation would refuse its run.
    if (isValidation || isForkEvent(context.environment))
      return { step, skipped: !isValidation, result: await execute('validate', step.invocation, context) };
    const { runInInstallation } = await import('./run-in-installation.ts');
    return { step, result: await runInInstallation(step, context, ({ text }) => console.result(text(console.screen))) };
  } catch (error) {
    return { step, result: failureResult(error) };
  }
}

function failureResult(error: unknown): CommandResult {
  const problem = error instanceof Interrupted ? cancellationProblem(error) : problemOf(error);
  const exit = error instanceof Interrupted ? interruptedExit : codes[problem.code].exit || 1;
  return { exit, problem, document: {}, text: (screen) => errorText(problem, screen) };
}

const cancellationProblem = ({ run }: Interrupted): Problem => ({
  code: 'INTERRUPTED',
  message: 'The job was cancelled. A run that has started continues in the installation.',
  hint:
    run === undefined
      ? 'Find it with `lockkeeper runs`.'
      : `To stop it, run \`lockkeeper cancel ${run.slice(0, 12)}\`.`,
});

/** Tries every file, and warns about those that cannot be written. Returns whether later steps get the outputs and the result file. */
function publish({ annotations, outputs, summary, json }: StepReport, stdout: OutputStream): boolean {
  const { GITHUB_OUTPUT, GITHUB_STEP_SUMMARY, RUNNER_TEMP = tmpdir() } = process.env;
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
