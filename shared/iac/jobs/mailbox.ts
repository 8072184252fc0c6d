/**
 * A tool job and its line worker communicate through write-once objects (P9). The job writes `hello` to claim the token and publish its
 * key. The worker writes the encrypted `input` and, to stop the tool, `cancel`. The job writes the encrypted `result`.
 * To stop a job early, a worker writes "closed" as `hello` or `input`. A late process or stalled worker then finds the slot taken, so only a
 * job that has `input` must be stopped and waited for. Only `progress` is written more than once: see progress-report.ts.
 */
import { createHmac, createPrivateKey, createPublicKey, diffieHellman, hkdfSync, type KeyObject } from 'node:crypto';
import { z } from 'zod';
import { sha256 } from '../../json/sha256.ts';
import type { ToolPurpose } from '../../ports/tool-runner.ts';
import type { EncryptionKey } from '../../secrets/keys.ts';

/** `waiting`, `exit` and `job-<place>` exist only for shared builds: see build-list.ts. */
export type MailboxSlot =
  'hello' | 'input' | 'cancel' | 'result' | 'progress' | 'state' | 'answer' | 'waiting' | 'exit' | `job-${number}`;

/** Identifies a job's mailbox. A job's IAM role can only access mailboxes with the same purpose. */
export interface Mailbox {
  readonly purpose: ToolPurpose;
  readonly token: string;
}

export const mailboxKey = ({ purpose, token }: Mailbox, slot: MailboxSlot): string =>
  `tools/${purpose}/${token}/${slot}`;

const format = z.literal(1);
const closed = z.strictObject({ format, closed: z.literal(true) });

/** `job` is the runner's id for the process, used to stop it. */
export const hello = z.union([closed, z.strictObject({ format, key: z.string(), job: z.string() })]);
/** Format 2 marks work that an older job would misread: see `inputFormat`. */
export const input = z.union([
  closed,
  z.strictObject({ format: z.literal([1, 2]), key: z.string(), sealed: z.string() }),
]);
export const cancel = z.strictObject({ format, at: z.number() });
export const result = z.strictObject({ format, sealed: z.string() });

export const closedMessage = JSON.stringify({ format: 1, closed: true } satisfies z.infer<typeof closed>);

/** A 32-byte X25519 public key in base64url. */
export type PublicKey = string;

// DER prefixes for raw X25519 keys (RFC 8410).
const privatePrefix = Buffer.from('302e020100300506032b656e04220420', 'hex');
const publicPrefix = Buffer.from('302a300506032b656e032100', 'hex');

/** Builds an X25519 private key from 32 secret bytes. */
export const privateKeyOf = (seed: Uint8Array): KeyObject =>
  createPrivateKey({ key: Buffer.concat([privatePrefix, seed]), format: 'der', type: 'pkcs8' });

export const publicKeyOf = (key: KeyObject): PublicKey =>
  createPublicKey(key).export({ format: 'der', type: 'spki' }).subarray(publicPrefix.length).toString('base64url');

/** Derives the worker's mailbox key from the installation's key, so that any later worker can decrypt the result without a stored key. */
export const workerKey = (sealing: EncryptionKey, token: string): KeyObject =>
  privateKeyOf(createHmac('sha256', sealing.key).update(`lockkeeper key of a mailbox\n${token}`).digest());

/** Derives a message's encryption key with X25519 and HKDF. The worker and the job get the same key. */
export function deriveMessageKey(
  mailbox: Mailbox,
  slot: 'input' | 'result' | 'progress',
  own: KeyObject,
  other: PublicKey,
  nonce: () => Uint8Array,
): EncryptionKey {
  const publicKey = createPublicKey({
    key: Buffer.concat([publicPrefix, Buffer.from(other, 'base64url')]),
    format: 'der',
    type: 'spki',
  });
  const sharedSecret = diffieHellman({ privateKey: own, publicKey });
  const publicKeys = [publicKeyOf(own), other].sort().join('\n');
  const key = new Uint8Array(
    hkdfSync(
      'sha256',
      sharedSecret,
      mailbox.token,
      `lockkeeper mailbox, ${mailboxKey(mailbox, slot)}\n${publicKeys}`,
      32,
    ),
  );
  return {
    id: sha256(`lockkeeper mailbox key id\n${publicKeys}`).slice(0, 8),
    key,
    nonce,
  };
}
