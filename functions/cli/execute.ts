import { pluginsVariable } from '../../shared/input/plugins-variable.ts';
import { readerOf } from '../queries/reader.ts';
import { type CommandResult, reportsOf } from '../queries/result.ts';
import type { Backend } from './backends/backend.ts';
import { checkTarget } from './backends/check-target.ts';
import { currentCommand } from './backends/current-command.ts';
import { findLedger } from './backends/local/find-ledger.ts';
import { withOtherRoleHint, withOtherStateHint } from './backends/other-state.ts';
import { checkPullRequestUrl } from './checkout/pull-requests/pull-request-url.ts';
import { registerStateSecrets } from './checkout/state-variables.ts';
import { withSharing } from './ci/host-form.ts';
import { isSharedJob } from './ci/shared-job.ts';
import { parseInvocation } from './command-line.ts';
import type { CommandSpec } from './command-specs/spec.ts';
import { type CommandName, commandTable } from './command-table.ts';
import type { CommandHandler } from './commands/command.ts';
import type { Context, FrontEndContext } from './model/context.ts';
import type { Input, Invocation, Selector, Target } from './model/input.ts';
import { isReadingCommand } from './model/read-only.ts';
import { markSimulated, simulatedNothing } from './output/simulated.ts';
import { withWaitingRuns } from './output/waiting-runs.ts';
import { jobCommitNote, selectorsFor, unusedSelectorNote } from './selectors/check.ts';
import { resolveSelectors } from './selectors/resolve.ts';

export type InputOf<Name extends CommandName> = Target &
  Parameters<Awaited<ReturnType<(typeof commandTable)[Name]['load']>>>[0];

/**
 * Runs a command against the backend that its input selects. Every front end enters here.
 *
 * @throws LockkeeperError, Interrupted
 */
export async function execute<Name extends CommandName>(
  name: Name,
  typed: InputOf<Name>,
  given: Omit<Context, 'reader'>,
): Promise<CommandResult> {
  const onlyReads = isReadingCommand(name, typed as Partial<Invocation>);
  const { access = 'write', selectors, load }: CommandSpec = commandTable[name];
  registerStateSecrets(given);
  const declared = selectorsFor(selectors, typed as Partial<Invocation>);
  const located = await findLedger(name, declared, typed as Target & Partial<Invocation>, {
    ...given,
    reader: readerOf(typed),
  });
  const { cwd, stateDir, input: flags, notes = [] } = located;
  for (const note of notes) given.reporter.note(note);
  const shared = await withSharing(flags, { ...given, cwd });
  const context = {
    ...given,
    cwd,
    reader: readerOf({ ...shared, command: name }),
    ...(onlyReads && { readOnly: true }),
  };
  currentCommand.set(context.environment, context);
  const input = (await resolveSelectors(declared, shared, context)) as InputOf<Name>;
  if (access !== 'files') await checkTarget(input, context.cwd, access);
  await checkPullRequestUrl(name, input as Partial<Invocation>, context);
  const kept = name === 'plan' || name === 'apply' ? jobCommitNote(flags, context.environment) : undefined;
  if (kept) context.reporter.note(kept);
  const handler = (await load()) as CommandHandler<InputOf<Name>, FrontEndContext>;
  let usesState = false;
  const backend = selectBackend(name, { ...input, stateDir }, context, () => {
    usesState = true;
  });
  if (declared.removes)
    await (await import('./selectors/removal.ts')).checkRemoval(declared.removes, input as Selector, {
      ...context,
      backend,
    });
  try {
    if (context.environment[pluginsVariable]?.trim())
      await (await import('./plugins/load.ts')).loadPlugins(
        { command: name, input: input as Input, access, backend },
        context,
      );
    const done = await handler(input, {
      ...context,
      backend,
      execute: execute as FrontEndContext['execute'],
      parse: (argv) => parseTyped(argv, context),
    });
    const explained = reportsOf(done).some(({ lines }) => lines.some(({ adapter }) => adapter === 'command'))
      ? await (await import('./queries/failed-commands.ts')).withFailedCommands(done, backend, context.environment)
      : done;
    const waiting = onlyReads && usesState ? await waitingRunsOf(backend, context) : [];
    const result = withWaitingRuns(explained, waiting, input, context.reporter);
    if (!input.sim || !usesState) return result;
    const { report } = result;
    if (!report || (name !== 'plan' && name !== 'apply') || !simulatedNothing(report)) return markSimulated(result);
    const { withAdviceInsteadOfSim } = await import('./queries/instead-of-sim.ts');
    return withAdviceInsteadOfSim(markSimulated(result), report, context.cwd);
  } catch (error) {
    if (isSharedJob(input, context.environment)) {
      const { notifyOfFailedJob } = await import('./backends/failed-job.ts');
      await notifyOfFailedJob(error, { command: name, input: input as Input, backend }, context);
    }
    const explained = await withOtherRoleHint(error, input, backend);
    throw await withOtherStateHint(
      explained,
      input,
      selectBackend(name, { ...input, stateDir, sim: !input.sim }, context),
    );
  }
}

/** For a command that a user typed at the CI host, whose job checks `--env` itself. */
function parseTyped(argv: readonly string[], { version, reporter }: Context): Invocation {
  const invocation = parseInvocation(argv, version);
  const { env: _env, ...others } = invocation;
  const note = unusedSelectorNote(others.command, commandTable[others.command as CommandName].selectors, others);
  if (note) reporter.note(note);
  return invocation;
}

/** The command has its result, which a failure here must not replace. */
const waitingRunsOf = (backend: Backend, { log }: Context): ReturnType<Backend['waitingRuns']> =>
  backend.waitingRuns().catch((error: unknown) => {
    log('cannot list the waiting runs', error);
    return [];
  });

/** Loads the implementation on first use, so that commands such as `validate` do not load the AWS SDK. */
function selectBackend(command: string, target: Target, context: Context, onUse?: () => void): Backend {
  const create = async (): Promise<Backend> =>
    target.installation === undefined
      ? (await import('./backends/find-pull-request.ts')).withFoundPullRequests(
          await (await import('./backends/local/backend.ts')).openLocalBackend({ ...target, command }, context),
          context,
        )
      : (await import('./backends/remote/backend.ts')).createRemoteBackend(target.installation, context);
  let backend: Promise<Backend> | undefined;
  function load(): Promise<Backend> {
    onUse?.();
    backend ??= create();
    return backend;
  }
  return {
    read: async (use) => (await load()).read(use),
    readScope: async (selector, use) => (await load()).readScope(selector, use),
    plansInScope: async (selector) => (await load()).plansInScope(selector),
    waitingRuns: async () => (await load()).waitingRuns(),
    write: async (purpose, use) => (await load()).write(purpose, use),
    run: async (request) => (await load()).run(request),
    retire: async (repository, action, use) => (await load()).retire(repository, action, use),
    scan: async (request) => (await load()).scan(request),
  };
}
