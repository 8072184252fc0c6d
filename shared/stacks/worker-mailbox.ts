import type { z } from 'zod';
import type { Objects } from '../ports/objects.ts';
import type { SealingKey } from '../secrets/keys.ts';
import { open, seal } from '../secrets/seal.ts';
import { cancel, closedLetter, hello, input, letterKey, letterSeal, type Mailbox, publicKeyOf, result, workerKey } from './mailbox.ts';
import { outcomeOf } from './outcome-schema.ts';
import type { ToolOutcome, ToolWork } from './tool-work.ts';

/** Dependencies for the worker's side of a mailbox. Workers need only the installation's key. */
export interface WorkerEnd {
  readonly objects: Pick<Objects, 'get' | 'put'>;
  readonly keys: { readonly sealing: SealingKey };
}

/** Returns undefined for an invalid message, which untrusted code in the job may have written. */
function parsed<T extends z.ZodType>(schema: T, body: string): z.infer<T> | undefined {
  try {
    return schema.safeParse(JSON.parse(body)).data;
  } catch {
    return undefined;
  }
}

/**
 * Returns the id and public key of the process that claimed the token (both empty if `hello` is invalid), `closed` if none may claim it, or
 * undefined if none has yet.
 */
export async function readHello({ objects }: WorkerEnd, box: Mailbox): Promise<{ readonly job: string; readonly key: string } | 'closed' | undefined> {
  const found = await objects.get(letterKey(box, 'hello'));
  if (!found) return undefined;
  const letter = parsed(hello, found.body) ?? { job: '', key: '' };
  return 'closed' in letter ? 'closed' : letter;
}

/** Encrypts the work for the process that sent `hello`. Does nothing if the input is already written or closed. */
export async function handOver({ objects, keys }: WorkerEnd, box: Mailbox, to: { readonly key: string }, work: ToolWork): Promise<void> {
  const own = workerKey(keys.sealing, box.token);
  const place = letterKey(box, 'input');
  const sealed = seal(
    letterSeal(box, 'input', own, to.key, () => keys.sealing.nonce()),
    JSON.stringify(work),
    place,
  );
  await objects.put(place, JSON.stringify({ format: 1, key: publicKeyOf(own), sealed }), { ifAbsent: true });
}

/** `closed` means that the job will never receive work. */
export async function readInput({ objects }: WorkerEnd, box: Mailbox): Promise<'given' | 'closed' | undefined> {
  const found = await objects.get(letterKey(box, 'input'));
  if (!found) return undefined;
  const letter = parsed(input, found.body);
  return letter && 'closed' in letter ? 'closed' : 'given';
}

/** Marks a slot as closed, unless it is already written. */
export async function closeLetter({ objects }: WorkerEnd, box: Mailbox, letter: 'hello' | 'input'): Promise<void> {
  await objects.put(letterKey(box, letter), closedLetter, { ifAbsent: true });
}

/** Asks the job to stop its tool. Returns the time of the first request, epoch ms. */
export async function askForEnd({ objects }: WorkerEnd, box: Mailbox, now: number): Promise<number> {
  const put = await objects.put(letterKey(box, 'cancel'), JSON.stringify({ format: 1, at: now }), { ifAbsent: true });
  if (put.stored) return now;
  const found = await objects.get(letterKey(box, 'cancel'));
  return found ? (parsed(cancel, found.body)?.at ?? 0) : now;
}

/**
 * Returns the job's outcome, if written. `unreadable` means it is invalid or the installation's key has changed. That does not prove the job
 * has ended, because untrusted code runs in it.
 */
export async function readResult(end: WorkerEnd, box: Mailbox): Promise<ToolOutcome | 'unreadable' | undefined> {
  const found = await end.objects.get(letterKey(box, 'result'));
  if (!found) return undefined;
  const from = await readHello(end, box);
  if (from === undefined || from === 'closed') return undefined;
  try {
    const { sealed } = result.parse(JSON.parse(found.body));
    const key = letterSeal(box, 'result', workerKey(end.keys.sealing, box.token), from.key, () => end.keys.sealing.nonce());
    return outcomeOf(open(key, sealed, letterKey(box, 'result'))) ?? 'unreadable';
  } catch {
    return 'unreadable';
  }
}
