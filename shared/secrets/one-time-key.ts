/**
 * Encryption to a key pair that one process makes for one message: X25519, HKDF-SHA256, then the AES-256-GCM of
 * `encryption.ts`.
 */

import {
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyObject,
  randomBytes,
} from 'node:crypto';
import { usageError } from '../errors/error.ts';
import { decrypt, encrypt } from './encryption.ts';
import type { EncryptionKey } from './keys.ts';

/** `sender` is the public half of the sender's own one-time key. */
export interface EncryptedMessage {
  readonly sender: string;
  readonly ciphertext: string;
}

export interface OneTimeKey {
  /** In base64url. */
  readonly publicKey: string;
  /**
   * @throws LockkeeperError SEAL_UNREADABLE if the message was modified, or made for another key or other associated
   * data.
   */
  decrypt(message: EncryptedMessage, associatedData: string): string;
}

/** The private key cannot be read from the result, so nothing can store or print it. */
export function createOneTimeKey(): OneTimeKey {
  const { publicKey, privateKey } = freshPair();
  return {
    publicKey,
    decrypt: ({ sender, ciphertext }, associatedData) =>
      decrypt(agree(privateKey, sender, `${sender} ${publicKey}`), ciphertext, associatedData),
  };
}

/**
 * The sender's key is dropped, so no key of the installation can decrypt the result.
 * @throws LockkeeperError USAGE for an invalid key.
 */
export function encryptTo(recipient: string, plaintext: string, associatedData: string): EncryptedMessage {
  const { publicKey: sender, privateKey } = freshPair();
  const key = agree(privateKey, recipient, `${sender} ${recipient}`);
  return { sender, ciphertext: encrypt(key, plaintext, associatedData) };
}

function freshPair(): { publicKey: string; privateKey: KeyObject } {
  const { publicKey, privateKey } = generateKeyPairSync('x25519');
  return {
    publicKey: publicKey.export({ type: 'spki', format: 'der' }).subarray(-32).toString('base64url'),
    privateKey,
  };
}

function agree(privateKey: KeyObject, other: string, publicKeys: string): EncryptionKey {
  const key = hkdfSync('sha256', sharedSecret(privateKey, other), publicKeys, 'lockkeeper one-time key', 32);
  return { id: 'once', key: new Uint8Array(key), nonce: () => randomBytes(12) };
}

/** OpenSSL refuses a point of small order, with which anyone could compute the secret. */
function sharedSecret(privateKey: KeyObject, x: string): Buffer {
  try {
    const publicKey = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'X25519', x } });
    return diffieHellman({ privateKey, publicKey });
  } catch {
    throw usageError('The one-time key is not a valid X25519 public key.', 'Run the command again.');
  }
}
