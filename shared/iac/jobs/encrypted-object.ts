/**
 * Encrypted bucket objects have the format `lko1.<nonce>.<ciphertext and tag>` in base64url, fixed by a golden test. Each uses AES-256-GCM
 * with its own key. The object name is authenticated, so a copy under another name cannot be decrypted.
 */
import { createCipheriv, createDecipheriv } from 'node:crypto';
import { LockkeeperError } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import type { EncryptedObjectRef } from '../../model/iac/tool-work.ts';

const format = 'lko1';
const tagLength = 16;

/** Encrypts bytes with a new single-use key. Returns the body to store and the reference (`opens`) needed to decrypt it. */
export function encryptObject(
  object: string,
  bytes: Uint8Array,
  randomBytes: (count: number) => Uint8Array,
): { readonly body: string; readonly opens: EncryptedObjectRef } {
  const [key, nonce] = [randomBytes(32), randomBytes(12)];
  const cipher = createCipheriv('aes-256-gcm', key, nonce);
  cipher.setAAD(Buffer.from(`${format}\n${object}`));
  const ciphertext = Buffer.concat([cipher.update(bytes), cipher.final(), cipher.getAuthTag()]);
  const body = [format, Buffer.from(nonce).toString('base64url'), ciphertext.toString('base64url')].join('.');
  return { body, opens: { object, key: Buffer.from(key).toString('base64'), sha256: sha256(bytes) } };
}

/**
 * Decrypts an object. The caller must verify its SHA-256.
 * @throws LockkeeperError SEAL_UNREADABLE for a wrong key or name, altered content or an unknown format.
 */
export function decryptObject(body: string, { object, key }: Pick<EncryptedObjectRef, 'object' | 'key'>): Buffer {
  const [version, nonce, ciphertext, ...more] = body.split('.');
  if (version !== format || !nonce || !ciphertext || more.length > 0) throw unreadable(object);
  const bytes = Buffer.from(ciphertext, 'base64url');
  try {
    const decipher = createDecipheriv('aes-256-gcm', Buffer.from(key, 'base64'), Buffer.from(nonce, 'base64url'), {
      authTagLength: tagLength,
    });
    decipher.setAAD(Buffer.from(`${format}\n${object}`));
    decipher.setAuthTag(bytes.subarray(-tagLength));
    return Buffer.concat([decipher.update(bytes.subarray(0, -tagLength)), decipher.final()]);
  } catch {
    throw unreadable(object);
  }
}

const unreadable = (object: string) =>
  new LockkeeperError({
    code: 'SEAL_UNREADABLE',
    message: `Cannot decrypt object ${object}: the key is wrong or the object was altered.`,
  });
