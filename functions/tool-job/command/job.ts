import { join } from 'node:path';
import { type CommandWork, outputVariable } from '../../../shared/model/iac/command-work.ts';
import type { CommandStep, StackResult, ToolFailure } from '../../../shared/model/iac/tool-work.ts';
import { withCachedPackages } from '../cache/package-cache.ts';
import { pathInSource } from '../checkout/source.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import type { JobContext, JobDriver } from '../driver/driver.ts';
import { endText, runStep, wasKilled } from '../process/run-step.ts';
import { isSuccess, type RunTool, type ToolExit } from '../process/run-tool.ts';
import { runtimeWarnings } from '../toolchain/runtime-warnings.ts';
import { emptyRegistryVariables, openToolchain, type Toolchain } from '../toolchain/toolchain.ts';
import { watchCause } from './cause/watch.ts';
import { checkConnections } from './connections/check.ts';
import { watchDatabase } from './history/watch.ts';
import { declaredOutputs, outputFailure, readOutputsFile, withEarlierValues } from './outputs.ts';
import { watchSchema } from './schema/watch.ts';

/**
 * Runs `setup`, then the command. The failure's cause tells the engine how far it got: `init-failed` and `tool-missing`
 * mean that the command never started, and `timed-out` and `stopped` that it did not run to its end.
 */
export const commandJob: JobDriver<CommandWork> = {
  async run(job): Promise<StackResult> {
    const { work, source, log } = job;
    // A command may print a sensitive output long before it writes it to the file.
    if (Object.values(work.outputs).some(({ sensitive }) => sensitive))
      log.live.show('This command has sensitive outputs, so its output appears when it ends.');
    else log.showLive();
    const tree = await job.checkOut();
    const { setup } = work;
    const folder = pathInSource(source, source, work.root.path, 'folder');
    const { runIn, advice } = openToolchain(job, tree);
    const run = runIn(folder);
    // In the checkout, pyenv and rbenv would refuse to start.
    for (const warning of await runtimeWarnings(work, tree, runIn(job.home))) job.warn(warning);
    if (setup) await withCachedPackages(job, tree, () => runSetup(job, run, setup, advice));

    const file = join(job.folder, 'outputs');
    const connections = checkConnections(job.folder, work);
    const cause = watchCause(job, tree, {
      ...emptyRegistryVariables(tree, setup),
      ...work.command.environment,
      ...connections.variables,
    });
    const { environment } = cause;
    const readDifference = await watchSchema(job, tree);
    const database = await watchDatabase(job, tree);
    const began = performance.now();
    const end = await runStep(cause.log, run, { ...work.command, environment }, { [outputVariable]: file });
    const durationMs = performance.now() - began;
    // A command that failed may still have printed a sensitive output.
    const written = readOutputsFile(file);
    for (const [name, value] of [...written.values, ...(written.ambiguous ?? []), ...(written.replaced ?? [])])
      if (work.outputs[name]?.sensitive) log.addSecret(value);
    const outputs = declaredOutputs(work.outputs, written, log);
    const refusal = end.end === 'exited' && !wasKilled(end) ? connections.failure() : undefined;
    const failure =
      refusal ??
      (isSuccess(end)
        ? (connections.confirm(job.warn) ?? outputFailure(work.outputs, written))
        : commandFailure(work.command, end, advice()));
    // `destroy` needs the id of whatever the command made before it failed.
    const isUnknown = written.fault !== undefined && Object.keys(outputs).length === 0;
    if (failure) {
      const failed = failure.cause === 'apply-failed' ? await database?.afterFailure() : undefined;
      const hasOwnError = failure.cause === 'apply-failed' && !refusal && !isSuccess(end);
      throw new ToolFailed({
        ...failure,
        ...(!isUnknown && { outputs: withEarlierValues(outputs, written, log) }),
        ...failed,
        ...(hasOwnError && connections.isUnconnected() && { unconnected: true }),
        ...(hasOwnError && (await cause.explain(failure.message, end, failed?.migrations))),
        ...(await readDifference(end, durationMs)),
      });
    }
    return {
      did: 'applied',
      changes: [],
      differs: [],
      resources: [],
      outputs,
      ...(await database?.afterSuccess()),
      ...(await readDifference(end, durationMs)),
    };
  },
};

async function runSetup(
  { log }: JobContext<CommandWork>,
  run: RunTool,
  setup: CommandStep,
  advice: Toolchain['advice'],
): Promise<void> {
  const end = await runStep(log, run, setup);
  if (!isSuccess(end))
    throw new ToolFailed({
      cause: 'init-failed',
      message: `\`setup\` ${endText(setup, end)}, so the command was not run.${advice()}`,
    });
}

function commandFailure(command: CommandStep, end: ToolExit, advice: string): Pick<ToolFailure, 'cause' | 'message'> {
  const message = `The command ${endText(command, end)}.${advice}`;
  if (end.end === 'missing') return { cause: 'tool-missing', message };
  if (end.end === 'exited' && !wasKilled(end)) return { cause: 'apply-failed', message };
  return { cause: end.end === 'timed-out' ? 'timed-out' : 'stopped', message };
}
