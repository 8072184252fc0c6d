import { codedError, type LockkeeperError } from '../../../../shared/errors/error.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { type Environment, sts, withCredentials } from '../../../../shared/platform/aws/aws-clients.ts';
import type { Repository } from '../../../../shared/ports/code-host.ts';
import { knownRepository } from '../../../../shared/store/repositories/known-repository.ts';
import { Interrupted } from '../../../queries/interrupted.ts';
import type { Store } from '../../../queries/reader.ts';
import { createBasePorts, createObjects } from '../../../runtime/ports.ts';
import type { Remote } from '../../checkout/git/remote.ts';
import type { RecoverableSession } from '../../model/session.ts';
import { type PollOptions, pollRun } from '../../runs/poll-run.ts';
import { callerCredentials } from '../credentials.ts';
import { createInstallationApi, type InstallationApi, type Post } from './api.ts';
import { outputsOf, variableOfOutput } from './outputs.ts';
import { remediesFor } from './remedies.ts';
import { webhookAddress } from './webhook-address.ts';

/** A deployed Lockkeeper, accessed with the caller's credentials: `store` for reads, `api` for every write. */
export interface Installation {
  readonly name: string;
  readonly store: Store;
  readonly api: InstallationApi;
}

/** @throws LockkeeperError STACK_UNKNOWN; whatever AWS throws. */
export async function openInstallation(name: string, environment: Environment): Promise<Installation> {
  return installationFromOutputs(name, await outputsOf(name, environment), environment);
}

/** An older installation without the API can still be read. Writes to it throw STACK_UNKNOWN. */
export function installationFromOutputs(
  name: string,
  outputs: Readonly<Record<string, string>>,
  environment: Environment,
): Installation {
  const variables = Object.entries(variableOfOutput).map(([output, variable]) => [variable, outputs[output]]);
  const caller = withCredentials({ ...environment, ...Object.fromEntries(variables) }, callerCredentials(environment));
  const store: Store = { ...createBasePorts(caller), objects: createObjects(caller) };
  const url = outputs['CliApiUrl'];
  return {
    name,
    store,
    api: createInstallationApi(
      url ? signedPost(url, caller) : () => Promise.reject(outdated(name, outputs)),
      store.clock,
    ),
  };
}

/** Longer than API Gateway's 30 seconds, so that a retry does not overlap the attempt before it. */
const timeoutMs = 35_000;

/** Posts below `apiUrl` with a SigV4 signature. The SDK client supplies the signer, so credentials and region resolve as for every other call. */
export function signedPost(apiUrl: string, environment: Environment): Post {
  return async (route, body) => {
    const endpoint = apiUrl.includes('.execute-api.') ? environment['AWS_ENDPOINT_URL'] : undefined;
    const url = new URL(webhookAddress(`${apiUrl}/${route}`, endpoint));
    const { protocol, hostname, host, pathname: path } = url;
    const signer = await sts(environment).config.signer();
    const post = { method: 'POST', body };
    const request = { ...post, protocol, hostname, path, headers: { host, 'content-type': 'application/json' } };
    const { headers } = await signer.sign(request, { signingService: 'execute-api' });
    try {
      const init = { ...post, headers, redirect: 'manual', signal: AbortSignal.timeout(timeoutMs) } as const;
      const response = await fetch(url, init);
      return { statusCode: response.status, body: await response.text() };
    } catch (error) {
      const { cause, name } = error as Error & { cause?: { code?: string } };
      return { statusCode: 0, body: `no response from ${host} (${cause?.code ?? name})` };
    }
  };
}

const outdated = (name: string, outputs: Readonly<Record<string, string>>): LockkeeperError =>
  codedError(
    'STACK_UNKNOWN',
    `Installation ${name} is older than this CLI and has no API for commands and decisions. Nothing was sent.`,
    ...remediesFor(name, { outputs }).deploy,
    'Use the CLI version that it was deployed with, or update it as docs/guides/upgrade.md describes.',
  );

/** Adapts an installation to the session interface used for polling. */
export function remoteSession({ store }: Pick<Installation, 'store'>): RecoverableSession {
  const session = { holds: false, store, since: 0 };
  return { current: () => session };
}

/** @throws LockkeeperError NOT_FOUND */
export async function findRepository(
  { table }: Pick<Store, 'table'>,
  { owner, name }: Pick<Remote, 'owner' | 'name'>,
): Promise<Repository> {
  const repository = await knownRepository(table, owner, name);
  if (repository) return repository;
  const message = `The installation has not received any event or command for ${owner}/${name}.`;
  const hint = 'Check the --installation name, and that the GitHub App is installed on the repository.';
  throw codedError('NOT_FOUND', message, hint);
}

/** Waits until the run pauses or finishes. @throws Interrupted */
export async function waitForRemoteRun(
  installation: Installation,
  id: string,
  polling: PollOptions,
  decidedRequest?: number,
): Promise<Run> {
  const run = await pollRun(remoteSession(installation), id, polling, decidedRequest).catch((error: unknown) => {
    throw error instanceof Interrupted ? stillRunning(id) : error;
  });
  polling.progress.clear();
  return run;
}

export const stillRunning = (id: string): Interrupted =>
  new Interrupted(id, 'The run continues in the installation.', { verb: 'log', run: id, to: 'follow it' });
