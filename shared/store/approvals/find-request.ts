import { hasCode, LockkeeperError, usageError } from '../../errors/error.ts';
import type { Decision } from '../../model/approval/decision.ts';
import { isAwaitingApproval } from '../../model/phase/phase.ts';
import { hasRequest, type Run, type RunWithRequest } from '../../model/run/run.ts';
import type { Item } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { latestRuns } from '../runs/latest-runs.ts';
import { readIntactRun, readRun } from '../runs/run-store.ts';
import { assertRequestIntact, findOpenApprovalRequests, readApprovalRequest } from './approval-request.ts';
import { explainClosedRequest, explainClosedRequestInRun } from './closed-request.ts';
import { readDecisions } from './decision.ts';
import { findReviewRequests } from './review.ts';

/** An open approval request and its run. */
export interface PendingApproval {
  readonly digest: string;
  readonly q: number;
  /** Epoch ms. */
  readonly expiresAt: number;
  readonly run: RunWithRequest;
}

type Reads = Pick<BasePorts, 'table'>;

const minPrefixLength = 12;

export async function listPendingApprovals(store: Reads, repository: string): Promise<PendingApproval[]> {
  return (await listOpenRequests(store, repository)).filter(({ run }) => isAwaitingApproval(run));
}

/** The merge previews that take decisions, unless their pull request has been closed since. */
export async function listOpenReviews({ table }: Reads, repository: string, now: number): Promise<PendingApproval[]> {
  const listed = await findReviewRequests(table, repository, '');
  return confirmOpen(
    table,
    listed.filter(({ expiresAt, takenBy }) => Number(expiresAt) > now && takenBy === undefined),
  );
}

/**
 * Lists open requests by digest prefix, re-reading each because the index may lag. A request stays open during the approval check, so a late
 * rejection still counts (P7).
 */
async function listOpenRequests({ table }: Reads, repository: string, prefix = ''): Promise<PendingApproval[]> {
  const pending = await confirmOpen(table, await findOpenApprovalRequests(table, repository, prefix));
  if (pending.length > 0 || prefix === '') return pending;
  // A preview that is being re-run has two requests for a moment.
  const previews = await confirmOpen(table, await findReviewRequests(table, repository, prefix));
  return [...new Map(previews.sort((a, b) => a.expiresAt - b.expiresAt).map((one) => [one.digest, one])).values()];
}

async function confirmOpen(table: Reads['table'], listed: readonly Item[]): Promise<PendingApproval[]> {
  const found = await Promise.all(
    listed.map(async (item): Promise<PendingApproval | undefined> => {
      const run = await readIntactRun(table, item['run'] as string);
      if (!run || !hasRequest(run)) return undefined;
      const request = await openRequestOf({ table }, run);
      return request && request.digest === item['digest'] && request.q === item['q'] ? { ...request, run } : undefined;
    }),
  );
  return found.filter((one) => one !== undefined);
}

export async function openRequestOf(
  { table }: Reads,
  { id, phase, approval }: Run,
): Promise<Pick<PendingApproval, 'digest' | 'q' | 'expiresAt'> | undefined> {
  if (!approval.request || (phase === 'done' && !approval.review)) return undefined;
  const { digest, q } = approval.request;
  const request = await readApprovalRequest(table, digest, id, q);
  return request?.state === 'open' ? { digest, q, expiresAt: request.expiresAt } : undefined;
}

/** Validates and lowercases a digest prefix. @throws LockkeeperError USAGE. */
export function digestPrefix(wanted: string): string {
  const prefix = wanted.toLowerCase();
  if (/^[0-9a-f]{1,64}$/.test(prefix) && prefix.length >= minPrefixLength) return prefix;
  const message = `${JSON.stringify(wanted)} is not a plan digest. Give at least the first ${minPrefixLength} of its 64 hexadecimal digits.`;
  throw usageError(message, { verb: 'list-runs', to: 'list pending approvals' });
}

/** Finds the open approval request with this digest prefix. @throws LockkeeperError USAGE for an invalid or ambiguous prefix; QUESTION_UNKNOWN. */
export async function findPendingApproval(store: Reads, repository: string, wanted: string): Promise<PendingApproval> {
  const prefix = digestPrefix(wanted);
  const found = await listOpenRequests(store, repository, prefix);
  const [request, another] = found;
  if (request && !another) return request;
  if (!request) throw await requestNotFound(store, repository, prefix);
  if (found.every(({ digest }) => digest === request.digest)) throw samePlanError(found, prefix);
  const runs = found.map(
    ({ run, digest }) =>
      `${digest.slice(0, prefix.length + 4)} of run ${run.id.slice(0, 12)} (${run.environment}, ${run.scope})`,
  );
  const message = `${found.length} plans waiting for approval begin with ${prefix}: ${runs.join('; ')}.`;
  throw usageError(message, 'Use a longer digest prefix.');
}

