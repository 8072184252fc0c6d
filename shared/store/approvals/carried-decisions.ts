/** Keeps the copies of decisions in step with the requests that they came from (P7). */

import { type Decision, decisionCodec } from '../../model/approval/decision.ts';
import type { CarrySource } from '../../model/approval/review.ts';
import { type RunWithRequest, requestKeyOf } from '../../model/run/run.ts';
import { absent, all, equal, has, lacks, present, type Table } from '../../ports/table.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { write } from '../../table/write.ts';
import { isoNow } from '../../time/timestamps.ts';
import { readIntactRun } from '../runs/run-store.ts';
import { closeApprovalRequest } from './approval-request.ts';
import {
  accountOf,
  consumeDecisions,
  decisionKeyOf,
  readDecisionHistory,
  readDecisions,
  releaseDecisions,
} from './decision.ts';

type Writes = Pick<BasePorts, 'table' | 'ids' | 'clock'>;

export const sourcesOf = ({ approval }: RunWithRequest): readonly CarrySource[] =>
  approval.carried?.q === approval.request.q ? approval.carried.sources : [];

/** A decision as the next request stores it. It keeps naming the request on which it was given. */
export function carriedFrom({ approves: _approves, ...source }: CarrySource, decision: Decision): Decision {
  const { ignored: _ignored, ...given } = decision;
  return { ...given, from: decision.from ?? source };
}

export const isSameRequest = (one: CarrySource, other: CarrySource): boolean =>
  one.run === other.run && one.q === other.q;

/** Stores a copy, unless its user has decided on this request. A rejection replaces an approval that is not later. */
export async function copyDecision(ports: Writes, run: RunWithRequest, copy: Decision): Promise<void> {
  const key = decisionKeyOf(requestKeyOf(run), copy.person);
  const put = { ...decisionCodec.encode(copy), format: 2 };
  const first = await write(ports, key, { put }, absent);
  if (first.won || copy.verdict === 'approve') return;
  const found = decisionCodec.decode(first.found);
  if (found.verdict === 'approve' && (found.from !== undefined || found.at < copy.at))
    await write(ports, key, { put }, all(equal('verdict', 'approve'), equal('at', found.at)));
}

/**
 * Reads a request's decisions, after bringing over what happened at its sources since: a rejection or withdrawal that
 * raced with the merge, or another run's use of the approvals. A request without sources or copies costs one query.
 */
export async function readCurrentDecisions(ports: Writes, run: RunWithRequest): Promise<Decision[]> {
  const [request, sources] = [requestKeyOf(run), sourcesOf(run)];
  const stored = await readDecisions(ports.table, request);
  const copies = stored.filter(({ from, verdict }) => from !== undefined && verdict === 'approve');
  if (sources.length + copies.length === 0) return stored;
  const found = await Promise.all(sources.map((source) => readSource(ports.table, source)));
  // mutation-point: once.follow-source
  for (const copy of copies.filter((one) => !isUpheld(one, found))) {
    const unchanged = all(present, has('from'), equal('verdict', 'approve'), lacks('withdrawn'));
    const set = { withdrawn: isoNow(ports.clock), format: 3 };
    await write(ports, decisionKeyOf(request, copy.person), { set }, unchanged);
  }
  for (const { source, decisions } of found) {
    // mutation-point: once.rejection
    const rejections = decisions.filter(({ verdict, withdrawn }) => verdict === 'reject' && withdrawn === undefined);
    for (const one of rejections.filter((rejection) => !isAmong(stored, rejection)))
      await copyDecision(ports, run, carriedFrom(source, one));
  }
  return readDecisions(ports.table, request);
}

const isAmong = (decisions: readonly Decision[], { person, verdict }: Decision): boolean =>
  decisions.some((one) => one.verdict === verdict && accountOf(one.person) === accountOf(person));

interface SourceState {
  readonly source: CarrySource;
  /** With the withdrawn ones. */
  readonly decisions: readonly Decision[];
  /** Its own run has consumed the approval or made another request. */
  readonly isSpent: boolean;
}

async function readSource(table: Table, source: CarrySource): Promise<SourceState> {
  const [run, decisions] = await Promise.all([readIntactRun(table, source.run), readDecisionHistory(table, source)]);
  return { source, decisions, isSpent: run?.approval.request?.q !== source.q || run.approval.consumed?.q === source.q };
}

/** A step that crashed may have left a copy from a request that its repetition did not take. */
function isUpheld({ from, person, at }: Decision, found: readonly SourceState[]): boolean {
  const origin = from && found.find(({ source }) => source.approves && isSameRequest(source, from));
  const own = ({ decisions }: SourceState) => decisions.find((one) => accountOf(one.person) === accountOf(person));
  const given = origin && own(origin);
  if (given?.verdict !== 'approve' || given.withdrawn !== undefined) return false;
  return found.every((state) => !state.isSpent && !(own(state)?.withdrawn !== undefined && own(state)?.at === at));
}

const givenOnPullRequests = (decisions: readonly Decision[]) =>
  decisions.flatMap((one) => (one.verdict === 'approve' && one.from?.pullRequest ? [{ one, from: one.from }] : []));

/** Locks approvals on their pull requests too, where they can be withdrawn until now. Returns false if one was. */
export async function consumeOrigins(
  ports: Pick<Writes, 'table' | 'ids'>,
  counted: readonly Decision[],
): Promise<boolean> {
  for (const { one, from } of givenOnPullRequests(counted)) {
    if (!(await consumeDecisions(ports, from, [one], 0))) return false;
  }
  return true;
}

/** Undoes {@link consumeOrigins} for a run that waits again. */
export async function releaseOrigins(ports: Writes, run: RunWithRequest): Promise<void> {
  for (const source of sourcesOf(run)) if (source.pullRequest !== undefined) await releaseDecisions(ports, source, 1);
}

/** Ends the deciding on the pull requests whose release starts. */
export async function closeOrigins(ports: Writes, run: RunWithRequest): Promise<void> {
  for (const source of sourcesOf(run)) if (source.pullRequest !== undefined) await closeApprovalRequest(ports, source);
}
