import { z } from 'zod';
import { codedError, LockkeeperError } from '../errors/error.ts';
import type { Redactor } from '../redact/redactor.ts';
import { decrypt, encrypt } from './encryption.ts';
import type { EncryptionKey } from './keys.ts';
import { describeInvalidReference, parseReference } from './reference.ts';
import type { Resolution, SecretSource } from './source.ts';

const secretSet = z.strictObject({
  references: z.record(z.string(), z.string()),
  failures: z.record(z.string(), z.string()),
  credentials: z.record(z.string(), z.string()),
});

/**
 * A run's secrets as resolved when it was prepared: values by address, failure reasons by address, and provider credentials by variable.
 * Missing credentials are omitted, and the adapter reports them.
 */
export type SecretSet = Readonly<Record<keyof z.infer<typeof secretSet>, Readonly<Record<string, string>>>>;

/**
 * Resolves each secret once and registers the values with `redactor`. An address that fails to resolve blocks only the lines that use it.
 * @throws LockkeeperError STORE_UNREACHABLE if the source of the credentials is unavailable.
 */
export async function resolveSecretSet(
  source: SecretSource,
  environment: string,
  references: readonly string[],
  variables: readonly string[],
  redactor: Redactor,
): Promise<SecretSet> {
  const [found, credentials] = await Promise.all([
    resolveAll(references, (reference) => resolveOne(source, environment, reference)),
    resolveAll(variables, (name) => source.resolve(environment, { scheme: 'env', name })),
  ]);
  const set: SecretSet = {
    references: Object.fromEntries(found.flatMap(([name, one]) => (one.found ? [[name, one.value]] : []))),
    failures: Object.fromEntries(found.flatMap(([name, one]) => (one.found ? [] : [[name, one.why]]))),
    credentials: Object.fromEntries(credentials.flatMap(([name, one]) => (one.found ? [[name, one.value]] : []))),
  };
  registerSet(set, redactor);
  return set;
}

async function resolveOne(source: SecretSource, environment: string, text: string): Promise<Resolution> {
  const reference = parseReference(text);
  if (reference === undefined) return { found: false, why: describeInvalidReference(text) };
  try {
    return await source.resolve(environment, reference);
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    return { found: false, why: error.message.replace(/\.$/, '') };
  }
}

/** Limited because some sources start a process per secret. */
const concurrency = 8;

async function resolveAll(
  names: readonly string[],
  resolve: (name: string) => Promise<Resolution>,
): Promise<[string, Resolution][]> {
  const left = [...new Set(names)];
  const found: [string, Resolution][] = [];
  async function work(): Promise<void> {
    for (let name = left.shift(); name !== undefined; name = left.shift()) found.push([name, await resolve(name)]);
  }
  await Promise.all(Array.from({ length: Math.min(concurrency, left.length) }, work));
  return found;
}

/** The result can be decrypted only with the same run id. */
export function encryptSecretSet(key: EncryptionKey, runId: string, set: SecretSet): string {
  return encrypt(key, JSON.stringify(set), associatedDataFor(runId));
}

/** Decrypts a run's secrets and registers them with `redactor` before the caller can log or store them. @throws LockkeeperError SEAL_UNREADABLE */
export function decryptSecretSet(key: EncryptionKey, runId: string, encrypted: string, redactor: Redactor): SecretSet {
  const parsed = secretSet.safeParse(JSON.parse(decrypt(key, encrypted, associatedDataFor(runId))));
  if (!parsed.success)
    throw codedError('SEAL_UNREADABLE', 'The run’s secrets were encrypted by an incompatible version of Lockkeeper.');
  registerSet(parsed.data, redactor);
  return parsed.data;
}

function registerSet(set: SecretSet, redactor: Redactor): void {
  for (const [name, value] of [...Object.entries(set.references), ...Object.entries(set.credentials)])
    redactor.register(value, name);
}

const associatedDataFor = (runId: string) => `secrets of run ${runId}`;
