import { createHmac } from 'node:crypto';
import { codedError } from '../errors/error.ts';
import { tryParseObject } from '../json/json-value.ts';
import { sha256Bytes } from '../json/sha256.ts';

/** HMAC-SHA256 key for fingerprints. `id` distinguishes rotated keys without revealing them. */
export interface FingerprintKey {
  readonly id: string;
  readonly key: Uint8Array;
  /** Keys that were rotated out. They only read what was written with them. */
  readonly previous?: readonly FingerprintKey[];
  /** Ids of keys that an operator has given up. */
  readonly retired?: readonly string[];
  /** Collects each new fingerprint under the MAC that its text had with a previous key. */
  readonly renewals?: Map<string, { readonly key: string; readonly mac: string }>;
}

/** AES-256-GCM key. `nonce` returns 12 new random bytes on each call. */
export interface EncryptionKey {
  readonly id: string;
  readonly key: Uint8Array;
  readonly previous?: readonly EncryptionKey[];
  readonly retired?: readonly string[];
  nonce(): Uint8Array;
}

/** A shorter secret was probably typed by hand rather than generated. */
const minSecretLength = 32;

/** Derives a 32-byte key and an 8-digit hex id from a secret. @throws LockkeeperError KEY_INVALID if the secret is too short. */
export function fingerprintKey(secret: string): FingerprintKey {
  return ringOf(secret, (text) => derive(text, 'fingerprint'));
}

/** Derives the encryption key. It is unrelated to a fingerprint key derived from the same secret. @throws LockkeeperError KEY_INVALID */
export function encryptionKey(secret: string, randomBytes: (count: number) => Uint8Array): EncryptionKey {
  return ringOf(secret, (text) => ({ ...derive(text, 'sealing'), nonce: () => randomBytes(12) }));
}

function ringOf<Key>(secret: string, keyOf: (text: string) => Key): Key {
  const { key, previous, retired } = parseKeySecret(secret);
  return {
    ...keyOf(key),
    ...(previous.length > 0 && { previous: previous.map(keyOf) }),
    ...(retired.length > 0 && { retired }),
  };
}

/** The salt is stored with the run. Decryption needs both the salt and the installation's key. */
export const freshSalt = ({ nonce }: EncryptionKey): string => Buffer.concat([nonce(), nonce()]).toString('base64url');

/** Derives the key for one run's outputs. Deleting the salt makes them unrecoverable. */
export function deriveRunKey(rootKey: EncryptionKey, salt: string): EncryptionKey {
  const key = createHmac('sha256', rootKey.key).update(`lockkeeper key of a run\n${salt}`).digest();
  const id = sha256Bytes(`lockkeeper key of a run, id\n${salt}`).toString('hex').slice(0, 8);
  return {
    key,
    id,
    nonce: rootKey.nonce,
    ...(rootKey.previous && { previous: rootKey.previous.map((old) => deriveRunKey(old, salt)) }),
  };
}

/** Derives a key per drift document member, so that equal values in two members have different fingerprints. */
export function deriveMemberKey({ id, key }: FingerprintKey, member: string): FingerprintKey {
  const own = createHmac('sha256', key).update(`lockkeeper key of a member\n${member}`).digest();
  return { key: own, id: sha256Bytes(`lockkeeper key of a member, id\n${id}\n${member}`).toString('hex').slice(0, 8) };
}

function derive(text: string, use: 'fingerprint' | 'sealing'): { id: string; key: Uint8Array } {
  if (text.length < minSecretLength) {
    throw codedError('KEY_INVALID', `The ${use} key is shorter than ${minSecretLength} characters.`);
  }
  const key = sha256Bytes(`lockkeeper ${use} key\n${text}`);
  const id = sha256Bytes(`lockkeeper ${use} key id\n${text}`).toString('hex').slice(0, 8);
  return { id, key };
}

/** The content of a key's secret. `previous` holds keys, and `retired` their ids. */
export interface KeySecret {
  readonly key: string;
  readonly previous: readonly string[];
  readonly retired: readonly string[];
}

/** Accepts the installation's `{ "id", "key" }` JSON or plain text. The stored id is ignored and derived instead, so a replaced key always gets a new id. */
export function parseKeySecret(secret: string): KeySecret {
  const { key, previous, retired } = tryParseObject(secret) ?? {};
  if (typeof key === 'string') return { key, previous: stringsOf(previous), retired: stringsOf(retired) };
  return { key: secret.trim(), previous: [], retired: [] };
}

const stringsOf = (list: unknown): string[] => [list].flat().filter((one) => typeof one === 'string');
