import { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { say } from '../../../shared/advice/sentences.ts';
import { codedError, hasCode } from '../../../shared/errors/error.ts';
import { defaultPlanPath } from '../../../shared/model/config/plan.ts';
import type { Repository } from '../../../shared/ports/code-host.ts';
import { type KeyUse, keyUses } from '../../../shared/secrets/key-ring.ts';
import { readMoveMark } from '../../../shared/store/moves/move-mark.ts';
import { knownRepository } from '../../../shared/store/repositories/known-repository.ts';
import { sendCommand, waitForCommand } from '../backends/remote/command.ts';
import { findRepository, type Installation, installationFromOutputs } from '../backends/remote/installation.ts';
import { awsClientSettings, outputsOf, prefixOf } from '../backends/remote/outputs.ts';
import { installationReader, remediesFor } from '../backends/remote/remedies.ts';
import type { KeySecrets } from '../backends/state-key.ts';
import { findRemote, type Remote } from '../checkout/git/remote.ts';
import type { Context } from '../model/context.ts';
import { createSecretStore, readKeySecret } from '../secrets/secret-store.ts';
import type { CopyEnd, PlaceUse } from './copy-end.ts';

/**
 * Uses the table, the bucket and the keys with the caller's own credentials. Only an administrator can read the keys,
 * so they are read first.
 * @throws LockkeeperError STACK_UNKNOWN, STACK_INCOMPLETE, NOT_FOUND, POLICY_DENIED; AWS errors.
 */
export async function openInstallationPlace(name: string, use: PlaceUse, context: Context): Promise<CopyEnd> {
  const { cwd, environment, redactor } = context;
  const remote = await findRemote(cwd);
  const outputs = await outputsOf(name, environment);
  if (outputs['MoveMarkFormat'] === undefined)
    throw codedError(
      'STACK_UNKNOWN',
      `Installation ${name} is older than this command, and would keep starting runs during a copy.`,
      say(installationReader(name), ...remediesFor(name, { outputs }).deploy),
    );
  const installation = installationFromOutputs(name, outputs, environment);
  const client = new SecretsManagerClient(awsClientSettings(environment));
  const prefix = prefixOf(String(outputs['WebhookSecretName']));
  const vault = createSecretStore(client, prefix, redactor);
  const read = (key: KeyUse): Promise<string> => readKeySecret(vault, prefix, key);
  try {
    const secrets = { fingerprint: await read('fingerprint'), sealing: await read('sealing') };
    async function saveKeys(next: KeySecrets): Promise<undefined> {
      for (const key of keyUses) if (next[key] !== secrets[key]) await vault.update(`${key}-key`, next[key]);
    }
    const { store } = installation;
    return {
      kind: 'installation',
      name: `installation ${name}`,
      repository: await repositoryIn(installation, remote, use, context),
      parts: [{ side: 'single', store, secrets, saveKeys }],
      flags: { installation: name },
      close: async () => client.destroy(),
    };
  } catch (error) {
    client.destroy();
    throw error;
  }
}

/**
 * Reads the id that the installation has recorded. Only the start of a copy into it asks GitHub, because the record may
 * be missing, or be of an earlier repository with that name. An unfinished copy keeps its id, and needs no GitHub.
 */
async function repositoryIn(
  installation: Installation,
  remote: Remote,
  { role, access }: PlaceUse,
  context: Context,
): Promise<Repository> {
  const { store } = installation;
  if (role === 'source') return findRepository(store, remote);
  const { owner, name } = remote;
  const known = await knownRepository(store.table, owner, name);
  const mark = known && (await readMoveMark(store.table, known.id));
  if (known && (access === 'read' || (mark && mark.step !== 'moved'))) return known;
  if (access === 'write') return lookUp(installation, remote, context);
  context.reporter.note(
    `Installation ${installation.name} has had no event of ${owner}/${name}. The copy will check that it serves it.`,
  );
  return { id: 'unknown', owner, name, defaultBranch: '' };
}

/**
 * Only the installation can ask GitHub for the repository's id. It does so for every command, checks its allow-list
 * and records the id. Cancelling a run that cannot exist has no other effect.
 */
async function lookUp(installation: Installation, remote: Remote, { reporter, signal }: Context): Promise<Repository> {
  const { owner, name } = remote;
  const { store } = installation;
  const place = { path: defaultPlanPath, environment: 'preview', branch: 'main', commit: '0'.repeat(40) };
  const request = { owner, name, ...place, intent: 'cancel', again: 'state-copy', reconcile: false } as const;
  const id = await sendCommand(installation, request);
  const refusal = await waitForCommand(store, id, { progress: reporter.progress, signal }).catch((error: unknown) => {
    if (hasCode(error, 'NOT_FOUND', 'APPROVER_NOT_A_PERSON')) return error;
    throw error;
  });
  const repository = await knownRepository(store.table, owner, name);
  if (!repository) throw refusal;
  return repository;
}
