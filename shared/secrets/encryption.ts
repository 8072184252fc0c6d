/**
 * AES-256-GCM. A golden test freezes the format: `lk1.<key id>.<nonce>.<ciphertext and tag>`, with the last two parts in base64url.
 * The version, key id and associated data are authenticated, so a value copied to another record does not decrypt.
 */
import { createCipheriv, createDecipheriv } from 'node:crypto';
import { LockkeeperError, orUndefined } from '../errors/error.ts';
import type { EncryptionKey } from './keys.ts';

const version = 'lk1';
const tagLength = 16;

export const encryptionKeyIdOf = (encrypted: string): string | undefined => encrypted.split('.')[1];

/** The current and previous keys that have the value's key id. The keys of one run share an id. */
const keysFor = (key: EncryptionKey, encrypted: string): EncryptionKey[] =>
  [key, ...(key.previous ?? [])].filter(({ id }) => id === encryptionKeyIdOf(encrypted));

/** False if the value's key was lost or retired. */
export const canDecrypt = (key: EncryptionKey, encrypted: string): boolean => keysFor(key, encrypted).length > 0;

/** @param associatedData binds the value to its owner, such as a run id or resource identity. It is not secret and is not stored in the result. */
export function encrypt(key: EncryptionKey, plaintext: string, associatedData: string): string {
  const nonce = key.nonce();
  const cipher = createCipheriv('aes-256-gcm', key.key, nonce);
  cipher.setAAD(authenticated(key.id, associatedData));
  const encrypted = Buffer.concat([cipher.update(plaintext, 'utf8'), cipher.final(), cipher.getAuthTag()]);
  return [version, key.id, Buffer.from(nonce).toString('base64url'), encrypted.toString('base64url')].join('.');
}

/** @throws LockkeeperError SEAL_UNREADABLE for a wrong key, wrong associated data, unknown format or modified ciphertext. */
export function decrypt(key: EncryptionKey, encrypted: string, associatedData: string): string {
  const [format, keyId, nonce, body, ...more] = encrypted.split('.');
  if (format !== version || !keyId || !nonce || !body || more.length > 0)
    throw unreadable('this version does not support its format');
  if (!canDecrypt(key, encrypted) && key.retired?.includes(keyId))
    throw unreadable(
      `its key ${keyId} was retired or lost`,
      'Apply a plan that has this line, so that the value is stored again, then repeat this command. Or forget the line, which leaves its resources in place.',
    );
  if (!canDecrypt(key, encrypted))
    throw unreadable(`it was encrypted with key ${keyId}, but the current key is ${key.id}`);

  const bytes = Buffer.from(body, 'base64url');
  const nonceBytes = Buffer.from(nonce, 'base64url');
  if (nonceBytes.length !== 12 || bytes.length < tagLength) throw unreadable('it is truncated');
  for (const one of keysFor(key, encrypted)) {
    const decipher = createDecipheriv('aes-256-gcm', one.key, nonceBytes, { authTagLength: tagLength });
    decipher.setAAD(authenticated(keyId, associatedData));
    decipher.setAuthTag(bytes.subarray(-tagLength));
    try {
      return decipher.update(bytes.subarray(0, -tagLength), undefined, 'utf8') + decipher.final('utf8');
    } catch {
      // Try the next key.
    }
  }
  throw unreadable('it was modified or belongs to another record');
}

/** Undefined if the value is damaged, or its key was lost or retired. */
export const tryDecrypt = (key: EncryptionKey, encrypted: string, associatedData: string): string | undefined =>
  orUndefined(() => decrypt(key, encrypted, associatedData));

const authenticated = (keyId: string, associatedData: string) => Buffer.from(`${version}.${keyId}\n${associatedData}`);

const unreadable = (why: string, hint?: string) =>
  new LockkeeperError({
    code: 'SEAL_UNREADABLE',
    message: `Cannot decrypt a stored value: ${why}.`,
    ...(hint && { hint }),
  });
