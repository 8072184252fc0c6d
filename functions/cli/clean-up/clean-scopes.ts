/** Visits the scopes of unprotected environments, one at a time. A scope that fails does not stop the others. */

import type { Reader } from '../../../shared/advice/reader.ts';
import { problemSentences } from '../../../shared/advice/sentences.ts';
import { type Problem, problemOf } from '../../../shared/errors/error.ts';
import type { PreviewPlace } from '../../../shared/lifecycle/lost/list-unrecorded.ts';
import { type LostReason, type LostResource, previewPlaces } from '../../../shared/lifecycle/lost/lost-previews.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { runAddress } from '../../../shared/model/run/run.ts';
import { isProtected } from '../../../shared/policy/policy.ts';
import { listHeads } from '../../../shared/store/ledger/head.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { pullRequestOfScope } from '../../../shared/store/previews/in-the-way.ts';
import { readPreviewContents } from '../../../shared/store/previews/preview-contents.ts';
import { forgetPreview, listPreviews, savePreview } from '../../../shared/store/previews/preview-record.ts';
import { createRun } from '../../../shared/store/runs/create-run.ts';
import { saveRun } from '../../../shared/store/runs/run-store.ts';
import { type ScopeAddress, scopeKey } from '../../../shared/table/keys.ts';
import { Interrupted, throwIfInterrupted } from '../../queries/interrupted.ts';
import { loadRunReport } from '../../queries/run-report.ts';
import { inheritedRefusal } from '../backends/local/identity/inherited-previews.ts';
import { attendedUntil } from '../backends/local/postgres/run-claim.ts';
import { takeOverScope } from '../backends/local/postgres/take-over.ts';
import { runAuthor } from '../backends/local/writer.ts';
import type { Note } from '../model/context.ts';
import type { RecoverableSession } from '../model/session.ts';
import { problemOfReport } from '../output/exit-code.ts';
import { followRun, listActiveRuns, type PollOptions } from '../runs/poll-run.ts';
import { type KeepReason, type Removal, type RemovalReason, type Review, reviewScope } from './review-scope.ts';

export interface CleanUp extends Review {
  /** Only this environment. */
  readonly environment: string | undefined;
  /** The host's id of this repository, if the state was first used by another. */
  readonly newHost: string | undefined;
  /** Absent in a dry run. */
  readonly sessions: RecoverableSession | undefined;
  readonly polling: PollOptions;
  readonly reader: Reader;
  readonly note: Note;
  readonly onRemoval: (report: RunReport) => void;
  readonly findLost: (places: readonly PreviewPlace[]) => Promise<LostResource[]>;
}

interface Outcome {
  readonly action: 'removed' | 'would-remove' | 'finished' | 'would-finish' | 'kept' | 'failed';
  readonly reason: RemovalReason | KeepReason | LostReason | 'interrupted' | 'error';
  readonly message: string;
  readonly run?: string;
  readonly error?: Problem;
  /** The resources that the state lacks. */
  readonly unrecorded?: readonly string[];
}

export type ScopeOutcome = Omit<ScopeAddress, 'repository'> & Outcome;

export async function cleanScopes(job: CleanUp): Promise<ScopeOutcome[]> {
  const { ports, repository } = job;
  const active = (await listActiveRuns(ports)).filter((run) => run.repository.id === repository.id);
  const heads = (await listHeads(ports.table, repository.id)).map(({ address }) => address as ScopeAddress);
  const addresses = [...heads, ...active.map(runAddress)].filter((address) => covers(job, address));
  const outcomes: ScopeOutcome[] = [];
  for (const address of new Map(addresses.map((one) => [scopeKey(one), one])).values()) {
    throwIfInterrupted(job.polling.signal);
    const { plan, environment, scope } = address;
    const outcome = await cleanScope(job, address).catch(failure);
    if (outcome) outcomes.push({ plan, environment, scope, ...outcome });
  }
  outcomes.push(...(await protectedPreviews(job, heads)), ...(await cleanLost(job)));
  if (job.sessions) await forgetClosed(job).catch((error: unknown) => job.note(failure(error).message));
  return outcomes;
}

const covers = ({ policy, environment }: CleanUp, address: Pick<ScopeAddress, 'environment'>): boolean =>
  (environment ?? address.environment) === address.environment && !isProtected(policy, address.environment);

/** An environment can become protected while it has previews. */
async function protectedPreviews(job: CleanUp, addresses: readonly ScopeAddress[]): Promise<ScopeOutcome[]> {
  const outcomes: ScopeOutcome[] = [];
  for (const address of addresses.filter(({ scope }) => pullRequestOfScope(scope) !== undefined)) {
    const { plan, environment, scope } = address;
    if ((job.environment ?? environment) !== environment || !isProtected(job.policy, environment)) continue;
    const ledger = await readLedger(job.ports.table, scopeKey(address)).catch(() => undefined);
    if (ledger?.every(({ entries }) => entries.length === 0)) continue;
    const message = 'Its environment is protected, so only an approved destroy removes it.';
    outcomes.push({ plan, environment, scope, action: 'kept', reason: 'protected', message });
  }
  return outcomes;
}

