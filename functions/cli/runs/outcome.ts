import type { Problem } from '../../../shared/errors/error.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import { plannedBranch } from '../../../shared/model/run/purpose/purpose.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { type Run, runScope } from '../../../shared/model/run/run.ts';
import { isLive, type Lease, readIntactLease } from '../../../shared/store/lease/lease.ts';
import { isoTime } from '../../../shared/time/timestamps.ts';
import type { Store } from '../../queries/reader.ts';
import { loadRunReport } from '../../queries/run-report.ts';
import type { Invocation } from '../model/input.ts';
import type { RecoverableSession } from '../model/session.ts';
import { defaultWaitSeconds, type PollOptions } from './poll-run.ts';
import { type EventWaitOptions, type EventWaitResult, waitForEvents } from './wait-for-events.ts';

export interface RunOutcome {
  readonly report: RunReport;
  /** The runs that removed closed previews which were in its way. */
  readonly removals?: readonly RunReport[];
  readonly facts?: PlanFacts | undefined;
  /** Set if `waitTimeout` passed while the run was still waiting for an event. */
  readonly timeout?: Problem | undefined;
}

/** Reads the outcome of a paused or finished run. With `wait`, first waits for the events that the run needs. */
export async function awaitOutcome(
  sessions: RecoverableSession,
  paused: Run,
  polling: PollOptions,
  { wait, waitTimeout = defaultWaitSeconds }: Pick<Invocation, 'wait' | 'waitTimeout'>,
  options: Omit<EventWaitOptions, 'seconds'> = {},
): Promise<RunOutcome> {
  const { run, problem }: EventWaitResult = wait
    ? await waitForEvents(sessions, paused, polling, { ...options, seconds: waitTimeout })
    : { run: paused };
  const { store } = sessions.current();
  return { report: await loadRunReport(store, run), facts: await planFacts(store, run), timeout: problem };
}

/** Extra output of the `plan` command. */
export interface PlanFacts {
  readonly planHash: string;
  readonly requiresApproval: boolean;
  /** The protected environments that an apply would change. */
  readonly protects: readonly string[];
  /** The branch whose merge the plan shows, if it ran in the default branch's scope. */
  readonly fromBranch?: string;
  /** The scope's current lease. It belongs to another run, because a plan takes none. */
  readonly lock: { readonly holder: string; readonly acquiredAt: string; readonly expiresAt: string } | null;
}

/** Returns undefined for other kinds of run, and if the plan file was not found. */
export async function planFacts(store: Store, run: Run): Promise<PlanFacts | undefined> {
  const { request, plan } = run;
  const { protects = [] } = run.settings;
  if (request.intent !== 'plan' || plan.hash === undefined) return undefined;
  const lock = lockOf(await readIntactLease(store, runScope(run)), store.clock.now());
  const source = definedFields({ fromBranch: plannedBranch(run) });
  return { planHash: plan.hash, requiresApproval: protects.length > 0, protects, ...source, lock };
}

/** A scope's lease as commands show it, or null unless it is live. */
export function lockOf(lease: Lease | undefined, now: number): PlanFacts['lock'] {
  if (!lease || !isLive(lease, now)) return null;
  return { holder: lease.holder, acquiredAt: isoTime(lease.grantedAt), expiresAt: isoTime(lease.expiresAt) };
}
