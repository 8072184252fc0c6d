import { sha256Bytes } from '../../json/sha256.ts';
import { number, oneOf, record, text } from '../../json/shape.ts';
import { damagedRunItem } from '../../model/run/lines/run-line-codec.ts';
import { absent, all, any, below, equal, type Item, type Key, lacks, present, type Table } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { approvalRequestKey, planPartition } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { isoNow } from '../../time/timestamps.ts';

/** A request to approve one plan digest for one run. `q` numbers the run's requests; each decision belongs to exactly one. */
export interface ApprovalRequest {
  readonly run: string;
  readonly q: number;
  readonly digest: string;
  readonly state: 'open' | 'closed';
  readonly askedAt: string;
  /** When it was last closed. Absent in requests from older versions. */
  readonly closedAt?: string;
  /** Epoch ms. */
  readonly expiresAt: number;
  /** Set once `expiresAt` has been moved for a release window. */
  readonly originalExpiresAt?: number;
  /** The Step Functions task token and when its state was entered (ISO 8601). Never show the token to users. */
  readonly token?: string;
  readonly entered?: string;
  /** Object key of the masked report shown to approvers. Absent in requests from older versions. */
  readonly report?: string;
  /** Only for a merge preview: the release that compared its own plan with this one. */
  readonly takenBy?: string;
}

/** A request id short enough for a check button. A second request for the same plan gets a different tag. */
export const approvalRequestTag = ({ run, q }: Pick<ApprovalRequest, 'run' | 'q'>): string =>
  sha256Bytes(`${run}#${q}`).toString('base64url').slice(0, 6);

export interface ApprovalTarget {
  readonly repository: string;
  readonly environment: string;
  readonly scope: string;
}

/** Creates the request if absent and indexes it by repository and digest. The digest must already be in the run item (P2). */
export async function openApprovalRequest(
  writer: Writer,
  request: Omit<ApprovalRequest, 'state'>,
  target: ApprovalTarget,
): Promise<void> {
  const listed = { repo: target.repository, order: orderOf(request) };
  const put = { ...request, ...listed, format: 1, state: 'open', environment: target.environment, scope: target.scope };
  await write(writer, approvalRequestKey(request.digest, request.run, request.q), { put }, absent);
}

const isRequest = record(
  { run: text, q: number, digest: text, state: oneOf('open', 'closed'), askedAt: text, expiresAt: number },
  { originalExpiresAt: number, token: text, entered: text, report: text, takenBy: text, closedAt: text },
);

/** @throws LockkeeperError RECEIPT_CORRUPT if the request is stored, but damaged. */
export async function assertRequestIntact(table: Table, key: Key): Promise<void> {
  const item = await table.get(key);
  if (item && !isRequest(item)) throw damagedRunItem(item);
}

/** A damaged request takes no decision, so it counts as missing. Its run names it, and fails. */
export async function readApprovalRequest(
  table: Table,
  digest: string,
  run: string,
  q: number,
): Promise<ApprovalRequest | undefined> {
  const item = await table.get(approvalRequestKey(digest, run, q));
  return isRequest(item) ? (item as unknown as ApprovalRequest) : undefined;
}

/** All approval requests for a digest, oldest first. */
export async function listRequestsForPlan(table: Table, digest: string): Promise<ApprovalRequest[]> {
  const items = (await table.query(planPartition(digest), 'QUESTION#')).filter(
    isRequest,
  ) as unknown as ApprovalRequest[];
  return [...items].sort((a, b) => (a.askedAt < b.askedAt ? -1 : 1));
}

/** Stores a task token unless a newer one is stored: retries issue new tokens and messages can arrive out of order (P7). Returns the current request. */
export async function storeToken(
  writer: Writer,
  request: ApprovalRequest,
  token: string,
  entered: string,
): Promise<ApprovalRequest | undefined> {
  const key = approvalRequestKey(request.digest, request.run, request.q);
  const older = any(lacks('entered'), below('entered', entered));
  // mutation-point: request.token-order
  await write(writer, key, { set: { token, entered } }, all(present, older));
  return readApprovalRequest(writer.table, request.digest, request.run, request.q);
}

/** Changes when the request expires, and remembers its original expiry. */
export async function moveExpiry(writer: Writer, request: ApprovalRequest, expiresAt: number): Promise<void> {
  const set = { expiresAt, originalExpiresAt: request.originalExpiresAt ?? request.expiresAt };
  await write(writer, approvalRequestKey(request.digest, request.run, request.q), { set }, present);
}

/** Closes the request when its run starts applying or ends, so that its approvals cannot be reused. */
export async function closeApprovalRequest(
  writer: Writer & Pick<BasePorts, 'clock'>,
  request: Pick<ApprovalRequest, 'digest' | 'run' | 'q'>,
): Promise<void> {
  await write(
    writer,
    approvalRequestKey(request.digest, request.run, request.q),
    { set: { state: 'closed', closedAt: isoNow(writer.clock) }, remove: ['repo', 'order'] },
    all(present, equal('state', 'open')),
  );
}

/** Reopens a closed request whose run did not proceed. */
export async function reopenApprovalRequest(
  writer: Writer,
  request: Pick<ApprovalRequest, 'digest' | 'run' | 'q'>,
  { repository }: Pick<ApprovalTarget, 'repository'>,
): Promise<void> {
  const listed = { repo: repository, order: orderOf(request) };
  await write(
    writer,
    approvalRequestKey(request.digest, request.run, request.q),
    { set: { state: 'open', ...listed } },
    all(present, equal('state', 'closed')),
  );
}

const orderOf = ({ digest, run, q }: Pick<ApprovalRequest, 'digest' | 'run' | 'q'>): string =>
  `question#${digest}#${run}#${q}`;

/** Finds open requests by digest prefix. The index can lag, so read the item before acting on it. */
export async function findOpenApprovalRequests(
  table: Table,
  repository: string,
  digestPrefix: string,
): Promise<Item[]> {
  return table.list({ index: 'repo', partition: repository, prefix: `question#${digestPrefix}` });
}
