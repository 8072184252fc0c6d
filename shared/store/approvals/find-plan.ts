import { advised } from '../../errors/advice.ts';
import { LockkeeperError, usageError } from '../../errors/error.ts';
import { findPlanDocument, type PlanDocument } from '../../model/approval/plan-document.ts';
import type { RunReport } from '../../model/run/report.ts';
import { reportOfJson } from '../../model/run/report-codec.ts';
import type { Ports } from '../../runtime/ports.ts';
import { latestRuns, recentRuns } from '../runs/latest-runs.ts';
import { readIntactRun } from '../runs/run-store.ts';
import { type ApprovalRequest, findOpenApprovalRequests, listRequestsForPlan } from './approval-request.ts';
import { digestPrefix } from './find-request.ts';
import { findReviewRequests } from './review.ts';
import { readStaleRecords } from './stale-plans.ts';

export interface PlanWithRequests {
  readonly digest: string;
  readonly document: PlanDocument;
  /** Oldest first. */
  readonly approvalRequests: readonly ApprovalRequest[];
  /** The masked report of the latest approval request. Absent after 90 days, or if an older version made the request. */
  readonly shown?: RunReport;
}

type Reads = Pick<Ports, 'table' | 'objects'>;

/**
 * Finds a plan and verifies its digest. A prefix matches open approval requests and recent runs; a full digest matches any plan of the
 * repository.
 * @throws LockkeeperError USAGE for an invalid or ambiguous prefix; NOT_FOUND; PLAN_CORRUPT; RECEIPT_VERSION.
 */
export async function findPlan(reads: Reads, repository: string, wanted: string): Promise<PlanWithRequests> {
  const prefix = digestPrefix(wanted);
  const [digest, another, ...more] = await digestsWith(reads, repository, prefix);
  if (digest === undefined) throw notFound(prefix);
  if (another !== undefined) {
    const all = [digest, another, ...more];
    const message = `${all.length} plans begin with ${prefix}: ${all.map((one) => one.slice(0, prefix.length + 4)).join(', ')}.`;
    throw usageError(message, 'Use a longer digest prefix.');
  }
  const found = await findPlanDocument(reads.objects, digest);
  const approvalRequests = await listRequestsForPlan(reads.table, digest);
  if (!found.document) {
    const isKnown = prefix.length < 64 || (await isRequestedIn(reads, repository, approvalRequests));
    throw isKnown ? new LockkeeperError(found.problem) : notFound(prefix);
  }
  if (found.document.repository !== repository) throw notFound(prefix);
  const shown = await readRequestReport(reads, approvalRequests.at(-1));
  return { digest, document: found.document, approvalRequests, ...(shown ? { shown } : {}) };
}

/** Without its document, only a run says whose plan it is. */
async function isRequestedIn(
  { table }: Reads,
  repository: string,
  requests: readonly ApprovalRequest[],
): Promise<boolean> {
  const request = requests.at(-1);
  return (
    request !== undefined && ((await readIntactRun(table, request.run))?.repository.id ?? repository) === repository
  );
}

const notFound = (prefix: string): LockkeeperError =>
  new LockkeeperError({
    code: 'NOT_FOUND',
    message: `No plan with a digest starting with ${prefix} was found in this repository.`,
    ...advised('An old plan needs its whole digest, which --json prints.', {
      verb: 'list-runs',
      to: 'see the latest plan of each run',
      note: 'A run’s log has all of its plans.',
    }),
  });

async function digestsWith(reads: Reads, repository: string, prefix: string): Promise<string[]> {
  if (prefix.length === 64) return [prefix];
  const open = (await findOpenApprovalRequests(reads.table, repository, prefix)).map((item) => String(item['digest']));
  const runs = await latestRuns(reads, repository);
  const runDigests = await Promise.all(
    runs.map(async ({ id, round, approval }) => {
      const stops = round > 1 ? await readStaleRecords(reads, id) : [];
      return [approval.request?.digest, ...stops.flatMap(({ approved, replanned }) => [approved, replanned])];
    }),
  );
  const found = [...open, ...runDigests.flat()].filter((digest) => digest?.startsWith(prefix));
  const previews = found.length > 0 ? [] : await findReviewRequests(reads.table, repository, prefix);
  const recent = [...new Set([...found, ...previews.map((item) => item['digest'])])] as string[];
  if (recent.length > 0) return recent;
  // A filtered list prints the digests of older runs.
  const older = (await recentRuns(reads.table, repository)).flatMap(({ approval }) => approval.request?.digest ?? []);
  return [...new Set(older.filter((digest) => digest.startsWith(prefix)))];
}

async function readRequestReport(
  { objects }: Reads,
  request: ApprovalRequest | undefined,
): Promise<RunReport | undefined> {
  const stored = request?.report === undefined ? undefined : await objects.get(request.report);
  return stored && reportOfJson(stored.body);
}
