import type { z } from 'zod';
import { tryParseJson } from '../../json/json-value.ts';
import type { JobOutcome, JobResult, JobWork } from '../../model/iac/tool-work.ts';
import type { Objects } from '../../ports/objects.ts';
import { decrypt, encrypt } from '../../secrets/encryption.ts';
import type { EncryptionKey } from '../../secrets/keys.ts';
import {
  cancel,
  closedMessage,
  deriveMessageKey,
  hello,
  input,
  type Mailbox,
  mailboxKey,
  publicKeyOf,
  result,
  workerKey,
} from './mailbox.ts';
import { parseJobOutcome } from './outcome-codec.ts';

/** Dependencies for the worker's end of a mailbox. Workers need only the installation's key. */
export interface MailboxPorts {
  readonly objects: Pick<Objects, 'get' | 'put'>;
  readonly keys: { readonly sealing: EncryptionKey };
}

/** Returns undefined for an invalid message, which untrusted code in the job may have written. */
const tryParse = <T extends z.ZodType>(schema: T, body: string): z.infer<T> | undefined =>
  schema.safeParse(tryParseJson(body)).data;

/**
 * Returns the id and public key of the process that claimed the token (both empty if `hello` is invalid), `closed` if none may claim it, or
 * undefined if none has yet.
 */
export async function readHello(
  { objects }: MailboxPorts,
  mailbox: Mailbox,
): Promise<{ readonly job: string; readonly key: string } | 'closed' | undefined> {
  const found = await objects.get(mailboxKey(mailbox, 'hello'));
  if (!found) return undefined;
  const message = tryParse(hello, found.body) ?? { job: '', key: '' };
  return 'closed' in message ? 'closed' : message;
}

/** Encrypts the work for the process that sent `hello`. Does nothing if the input is already written or closed. */
export async function sendInput(
  { objects, keys }: MailboxPorts,
  mailbox: Mailbox,
  to: { readonly key: string },
  work: JobWork,
): Promise<void> {
  const privateKey = workerKey(keys.sealing, mailbox.token);
  const objectKey = mailboxKey(mailbox, 'input');
  const sealed = encrypt(
    deriveMessageKey(mailbox, 'input', privateKey, to.key, () => keys.sealing.nonce()),
    JSON.stringify(work),
    objectKey,
  );
  const body = JSON.stringify({ format: inputFormat(work), key: publicKeyOf(privateKey), sealed });
  await objects.put(objectKey, body, { ifAbsent: true });
}

/**
 * During a deployment or its rollback, a build can run older code than the worker. That would ignore these fields, and
 * apply a whole stack instead of its targets, or a stack without its generated files.
 */
const inputFormat = (work: JobWork): 1 | 2 =>
  'targeting' in work || ('setup' in work && work.tool !== 'command') ? 2 : 1;

/** `closed` means that the job will never receive work. */
export async function readInput({ objects }: MailboxPorts, mailbox: Mailbox): Promise<'given' | 'closed' | undefined> {
  const found = await objects.get(mailboxKey(mailbox, 'input'));
  if (!found) return undefined;
  const message = tryParse(input, found.body);
  return message && 'closed' in message ? 'closed' : 'given';
}

/** Marks a slot as closed, unless it is already written. */
export async function closeSlot(
  { objects }: MailboxPorts,
  mailbox: Mailbox,
  message: 'hello' | 'input',
): Promise<void> {
  await objects.put(mailboxKey(mailbox, message), closedMessage, { ifAbsent: true });
}

/** Asks the job to stop its tool. Returns the time of the first request, epoch ms. */
export async function requestCancel(ports: MailboxPorts, mailbox: Mailbox, now: number): Promise<number> {
  const put = await ports.objects.put(mailboxKey(mailbox, 'cancel'), JSON.stringify({ format: 1, at: now }), {
    ifAbsent: true,
  });
  return put.stored ? now : ((await readCancel(ports, mailbox)) ?? now);
}

/** The time of the first request to stop the job, epoch ms, if there was one. */
export async function readCancel({ objects }: MailboxPorts, mailbox: Mailbox): Promise<number | undefined> {
  const found = await objects.get(mailboxKey(mailbox, 'cancel'));
  return found && (tryParse(cancel, found.body)?.at ?? 0);
}

/**
 * Returns the job's outcome, if written. `unreadable` means it is invalid or the installation's key has changed. That does not prove the job
 * has ended, because untrusted code runs in it.
 */
export async function readOutcome<R extends JobResult>(
  ports: MailboxPorts,
  mailbox: Mailbox,
  schema: z.ZodType<R>,
): Promise<JobOutcome<R> | 'unreadable' | undefined> {
  const found = await ports.objects.get(mailboxKey(mailbox, 'result'));
  if (!found) return undefined;
  const from = await readHello(ports, mailbox);
  if (from === undefined || from === 'closed') return undefined;
  // The keys may have been rotated while the job ran.
  for (const sealing of [ports.keys.sealing, ...(ports.keys.sealing.previous ?? [])]) {
    try {
      const { sealed } = result.parse(JSON.parse(found.body));
      const key = deriveMessageKey(mailbox, 'result', workerKey(sealing, mailbox.token), from.key, () =>
        sealing.nonce(),
      );
      return parseJobOutcome(decrypt(key, sealed, mailboxKey(mailbox, 'result')), schema) ?? 'unreadable';
    } catch {
      // Try the next key.
    }
  }
  return 'unreadable';
}
