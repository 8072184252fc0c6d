import type { z } from 'zod';
import type { Objects } from '../ports/objects.ts';
import { open, seal } from '../secrets/seal.ts';
import { closedLetter, type hello, input, letterKey, letterSeal, type Mailbox, privateKeyOf, publicKeyOf } from './mailbox.ts';
import type { ToolOutcome, ToolWork } from './tool-work.ts';

/** The job's side of the mailbox. */
export interface JobMailbox {
  /** Returns the work, undefined if it has not arrived yet, or `closed` if it never will. */
  input(): Promise<ToolWork | 'closed' | undefined>;
  /** Closes the input. If work arrived first, returns that work, and the job must run it. */
  giveUp(): Promise<ToolWork | 'closed'>;
  isCancelled(): Promise<boolean>;
  /** Writes the encrypted outcome. Call it only after the tool has exited. */
  answer(outcome: ToolOutcome): Promise<void>;
}

/** `job` is the runner's id for this process. */
export interface JobEnd {
  readonly objects: Pick<Objects, 'get' | 'put'>;
  readonly job: string;
  random(count: number): Uint8Array;
}

/**
 * Claims the mailbox by writing `hello`. Returns undefined if another process claimed it or the job was cancelled before it started.
 * @throws LockkeeperError STORE_UNREACHABLE
 */
export async function openJobMailbox({ objects, job, random }: JobEnd, box: Mailbox): Promise<JobMailbox | undefined> {
  const own = privateKeyOf(random(32));
  const body = JSON.stringify({ format: 1, key: publicKeyOf(own), job } satisfies z.infer<typeof hello>);
  const said = await objects.put(letterKey(box, 'hello'), body, { ifAbsent: true });
  // The body contains this process's unique key, so it can recognize its own write after a lost response.
  if (!said.stored && (await objects.get(letterKey(box, 'hello')))?.body !== body) return undefined;

  let worker: string | undefined;
  const nonce = () => random(12);
  async function read(): Promise<ToolWork | 'closed' | undefined> {
    const found = await objects.get(letterKey(box, 'input'));
    if (!found) return undefined;
    const letter = input.parse(JSON.parse(found.body));
    if ('closed' in letter) return 'closed';
    worker = letter.key;
    return JSON.parse(open(letterSeal(box, 'input', own, letter.key, nonce), letter.sealed, letterKey(box, 'input'))) as ToolWork;
  }

  return {
    input: read,
    async giveUp() {
      await objects.put(letterKey(box, 'input'), closedLetter, { ifAbsent: true });
      return (await read()) ?? 'closed';
    },
    isCancelled: async () => (await objects.get(letterKey(box, 'cancel'))) !== undefined,
    async answer(outcome) {
      if (worker === undefined) throw new Error('cannot send an outcome before receiving input');
      const place = letterKey(box, 'result');
      const sealed = seal(letterSeal(box, 'result', own, worker, nonce), JSON.stringify(outcome), place);
      await objects.put(place, JSON.stringify({ format: 1, sealed }), { ifAbsent: true });
    },
  };
}