function failure(thrown: unknown): Outcome {
  if (thrown instanceof Interrupted) throw thrown;
  const error = problemOf(thrown);
  return { action: 'failed', reason: 'error', message: error.message, error };
}

async function cleanScope(job: CleanUp, address: ScopeAddress): Promise<Outcome | undefined> {
  const { ports, sessions, repository } = job;
  const { environment, scope } = address;
  const refusal = await inheritedRefusal(ports, job.newHost, address, sessions ? 'write' : 'read');
  if (refusal) return { action: 'kept', reason: 'inherited', message: problemSentences(refusal.problem, job.reader) };
  const runs = (await listActiveRuns(ports)).filter(
    (run) => run.repository.id === repository.id && run.environment === environment && run.scope === scope,
  );
  for (const run of runs)
    if ((await attendedUntil(ports, run)) >= ports.clock.now())
      return { action: 'kept', reason: 'running', message: 'A runner is at work on it.', run: run.id };
  if (runs.some(({ settings }) => settings.protects?.length)) {
    const message = 'A run that changes a protected environment is unfinished.';
    return { action: 'kept', reason: 'protected', message };
  }
  const [interrupted] = runs;
  if (interrupted && sessions) {
    const isClosed = (await reviewScope(job, address).catch(() => undefined))?.reason === 'closed';
    const next = { repository, environment, scope, intent: isClosed ? 'destroy' : 'clean-up' };
    await takeOverScope(sessions, next, job.polling, job.note);
  }
  const verdict = await reviewScope(job, address);
  if (verdict && 'run' in verdict) {
    const { reason, message } = verdict;
    return sessions ? remove(job, sessions, verdict) : { action: 'would-remove', reason, message };
  }
  if (verdict?.save && sessions) await savePreview(ports, verdict.save.known, verdict.save.next);
  if (!interrupted) return verdict && { action: 'kept', reason: verdict.reason, message: verdict.message };
  const message = `The runner of run ${interrupted.id.slice(0, 12)} had stopped.`;
  return { action: sessions ? 'finished' : 'would-finish', reason: 'interrupted', message, run: interrupted.id };
}

/** Comes after the known scopes, whose outdated entries may hide a resource that was created again. */
async function cleanLost(job: CleanUp): Promise<ScopeOutcome[]> {
  const lost = await job.findLost(previewPlaces(job.repository, job.policy).filter((place) => covers(job, place)));
  const groups = Map.groupBy(lost, ({ place, pullRequest, reason }) => JSON.stringify([place, pullRequest, reason]));
  const outcomes: ScopeOutcome[] = [];
  for (const group of groups.values()) {
    throwIfInterrupted(job.polling.signal);
    const first = group[0] as LostResource;
    const message = group.map((one) => one.message).join(' ');
    const outcome = await removeLost(job, { ...first, message }).catch(failure);
    const { plan, environment } = first.place;
    const unrecorded = group.map(({ resource }) => resource.label);
    outcomes.push({ plan: plan.name, environment, scope: `pr-${first.pullRequest}`, ...outcome, unrecorded });
  }
  return outcomes;
}

async function removeLost(job: CleanUp, { reason, message, closed }: LostResource): Promise<Outcome> {
  if (reason !== 'lost' || !closed) return { action: 'kept', reason, message };
  if (!job.sessions) return { action: 'would-remove', reason, message };
  return remove(job, job.sessions, { reason, message, run: { ...closed, purpose: { name: 'clean-up' } } });
}

async function remove(job: CleanUp, sessions: RecoverableSession, removal: Removal): Promise<Outcome> {
  const { ports, polling } = job;
  const { reason, message, failed, run } = removal;
  // After a move to an installation, its sweep would repeat the old run too.
  if (failed?.timers.resumeAt !== undefined) await saveRun(ports, failed, {}, ['since', 'timers.resumeAt']);
  const id = await createRun(ports, ports.ids.fresh(), { ...run, options: { busy: 'wait', ...runAuthor() } });
  const report = await loadRunReport(ports, await followRun(sessions, id, polling));
  if (reason === 'lost' && report.status === 'complete' && report.lines.length === 0)
    return { action: 'kept', reason: 'unknown', message: `${message} A second check did not confirm that.`, run: id };
  if (report.status !== 'superseded') job.onRemoval(report);
  if (report.status === 'complete') return { action: 'removed', reason, message, run: id };
  const error = problemOfReport(report);
  if (report.status === 'superseded') return { action: 'kept', reason: 'active', message: error.message, run: id };
  return { action: 'failed', reason, message: `${message} Removing it failed: ${error.message}`, run: id, error };
}

/** A job's `destroy` leaves the record of the preview. That of an expired one stays until its pull request closes. */
async function forgetClosed(job: CleanUp): Promise<void> {
  const { ports, policy, repository } = job;
  for (const record of await listPreviews(ports.table, repository.id)) {
    const { target } = record;
    if (!covers(job, target) || (await readPreviewContents(ports.table, policy, target)).exists) continue;
    const pull = await ports.codeHost.pullRequest(repository, target.pullRequest).catch(() => undefined);
    if (pull?.open === false) await forgetPreview(ports, record);
  }
}
