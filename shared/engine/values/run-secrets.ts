import { advised } from '../../errors/advice.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { record, text, texts } from '../../json/shape.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { damagedRunItem } from '../../model/run/lines/run-line-codec.ts';
import type { Run } from '../../model/run/run.ts';
import type { Item } from '../../ports/table.ts';
import type { Ports, WorkerPorts } from '../../runtime/ports.ts';
import { type Keys, type KeyUse, keyUses, ringIds } from '../../secrets/key-ring.ts';
import { deriveRunKey, type EncryptionKey, freshSalt } from '../../secrets/keys.ts';
import { decryptSecretSet, type SecretSet } from '../../secrets/secret-set.ts';
import { runSecretsKey } from '../../table/keys.ts';
import { decryptLineOutputs } from './encrypted-outputs.ts';

/** A run's secrets and the key that encrypts its sensitive outputs. Deleting the stored secrets also destroys the key. */
export interface RunSecrets extends SecretSet {
  readonly ofOutputs: EncryptionKey;
}

/**
 * Decrypts a run's secrets and registers them with the redactor. If they were already deleted, returns an empty set and a throwaway key.
 * @throws LockkeeperError SEAL_UNREADABLE, RECEIPT_CORRUPT
 */
export async function decryptRunSecrets(
  { table, keys, redactor }: Pick<WorkerPorts, 'table' | 'keys' | 'redactor'>,
  run: Run,
): Promise<RunSecrets> {
  const item = await table.get(runSecretsKey(run.id));
  if (item && !isRunSecrets(item)) throw damagedRunItem(item);
  if (item?.['keys']) await useKeysOfRun(keys, item['keys'] as Record<KeyUse, string[]>);
  const { sealed, salt } = (item ?? { salt: freshSalt(keys.sealing) }) as { sealed?: string; salt?: string };
  const set =
    sealed === undefined
      ? { references: {}, failures: {}, credentials: {} }
      : decryptSecretSet(keys.sealing, run.id, sealed, redactor);
  // Older versions stored no salt and encrypted outputs with the installation's key.
  return { ...set, ofOutputs: salt === undefined ? keys.sealing : deriveRunKey(keys.sealing, salt) };
}

const hasSecretFields = record(
  {},
  { sealed: text, salt: text, keys: record(Object.fromEntries(keyUses.map((use) => [use, texts]))) },
);
const isRunSecrets = (item: Item): boolean => hasSecretFields(item) && (item['sealed'] ?? item['salt']) !== undefined;

/** This process may have read the keys before a rotation, or after someone replaced one. */
async function useKeysOfRun(keys: Keys, ofRun: Readonly<Record<KeyUse, readonly string[]>>): Promise<void> {
  if (keyUses.some((use) => ringIds(keys[use]).join() !== ofRun[use].join())) await keys.reload?.();
  const replaced = keyUses.find((use) => !ringIds(keys[use]).includes(ofRun[use][0] ?? ''));
  if (replaced)
    throw new LockkeeperError({
      code: 'SEAL_UNREADABLE',
      message: `The ${replaced} key was replaced during this run.`,
      ...advised({ verb: 'retry', first: 'restore the key' }),
    });
}

/**
 * Like {@link decryptRunSecrets}, but also masks the sensitive outputs of all given lines. For steps that report on the whole run; a line job
 * loads only its dependencies' outputs, to avoid quadratic reads.
 * @throws LockkeeperError SEAL_UNREADABLE, RECEIPT_CORRUPT
 */
export async function decryptSecretsAndOutputs(
  ports: Pick<Ports, 'redactor' | 'keys' | 'table'>,
  run: Run,
  lines: readonly RunLine[],
): Promise<RunSecrets> {
  const secrets = await decryptRunSecrets(ports, run);
  for (const line of lines) decryptLineOutputs(ports, secrets, line);
  return secrets;
}
