/** Runs a command's real parser and handler against an in-memory installation. It sends the request and does not wait for the run. */
import type { Backend, StartRequest, Writer } from '../../../../functions/cli/backends/backend.ts';
import { sendRetirement } from '../../../../functions/cli/backends/remote/backend.ts';
import {
  anyCheckout,
  type CommandRequest,
  holdCommandRequest,
  sendCommand,
} from '../../../../functions/cli/backends/remote/command.ts';
import { decideThroughApi, sendWithdrawal } from '../../../../functions/cli/backends/remote/decisions.ts';
import type { Installation } from '../../../../functions/cli/backends/remote/installation.ts';
import { parseCommandLine } from '../../../../functions/cli/command-line.ts';
import { type CommandName, commandTable } from '../../../../functions/cli/command-table.ts';
import type { CommandHandler } from '../../../../functions/cli/commands/command.ts';
import type { Invocation } from '../../../../functions/cli/model/input.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import type { Repository } from '../../../../shared/ports/code-host.ts';

/** The checkout in which the command is typed. */
export interface Checkout {
  readonly repository: Repository;
  readonly branch: string;
  readonly commit: string;
}

/** Ends a handler at the point where it would wait. */
const sent = new Error('the request was sent');

const context = {
  environment: {},
  reporter: { note: () => undefined },
  redactor: { mask: (text: string) => text },
  runProgram: () => Promise.reject(sent),
};

/** @returns the id of the recorded command, unless it was a decision. @throws LockkeeperError if the CLI or the API refuses it. */
export async function sendCommandLine(
  installation: Installation,
  checkout: Checkout,
  words: readonly string[],
  user: string,
): Promise<string | undefined> {
  const parsed = parseCommandLine([...words], 'history');
  if (!('invocation' in parsed)) throw new Error(`${words.join(' ')} only prints a text`);
  const { repository, branch, commit } = checkout;
  const source = { owner: repository.owner, name: repository.name, branch, commit, reconcile: false };
  let id: string | undefined;

  async function send(request: CommandRequest): Promise<never> {
    id = await sendCommand(installation, request);
    throw sent;
  }

  const about = ({ id, plan, environment, branch, commit }: Run) => ({
    ...source,
    path: plan.path,
    environment,
    branch,
    commit,
    again: id,
  });

  const writer: Partial<Writer> = {
    store: installation.store,
    repository,
    user: { name: user, through: 'aws' },
    resumeRuns: async () => undefined,
    decide: decideThroughApi(installation),
    waitForDecision: () => Promise.reject(sent),
    submit: (run, action) => send({ ...about(run), ...action }),
    hotfix: (run, hotfix) => send({ ...about(run), intent: 'hotfix', hotfix }),
    withdraw: (digest) => sendWithdrawal(installation, repository.id, digest, user).then(() => Promise.reject(sent)),
    changeHolds: ({ verb, environment, reason }) =>
      send(holdCommandRequest(repository, verb, environment, verb === 'hold' ? { reason } : {})),
    rollBack: ({ environment, flags: rollback }) =>
      send({ ...source, ...anyCheckout, intent: 'rollback', environment, rollback }),
    setFreeze: ({ env: environment, plan: path }, freeze) =>
      send({
        ...source,
        path,
        environment,
        ...(freeze === 'thaw' ? { intent: 'unfreeze' } : { intent: 'freeze', freeze }),
      }),
  };
  const backend: Partial<Backend> = {
    plansInScope: async () => [],
    async retire(name, action) {
      id = await sendRetirement(installation, name, action);
      throw sent;
    },
    write: (_purpose, use) => use(writer as Writer),
    run: ({ intent, options, lineCommand, plan, env = 'preview', pr, sha, to, as }: StartRequest) =>
      send({
        ...source,
        ...(sha && { commit: sha }),
        intent,
        path: plan,
        environment: env,
        ...(pr && { pullRequest: pr }),
        ...(to && { to }),
        ...(as && { as }),
        ...options,
        ...(lineCommand && { lineCommand }),
      }),
  };
  const handler = (await commandTable[parsed.invocation.command as CommandName].load()) as unknown as (
    input: Invocation,
    context: object,
  ) => ReturnType<CommandHandler<Invocation>>;
  try {
    const { command, plan: path, env: environment = 'preview' } = parsed.invocation;
    // Its handler reads the working tree first.
    if (command === 'drift') await send({ ...source, intent: 'drift', path, environment });
    await handler(parsed.invocation, { ...context, backend });
  } catch (error) {
    if (error !== sent) throw error;
  }
  return id;
}