/** Runs that do not supersede each other, such as two repairs after a rollback, can have the same plan. */
function samePlanError(found: readonly PendingApproval[], prefix: string): LockkeeperError {
  const ids = found.map(({ run }) => run.id.slice(0, minPrefixLength));
  return usageError(
    `${ids.length} runs are waiting for approval of the same plan ${prefix}: ${ids.join(', ')}.`,
    'Cancel all but one, then try again.',
    ...ids.slice(1).map((run) => ({ verb: 'cancel', run, to: `keep only run ${ids[0]}` }) as const),
  );
}

/** Like {@link findPendingApproval}, but also finds the closed request of an unfinished run. */
export async function findWithdrawableRequest(
  store: Reads,
  repository: string,
  wanted: string,
): Promise<Pick<PendingApproval, 'digest' | 'q' | 'run'>> {
  try {
    return await findPendingApproval(store, repository, wanted);
  } catch (error) {
    if (!hasCode(error, 'QUESTION_UNKNOWN')) throw error;
    const runs = await latestRuns(store, repository);
    const run = runs
      .filter(hasRequest)
      .find(({ phase, approval }) => phase !== 'done' && approval.request.digest.startsWith(wanted.toLowerCase()));
    if (!run) throw error;
    return { digest: run.approval.request.digest, q: run.approval.request.q, run };
  }
}

/** A user's decision on a closed request. Lets a repeated command report the outcome. */
export interface PreviousDecision {
  readonly digest: string;
  readonly q: number;
  readonly run: Run;
  readonly decision: Decision;
}

/** Finds the user's decision on the latest request for this plan. Older runs with the same digest are ignored. */
export async function findPreviousDecision(
  { table }: Reads,
  repository: string,
  wanted: string,
  { person }: Pick<Decision, 'person'>,
): Promise<PreviousDecision | undefined> {
  const prefix = wanted.toLowerCase();
  for (const run of await latestRuns({ table }, repository)) {
    const { digest, q } = run.approval.request ?? { digest: '', q: 0 };
    if (!digest.startsWith(prefix)) {
      if ((await explainClosedRequestInRun({ table }, run, prefix)) !== undefined) return undefined;
      continue;
    }
    // A decision on a closed preview may have been withdrawn by a push, so repeating it needs an answer.
    if (run.approval.review) return undefined;
    const decisions = await readDecisions(table, { digest, run: run.id, q });
    // Whoever runs a CI job again repeats that job's decision.
    const decision = decisions.find((one) =>
      person.ci
        ? one.person.ci && one.ignored === undefined
        : one.person.name === person.name && one.person.through === person.through,
    );
    return decision && { digest, q, run, decision };
  }
  return undefined;
}

async function requestNotFound(store: Reads, repository: string, prefix: string): Promise<LockkeeperError> {
  const listed = await findOpenApprovalRequests(store.table, repository, prefix);
  for (const { pk, sk } of listed) await assertRequestIntact(store.table, { pk, sk });
  const explanation = await explainClosedRequest(store, repository, prefix);
  if (explanation) return new LockkeeperError({ code: 'QUESTION_UNKNOWN', ...explanation });
  // Throws if the request belongs to a damaged run.
  for (const item of listed) await readRun(store.table, item['run'] as string);
  const named = (await latestRuns(store, repository)).find(({ id }) => id.startsWith(prefix));
  if (named?.approval.request) {
    const message = `${prefix.slice(0, minPrefixLength)} is a run id, not a plan digest. The latest plan of that run is ${named.approval.request.digest.slice(0, minPrefixLength)}.`;
    return new LockkeeperError({ code: 'QUESTION_UNKNOWN', message, hint: 'Review the plan, then use its digest.' });
  }
  const open = await listPendingApprovals(store, repository);
  const names = open
    .map(({ digest, run }) => `${digest.slice(0, minPrefixLength)} (${run.environment}, ${run.scope})`)
    .join(', ');
  const message = `No pending approval in this repository matches ${prefix}. ${names === '' ? 'No plans are waiting for approval.' : `Waiting for approval: ${names}.`}`;
  return new LockkeeperError({
    code: 'QUESTION_UNKNOWN',
    message,
    ...(names === '' ? {} : { hint: 'Use one of these digests.' }),
  });
}
