import { setTimeout } from 'node:timers/promises';
import type { Problem } from '../../../shared/errors/error.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { RunLine } from '../../../shared/model/run/run-line.ts';
import { queueStep } from '../../../shared/store/runs/phase.ts';
import { readRun, readRunLines } from '../../../shared/store/runs/run-store.ts';
import { Interrupted } from '../model/interrupted.ts';
import type { LastingSession } from '../model/session.ts';
import { type Patience, restOf } from './await-run.ts';

export interface Staying {
  /** The timeout. */
  readonly seconds: number;
  /** How often to make the run poll its provider. Omit if webhooks deliver the events. */
  readonly lookEveryMs?: number;
}

const tickMs = 500;
/** Each poll is a request to the provider. */
export const lookHereEveryMs = 3_000;

/** `problem` is set if the wait timed out. */
export interface Stayed {
  readonly run: Run;
  readonly problem?: Problem;
}

/**
 * Waits until the run needs no more events, needs a user, or the timeout passes. A timeout leaves the run and its applied changes in place.
 * @throws Interrupted
 */
export async function untilOver(sessions: LastingSession, rested: Run, patience: Patience, { seconds, lookEveryMs }: Staying): Promise<Stayed> {
  const began = Date.now();
  let [run, looked] = [rested, began];
  for (;;) {
    const waiting = run.phase === 'waiting' ? await waitingLines(sessions, run) : [];
    const [first] = waiting;
    if (!first || waiting.some(({ result }) => result?.waitingFor === 'confirmation')) return { run };
    const passed = Math.floor((Date.now() - began) / 1000);
    if (passed >= seconds) return { run, problem: tooLate(run, first, seconds) };
    patience.progress.show(
      `Waiting for ${first.result?.waitingFor ?? 'an event'}`,
      `line ${first.spec.id}, ${passed} of ${seconds} s, run ${run.id.slice(0, 8)}`,
    );
    await setTimeout(patience.everyMs ?? tickMs);
    if (patience.signal.aborted) throw new Interrupted(run.id, goesOn(lookEveryMs !== undefined));
    const now = (await readRun(sessions.current().store.table, run.id)) ?? run;
    if (now.phase !== 'waiting') run = await restOf(sessions, run.id, patience);
    else if (lookEveryMs !== undefined && Date.now() - looked > lookEveryMs) {
      looked = Date.now();
      await queueStep(sessions.current().store, now);
    }
  }
}

async function waitingLines(sessions: LastingSession, run: Run): Promise<RunLine[]> {
  const lines = await readRunLines(sessions.current().store.table, run.id);
  return lines.filter(({ round, result }) => round === run.round && result?.status === 'waiting');
}

function tooLate({ id }: Run, { spec, result }: RunLine, seconds: number): Problem {
  const message = `Timed out after ${seconds} s: line ${spec.id} of run ${id.slice(0, 12)} is still waiting for ${result?.waitingFor ?? 'an event'}. Applied changes are kept.`;
  return { code: 'WAIT_TIMEOUT', message, hint: 'The run is still open. To keep waiting, run the same command with a longer --wait-timeout.' };
}

const goesOn = (here: boolean): string =>
  here ? 'Applied changes are kept. Run the same command again to continue.' : 'The installation resumes the run when the event arrives.';
