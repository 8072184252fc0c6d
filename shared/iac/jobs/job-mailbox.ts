import type { z } from 'zod';
import type { JobProgress } from '../../model/iac/job-progress.ts';
import type { JobOutcome, JobWork } from '../../model/iac/tool-work.ts';
import type { Objects } from '../../ports/objects.ts';
import { decrypt, encrypt } from '../../secrets/encryption.ts';
import {
  closedMessage,
  deriveMessageKey,
  type hello,
  input,
  type Mailbox,
  mailboxKey,
  privateKeyOf,
  publicKeyOf,
} from './mailbox.ts';
import { outcomeCodec } from './outcome-codec.ts';

/** The job's end of the mailbox. */
export interface JobMailbox {
  /** Returns the work, undefined if it has not arrived yet, or `closed` if it never will. */
  input(): Promise<JobWork | 'closed' | undefined>;
  /** Closes the input. If work arrived first, returns that work, and the job must run it. */
  giveUp(): Promise<JobWork | 'closed'>;
  isCancelled(): Promise<boolean>;
  /** Replaces the encrypted progress report. Call it once at a time. @throws if the report may not have been stored. */
  sendProgress(progress: JobProgress): Promise<void>;
  /** Writes the encrypted outcome. Call it only after the tool has exited. */
  sendOutcome(outcome: JobOutcome): Promise<void>;
}

/** `job` is the runner's id for this process. */
export interface JobMailboxOptions {
  readonly objects: Pick<Objects, 'get' | 'put'>;
  readonly job: string;
  random(count: number): Uint8Array;
}

/**
 * Claims the mailbox by writing `hello`. Returns undefined if another process claimed it or the job was cancelled before it started.
 * @throws LockkeeperError STORE_UNREACHABLE
 */
export async function openJobMailbox(
  { objects, job, random }: JobMailboxOptions,
  mailbox: Mailbox,
): Promise<JobMailbox | undefined> {
  const privateKey = privateKeyOf(random(32));
  const body = JSON.stringify({ format: 1, key: publicKeyOf(privateKey), job } satisfies z.infer<typeof hello>);
  const claim = await objects.put(mailboxKey(mailbox, 'hello'), body, { ifAbsent: true });
  // The body contains this process's unique key, so it can recognize its own write after a lost response.
  if (!claim.stored && (await objects.get(mailboxKey(mailbox, 'hello')))?.body !== body) return undefined;

  let worker: string | undefined;
  const nonce = () => random(12);
  async function read(): Promise<JobWork | 'closed' | undefined> {
    const found = await objects.get(mailboxKey(mailbox, 'input'));
    if (!found) return undefined;
    const message = input.parse(JSON.parse(found.body));
    if ('closed' in message) return 'closed';
    worker = message.key;
    return JSON.parse(
      decrypt(
        deriveMessageKey(mailbox, 'input', privateKey, message.key, nonce),
        message.sealed,
        mailboxKey(mailbox, 'input'),
      ),
    ) as JobWork;
  }

  function seal(slot: 'result' | 'progress', message: unknown): string {
    if (worker === undefined) throw new Error('cannot send an outcome before receiving input');
    const key = deriveMessageKey(mailbox, slot, privateKey, worker, nonce);
    return JSON.stringify({ format: 1, sealed: encrypt(key, JSON.stringify(message), mailboxKey(mailbox, slot)) });
  }

  let etag: string | undefined;
  return {
    input: read,
    async giveUp() {
      await objects.put(mailboxKey(mailbox, 'input'), closedMessage, { ifAbsent: true });
      return (await read()) ?? 'closed';
    },
    isCancelled: async () => (await objects.get(mailboxKey(mailbox, 'cancel'))) !== undefined,
    async sendProgress(progress) {
      const name = mailboxKey(mailbox, 'progress');
      const put = await objects.put(name, seal('progress', progress), etag ? { ifMatch: etag } : { ifAbsent: true });
      // An earlier write whose response was lost has changed the ETag.
      etag = put.stored ? put.etag : (await objects.get(name))?.etag;
      if (!put.stored) throw new Error('the progress report was not stored');
    },
    async sendOutcome(outcome) {
      const body = seal('result', outcomeCodec.encode(outcome));
      await objects.put(mailboxKey(mailbox, 'result'), body, { ifAbsent: true });
    },
  };
}
