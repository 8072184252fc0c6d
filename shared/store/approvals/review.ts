/** Where `approve_on_pull_request` finds a pull request's preview and a scope's latest request (P7). */

import { RetryLater } from '../../errors/error.ts';
import { hasRequest, type Run, type RunWithRequest, requestKeyOf, runScope } from '../../model/run/run.ts';
import { absent, equal, type Item, type Key, present, type Table } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { approvalRequestKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { isoNow } from '../../time/timestamps.ts';
import { isNewer } from '../runs/open-runs.ts';
import { runTtl } from '../runs/run-log.ts';
import { readIntactRun } from '../runs/run-store.ts';
import { closeApprovalRequest } from './approval-request.ts';

type Writes = Pick<BasePorts, 'table' | 'ids' | 'clock'>;

const keyOf = (run: Run, sk: string): Key => ({ pk: `REVIEW#${runScope(run)}`, sk });
const pullKey = (run: Run, pullRequest: number): Key => keyOf(run, `PULL#${pullRequest}`);
const requestsKey = (run: Run): Key => keyOf(run, 'REQUESTS');

/**
 * A preview's request has its own index prefix, because nothing waits for it and lists of pending approvals must not
 * read it.
 */
export async function openReviewRequest(ports: Writes, run: RunWithRequest): Promise<void> {
  const { q, digest, expiresAt } = run.approval.request;
  const { environment, scope, progress } = run;
  const listed = { repo: run.repository.id, order: `review#${digest}#${run.id}`, ttl: runTtl(ports.clock.now()) };
  const request = { run: run.id, q, digest, expiresAt, askedAt: isoNow(ports.clock), report: progress.report };
  const put = { ...request, ...listed, format: 1, state: 'open', environment, scope };
  await write(ports, approvalRequestKey(digest, run.id, q), { put }, absent);
}

/** Finds the open requests of merge previews by digest prefix. The index can lag. */
export const findReviewRequests = (table: Table, repository: string, digestPrefix: string): Promise<Item[]> =>
  table.list({ index: 'repo', partition: repository, prefix: `review#${digestPrefix}` });

/**
 * Makes the run its pull request's only preview that can be approved, unless a newer one is. Closes the other one's
 * request.
 */
export async function replaceReview(ports: Writes, run: Run, pullRequest: number): Promise<void> {
  const item = await ports.table.get(pullKey(run, pullRequest));
  if (item?.['run'] === run.id) return;
  const former = item && (await readIntactRun(ports.table, String(item['run'])));
  const outdated = former && former.request.startedAt > run.request.startedAt ? run : former;
  if (outdated && hasRequest(outdated)) await closeApprovalRequest(ports, requestKeyOf(outdated));
  if (outdated !== run) await swap(ports, pullKey(run, pullRequest), item, { run: run.id });
}

/** @throws RetryLater if the item changed since it was read. */
async function swap(ports: Writes, key: Key, read: Item | undefined, fields: object): Promise<void> {
  const put = { ...fields, format: 1, ttl: runTtl(ports.clock.now()) };
  if (!(await write(ports, key, { put }, read ? equal('writeId', String(read['writeId'])) : absent)).won)
    throw new RetryLater(`${key.pk} ${key.sk} was changed by another run`, 0);
}

/** The latest merge preview of a pull request, for the plan and environment of `run`. */
export async function readReview(table: Table, run: Run, pullRequest: number): Promise<Run | undefined> {
  const item = await table.get(pullKey(run, pullRequest));
  return item && readIntactRun(table, String(item['run']));
}

/**
 * Records which release compared its plan with the preview's. Once that has made its request, no other release looks at
 * the preview.
 */
export async function markReviewTaken(ports: Writes, preview: RunWithRequest, by: Run): Promise<void> {
  const { digest, q } = preview.approval.request;
  await write(ports, approvalRequestKey(digest, preview.id, q), { set: { takenBy: by.id } }, present);
}

/** Runs that plan at the same time may register before they have a request, so a few are kept. */
const maxRemembered = 20;

/**
 * Remembers that the run is about to make a request, and returns the latest older run of its scope that has made one.
 */
export async function registerRequest(ports: Writes, run: Run): Promise<RunWithRequest | undefined> {
  const item = await ports.table.get(requestsKey(run));
  const known = (item?.['runs'] ?? []) as readonly string[];
  if (!known.includes(run.id))
    await swap(ports, requestsKey(run), item, { runs: [run.id, ...known].slice(0, maxRemembered) });
  const others = await Promise.all(known.filter((id) => id !== run.id).map((id) => readIntactRun(ports.table, id)));
  // A run that cannot be read may have been rejected, so no decision from before it carries over.
  const unknown = others.indexOf(undefined);
  return (unknown === -1 ? others : others.slice(0, unknown))
    .flatMap((other) => (other && hasRequest(other) && !isLater(other, run, known) ? [other] : []))
    .sort((one, other) => (isLater(one, other, known) ? -1 : 1))[0];
}

/** Runs that started in the same millisecond are in the order of their registration, newest first. */
const isLater = (one: Run, other: Run, known: readonly string[]): boolean =>
  one.request.startedAt === other.request.startedAt
    ? known.indexOf(one.id) < known.indexOf(other.id)
    : isNewer(one, other);
