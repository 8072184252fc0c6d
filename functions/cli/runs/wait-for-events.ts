import { setTimeout } from 'node:timers/promises';
import type { Problem } from '../../../shared/errors/error.ts';
import type { RunLine } from '../../../shared/model/run/lines/run-line.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { queueStep } from '../../../shared/store/runs/phase.ts';
import { readRun, readRunLines } from '../../../shared/store/runs/run-store.ts';
import { Interrupted } from '../../queries/interrupted.ts';
import type { RecoverableSession } from '../model/session.ts';
import { followRun, type PollOptions } from './poll-run.ts';

export interface EventWaitOptions {
  /** The timeout. */
  readonly seconds: number;
  /** How often to make the run poll its provider. Omit if webhooks deliver the events. */
  readonly providerPollMs?: number;
}

const defaultPollMs = 500;
/** Each poll is a request to the provider. */
export const localEventPollMs = 3_000;

/** `problem` is set if the wait timed out. */
export interface EventWaitResult {
  readonly run: Run;
  readonly problem?: Problem;
}

/**
 * Waits until the run needs no more events, needs a user, or the timeout passes. A timeout leaves the run and its applied changes in place.
 * @throws Interrupted
 */
export async function waitForEvents(
  sessions: RecoverableSession,
  paused: Run,
  polling: PollOptions,
  { seconds, providerPollMs }: EventWaitOptions,
): Promise<EventWaitResult> {
  const began = Date.now();
  let [run, polledAt] = [paused, began];
  for (;;) {
    const waiting = run.phase === 'waiting' ? await waitingLines(sessions, run) : [];
    const [first] = waiting;
    if (!first || waiting.some(({ result }) => result?.waitingFor === 'confirmation')) return { run };
    const elapsed = Math.floor((Date.now() - began) / 1000);
    if (elapsed >= seconds) return { run, problem: timeoutProblem(run, first, seconds) };
    const detail = `line ${first.spec.id}, ${elapsed} of ${seconds} s, run ${run.id.slice(0, 8)}`;
    polling.progress.show(`Waiting for ${first.result?.waitingFor ?? 'an event'}`, detail);
    await setTimeout(sessions.current().runner ? defaultPollMs : (polling.everyMs ?? defaultPollMs));
    if (polling.signal.aborted) throw new Interrupted(run.id, resumeHint(providerPollMs !== undefined));
    const current = (await readRun(sessions.current().store.table, run.id)) ?? run;
    if (current.phase !== 'waiting') run = await followRun(sessions, run.id, polling);
    else if (providerPollMs !== undefined && Date.now() - polledAt > providerPollMs) {
      polledAt = Date.now();
      await queueStep(sessions.current().store, current);
    }
  }
}

async function waitingLines(sessions: RecoverableSession, run: Run): Promise<RunLine[]> {
  const lines = await readRunLines(sessions.current().store.table, run.id);
  return lines.filter(({ round, result }) => round === run.round && result?.status === 'waiting');
}

function timeoutProblem({ id }: Run, { spec, result }: RunLine, seconds: number): Problem {
  const message = `Timed out after ${seconds} s: line ${spec.id} of run ${id.slice(0, 12)} is still waiting for ${result?.waitingFor ?? 'an event'}. Applied changes are kept.`;
  const hint = 'The run is still open. To keep waiting, run the same command with a longer --wait-timeout.';
  return { code: 'WAIT_TIMEOUT', message, hint };
}

const resumeHint = (isLocal: boolean): string =>
  isLocal
    ? 'Applied changes are kept. Run the same command again to continue.'
    : 'The installation resumes the run when the event arrives.';
