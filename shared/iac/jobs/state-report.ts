/**
 * Lets a first apply have its state judged without ending (P9). The job writes what it found as `state`, and the worker writes `answer`
 * once the ledger records that state. Without an answer the job ends with `state-unexpected`, and the worker starts another.
 */
import { z } from 'zod';
import { tryParseJson } from '../../json/json-value.ts';
import type { StateFacts } from '../../model/iac/state-facts.ts';
import type { StateLimits } from '../../model/iac/tool-work.ts';
import type { Objects } from '../../ports/objects.ts';
import { type Mailbox, mailboxKey } from './mailbox.ts';
import { stateFacts } from './outcome-codec.ts';

type Bucket = Pick<Objects, 'get' | 'put'>;

/** Three of the worker's longest pauses between two polls. */
export const answerWaitMs = 30_000;

const report = z.object({ format: z.literal(1), found: stateFacts });
const answer = z.object({
  format: z.literal(1),
  limits: z.object({
    expects: z.string().optional(),
    deletable: z.array(z.string()).optional(),
    takesOver: z.literal(true).optional(),
  }),
});

async function write(objects: Bucket, key: string, message: object): Promise<void> {
  await objects.put(key, JSON.stringify({ format: 1, ...message }), { ifAbsent: true });
}

export const sendStateReport = (objects: Bucket, mailbox: Mailbox, found: StateFacts): Promise<void> =>
  write(objects, mailboxKey(mailbox, 'state'), { found });

/** Undefined also for an invalid report, which the commit's code may have written. */
export async function readStateReport(objects: Bucket, mailbox: Mailbox): Promise<StateFacts | undefined> {
  const stored = await objects.get(mailboxKey(mailbox, 'state'));
  return stored && (report.safeParse(tryParseJson(stored.body)).data?.found as StateFacts | undefined);
}

/** @param limits without `expects`, tells the job to end. */
export const sendAnswer = (objects: Bucket, mailbox: Mailbox, limits: StateLimits): Promise<void> =>
  write(objects, mailboxKey(mailbox, 'answer'), { limits });

export async function readAnswer(objects: Bucket, mailbox: Mailbox): Promise<StateLimits | undefined> {
  const stored = await objects.get(mailboxKey(mailbox, 'answer'));
  return stored && ((answer.safeParse(tryParseJson(stored.body)).data?.limits ?? {}) as StateLimits);
}
