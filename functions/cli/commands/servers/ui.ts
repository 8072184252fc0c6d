import { once } from 'node:events';
import { join } from 'node:path';
import { problemSentences } from '../../../../shared/advice/sentences.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { Interrupted, interruptedProblem } from '../../../queries/interrupted.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { createRoutes } from '../../../web-app/routes.ts';
import { checkTarget } from '../../backends/check-target.ts';
import { currentPlansIn } from '../../backends/current-plans.ts';
import { isFolderHeld } from '../../backends/local/lock/lock-file.ts';
import { findStateFolder } from '../../backends/local/state/state-folder.ts';
import { localGit } from '../../checkout/git/local-git.ts';
import { knownPolicy } from '../../checkout/project/known-policy.ts';
import { declaredEnvironments } from '../../checkout/project/plan-file.ts';
import { commitSources } from '../../checkout/pull-requests/commit-summaries.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import { sharingOf } from '../../ci/shared-job.ts';
import type { Input } from '../../model/input.ts';
import { loadPlugins } from '../../plugins/load.ts';
import { hiddenEnvironments, hiddenNotes } from '../../queries/hidden-environments.ts';
import { withoutSelectors } from '../../selectors/resolve.ts';
import { openDriftInput } from '../../ui/drift-input.ts';
import { startUiServer } from '../../ui/server.ts';
import { decideCommand } from '../approval/decide.ts';
import type { CommandContext, CommandHandler } from '../command.ts';
import { rollbackCommand } from '../release/rollback.ts';

/** Serves the web console until the context's signal aborts. @throws LockkeeperError if the state, the drift file or the port cannot be opened. */
export async function uiCommand(
  input: Input<never, 'port' | 'driftFile'>,
  context: CommandContext,
): Promise<CommandResult> {
  const { backend, cwd, redactor, signal } = context;
  const target = withoutSelectors(input);
  const file = input.driftFile === undefined ? undefined : await openDriftInput(input.driftFile, context);
  // Fail in the terminal rather than in the browser. A drift file needs no repository.
  const hidden = file === undefined ? await backend.read((state) => hiddenEnvironments(state, cwd)) : [];
  const routes = createRoutes({
    read: backend.read,
    decide: (verdict, digest) => perform(verdict, decideCommand(verdict), { ...target, digest }, context),
    rollBack({ id, environment, plan }) {
      return perform('rollback', rollbackCommand, { ...target, env: environment, plan: plan.name, of: id }, context);
    },
    ...commitSources(context),
    async lacksWorkers() {
      const isInFolder = input.installation === undefined && stateUrlOf(input, context.environment) === undefined;
      const folder = isInFolder ? findStateFolder(cwd, input.stateDir, input.sim) : undefined;
      return folder !== undefined && !(await isFolderHeld(folder));
    },
    remote: (await localGit(cwd))?.remote,
    policy: (repository) => knownPolicy(cwd, repository),
    plans: (repository) => currentPlansIn(cwd, repository, input),
    flags: input,
    environments: (declaredEnvironments(cwd, input.plan).declared ?? []).filter((name) => !hidden.includes(name)),
    notes: hiddenNotes(hidden),
    file,
  });
  const server = await startUiServer({ routes, redactor, port: input.port, assets: join(import.meta.dirname, 'ui') });
  const url = file === undefined ? server.url : server.url.replace('#/', '#/drift/file');
  return {
    exit: 0,
    document: { url },
    text: () =>
      `The Lockkeeper console is running. Press Ctrl-C to stop.\n\n  ${url}\n\nKeep this address private: it can approve plans and roll back as you.\n`,
    stopped: (signal.aborted ? Promise.resolve() : once(signal, 'abort')).then(server.close),
  };
}

/** Runs a command that writes, with the checks that it gets on the command line. */
async function perform<I extends Input>(
  command: string,
  handler: CommandHandler<I>,
  input: I,
  context: CommandContext,
): Promise<RunReport> {
  await checkTarget(input, context.cwd, 'write');
  await loadPlugins({ command, input, access: 'write', backend: context.backend }, context);
  try {
    return (await handler(input, context)).document['receipt'] as RunReport;
  } catch (error) {
    // Ctrl-C also disconnects the browser, so only the terminal can say that a run is unfinished.
    if (error instanceof Interrupted) {
      const problem = interruptedProblem(error, sharingOf(input, context.environment) !== undefined);
      context.reporter.note(problemSentences(problem, context.reader));
    }
    throw error;
  }
}
