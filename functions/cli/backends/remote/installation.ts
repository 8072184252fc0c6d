import { LockkeeperError } from '../../../../shared/errors/error.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import type { Environment } from '../../../../shared/platform/aws/aws-clients.ts';
import type { Repository } from '../../../../shared/ports/code-host.ts';
import { knownRepository } from '../../../../shared/store/repositories/known-repository.ts';
import type { Remote } from '../../checkout/remote.ts';
import { Interrupted } from '../../model/interrupted.ts';
import type { LastingSession, Store } from '../../model/session.ts';
import type { Patience } from '../../runs/await-run.ts';
import { untilRest } from '../../runs/await-run.ts';
import { storeOf } from '../store.ts';
import { type StackApi, stackApi } from './api.ts';
import { outputsOf, variableOfOutput } from './outputs.ts';
import { signedPost } from './signed-post.ts';

/** A deployed stack under the caller's own credentials: `store` for reads, `api` for every write. */
export interface DeployedStack {
  readonly name: string;
  readonly store: Store;
  readonly api: StackApi;
}

/** @throws LockkeeperError STACK_UNKNOWN; whatever AWS throws. */
export async function openStack(name: string, environment: Environment): Promise<DeployedStack> {
  return stackOf(name, await outputsOf(name, environment), environment);
}

/** The stack behind these outputs. One that has no API yet can be read; a write throws STACK_UNKNOWN. */
export function stackOf(name: string, outputs: Readonly<Record<string, string>>, environment: Environment): DeployedStack {
  const variables = Object.entries(variableOfOutput).map(([output, variable]) => [variable, outputs[output]]);
  const store = storeOf({ ...environment, ...Object.fromEntries(variables) });
  const url = outputs['CliApiUrl'];
  return { name, store, api: stackApi(url ? signedPost(url, environment) : () => Promise.reject(outdated(name)), store.clock) };
}

const outdated = (name: string): LockkeeperError =>
  new LockkeeperError({
    code: 'STACK_UNKNOWN',
    message: `The stack ${name} is older than this CLI and has no API for commands and decisions. Nothing was sent.`,
    hint: 'Update it with `npx cdk deploy` (docs/upgrade.md). Until then, use the CLI version it was deployed with.',
  });

/** The stack as a session: nobody holds it here, its runs are at work without us, and leaving it ends nothing. */
export function sessionOf({ store }: DeployedStack): LastingSession {
  const leave = async () => undefined;
  const session = { holds: false, store, since: 0, close: leave, abandon: leave };
  return { current: () => session, recover: async () => false };
}

/** The repository by its number at the host. @throws LockkeeperError NOT_FOUND where the stack has never heard of it. */
export async function repositoryInStack({ table }: Pick<Store, 'table'>, { owner, name }: Pick<Remote, 'owner' | 'name'>): Promise<Repository> {
  const repository = await knownRepository(table, owner, name);
  if (repository) return repository;
  const message = `The stack has never heard of ${owner}/${name}: no event and no command has come from it.`;
  throw new LockkeeperError({ code: 'NOT_FOUND', message, hint: 'Check that the GitHub App is installed there, and that this is the right stack.' });
}

/**
 * Waits until a run of a stack rests.
 *
 * @throws Interrupted, with how to look at the run, which goes on.
 */
export async function restInStack(stack: DeployedStack, id: string, patience: Patience): Promise<Run> {
  const run = await untilRest(sessionOf(stack), id, patience).catch((error: unknown) => {
    throw error instanceof Interrupted ? stillRunning(stack, id) : error;
  });
  patience.progress.clear();
  return run;
}

/** Ctrl-C: what was asked for goes on without us. */
export const stillRunning = ({ name }: DeployedStack, id: string): Interrupted =>
  new Interrupted(id, `It goes on in the stack: \`lockkeeper log ${id.slice(0, 12)} --stack ${name}\` shows how.`);
