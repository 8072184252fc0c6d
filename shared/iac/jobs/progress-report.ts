/**
 * A running job replaces the mailbox's `progress`, encrypted like its result (P9). No decision depends on it: a report that is lost, late or
 * invalid only leaves an earlier one on display.
 */
import { z } from 'zod';
import { tryParseJson } from '../../json/json-value.ts';
import { type JobProgress, progressLimits } from '../../model/iac/job-progress.ts';
import { decrypt } from '../../secrets/encryption.ts';
import { deriveMessageKey, type Mailbox, mailboxKey, result, workerKey } from './mailbox.ts';
import { type MailboxPorts, readHello } from './worker-mailbox.ts';

const count = z.int().min(0).max(1_000_000);

const progress = z.object({
  output: z.object({ text: z.string().max(progressLimits.sentOutput), isCut: z.boolean() }),
  resources: z
    .object({
      done: count,
      total: count,
      active: count,
      addresses: z.array(z.string().max(progressLimits.addressLength)).max(progressLimits.addresses),
    })
    .refine(({ done, active, total, addresses }) => done + active <= total && addresses.length <= active)
    .optional(),
}) satisfies z.ZodType<JobProgress>;

/**
 * The job's latest report and its id. Undefined if there is none, if its id is `known`, or if it is invalid, since untrusted code runs in the job.
 * @throws LockkeeperError STORE_UNREACHABLE
 */
export async function readProgress(
  ports: MailboxPorts,
  mailbox: Mailbox,
  known?: string,
): Promise<(JobProgress & { readonly id: string }) | undefined> {
  const name = mailboxKey(mailbox, 'progress');
  const found = await ports.objects.get(name);
  const id = `${mailbox.token} ${found?.etag}`;
  const from = found && id !== known ? await readHello(ports, mailbox) : undefined;
  if (!found || from === undefined || from === 'closed') return undefined;
  const { sealing } = ports.keys;
  for (const one of [sealing, ...(sealing.previous ?? [])]) {
    try {
      const key = deriveMessageKey(mailbox, 'progress', workerKey(one, mailbox.token), from.key, () => one.nonce());
      const { sealed } = result.parse(tryParseJson(found.body));
      return { ...progress.parse(tryParseJson(decrypt(key, sealed, name))), id };
    } catch {
      // The keys may have been rotated while the job ran.
    }
  }
  return undefined;
}
