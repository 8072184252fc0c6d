/**
 * The list of jobs that one shared build runs (P9). It is a row of write-once objects under the build's token. A worker
 * adds a job by writing its token to the first free place, and the build ends the list by writing "closed" there. So a
 * job that arrives while the build exits is either on the list, or learns that it is not. The list's `hello` names the
 * one build that serves it.
 */
import { z } from 'zod';
import { tryParseJson } from '../../json/json-value.ts';
import type { Objects } from '../../ports/objects.ts';
import type { MemoryNeed } from '../../ports/tool-runner.ts';
import { closedMessage, type Mailbox, mailboxKey } from './mailbox.ts';
import { memoryNeed } from './memory-need.ts';
import { parseToolToken } from './tool-token.ts';

export type ListObjects = Pick<Objects, 'get' | 'put'>;

const listed = z.object({ token: z.string().refine((token) => parseToolToken(token) !== undefined) });
const needing = z.object({ need: memoryNeed });
const named = z.object({ job: z.string() });

/** A stack's own code can write to the list too, so an invalid entry counts as the end of the list. */
const entryOf = (body: string): string => listed.safeParse(tryParseJson(body)).data?.token ?? 'closed';
const buildOf = (body: string): string => named.safeParse(tryParseJson(body)).data?.job ?? '';

/** Returns what the object holds afterwards. */
async function writeOnce(objects: ListObjects, key: string, body: string): Promise<string> {
  if ((await objects.put(key, body, { ifAbsent: true })).stored) return body;
  return (await objects.get(key))?.body ?? closedMessage;
}

/** Returns a job's token, `closed`, or undefined if the place is free. */
export async function readEntry(objects: ListObjects, list: Mailbox, place: number): Promise<string | undefined> {
  const found = await objects.get(mailboxKey(list, `job-${place}`));
  return found && entryOf(found.body);
}

/** Writes a job's token or `closed` if the place is free. Returns what the place holds afterwards. */
export async function fillEntry(
  objects: ListObjects,
  list: Mailbox,
  place: number,
  entry: string,
  need?: MemoryNeed,
): Promise<string> {
  const body = entry === 'closed' ? closedMessage : JSON.stringify({ format: 1, token: entry, need });
  return entryOf(await writeOnce(objects, mailboxKey(list, `job-${place}`), body));
}

/** What the job in this place needs. Undefined if an earlier version has listed it. */
export async function readNeed(objects: ListObjects, list: Mailbox, place: number): Promise<MemoryNeed | undefined> {
  const found = await objects.get(mailboxKey(list, `job-${place}`));
  return found && needing.safeParse(tryParseJson(found.body)).data?.need;
}

/** Records that a shared build had no memory for a job when it took it from the list. The job's `hello` ends that wait. */
export async function writeWaiting(objects: ListObjects, mailbox: Mailbox): Promise<void> {
  await objects.put(mailboxKey(mailbox, 'waiting'), JSON.stringify({ format: 1 }), { ifAbsent: true });
}

export const hasWaited = async (objects: ListObjects, mailbox: Mailbox): Promise<boolean> =>
  (await objects.get(mailboxKey(mailbox, 'waiting'))) !== undefined;

/** The runner's id of the build that serves the list, once there is one. */
export async function readListBuild(objects: ListObjects, list: Mailbox): Promise<string | undefined> {
  const found = await objects.get(mailboxKey(list, 'hello'));
  return found && buildOf(found.body);
}

/** Proposes a build for the list, and returns the first that was proposed. */
export const nameListBuild = async (objects: ListObjects, list: Mailbox, job: string): Promise<string> =>
  buildOf(await writeOnce(objects, mailboxKey(list, 'hello'), JSON.stringify({ format: 1, job })));

/** Records that a shared build has finished with a job, or will never run it. */
export async function writeExit(objects: ListObjects, mailbox: Mailbox, job: string): Promise<void> {
  await objects.put(mailboxKey(mailbox, 'exit'), JSON.stringify({ format: 1, job }), { ifAbsent: true });
}

/** Whether this build has written the job's `exit`. Another build's says nothing about the job's process. */
export async function hasExited(objects: ListObjects, mailbox: Mailbox, job: string): Promise<boolean> {
  const found = await objects.get(mailboxKey(mailbox, 'exit'));
  return found !== undefined && buildOf(found.body) === job;
}
