/** Invariants on states, transitions and idle states. */

import type { Hold } from '../../../shared/model/approval/hold.ts';
import type { RunLine } from '../../../shared/model/run/lines/run-line.ts';
import type { PlanStale } from '../../../shared/model/run/report.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { Item } from '../../../shared/ports/table.ts';
import type { ApprovalRequest } from '../../../shared/store/approvals/approval-request.ts';
import { holdPrefix } from '../../../shared/table/keys.ts';
import { storedRun } from '../../support/harness/stored-run.ts';
import { enough } from './on-write.ts';
import { type ModelState, quiet, runOfCommit } from './state.ts';
import { expiredAtWindow, isHeldByWindow } from './windows.ts';

export interface Snapshot {
  readonly runs: ReadonlyMap<string, Run>;
  readonly questions: readonly ApprovalRequest[];
  /** By run and round. */
  readonly stops: ReadonlyMap<string, PlanStale>;
  readonly holds: readonly Hold[];
  readonly log: number;
}

export function takeSnapshot({ harness }: ModelState): Snapshot {
  const runs = new Map<string, Run>();
  const questions: ApprovalRequest[] = [];
  const stops = new Map<string, PlanStale>();
  const holds: Hold[] = [];
  for (const item of harness.memory.each() as readonly Item[]) {
    if (item['item'] === 'run') runs.set(item['id'] as string, storedRun(item));
    else if (item.sk.startsWith('QUESTION#')) questions.push(item as unknown as ApprovalRequest);
    else if (item.sk.startsWith(holdPrefix)) holds.push(item as unknown as Hold);
    else if (item.sk.startsWith('STALE#')) {
      const key = `${item.pk.slice('RUN#'.length)} ${String(item['round'])}`;
      stops.set(stops.has(key) ? `${key} once more` : key, item as unknown as PlanStale);
    }
  }
  return { runs, questions, stops, holds, log: harness.logged.length };
}

const named = (run: string): string => (run === runOfCommit('two') ? 'run two' : 'run one');

export function checkTransition(stage: ModelState, before: Snapshot, after: Snapshot): string[] {
  return [
    ...oneQuestion(after),
    ...stopsOnce(before, after),
    ...stopFirst(stage, before, after),
    ...questionPerStop(after),
    ...endsOnce(before, after),
    ...stopsForNothing(stage, after),
    ...failureFirst(stage, before, after),
    ...failedSteps(stage, before),
  ];
}

/** P2: a run has at most one open approval request. */
function oneQuestion({ questions, runs }: Snapshot): string[] {
  return [...runs.keys()].flatMap((run) => {
    const open = questions.filter((one) => one.run === run && one.state === 'open');
    return open.length > 1 ? [`P2: ${named(run)} has ${open.length} questions open`] : [];
  });
}

/** P7: a stale record is written once, completed once and never rewritten. */
function stopsOnce(before: Snapshot, after: Snapshot): string[] {
  const many = [...after.stops.keys()]
    .filter((key) => key.endsWith('once more'))
    .map(() => 'P7: two plan.stale for one stop');
  const rewritten = [...before.stops].flatMap(([key, was]) => {
    const now = after.stops.get(key);
    const same = now && now.step === was.step && now.cause === was.cause && now.approved === was.approved;
    const kept = same && (was.replanned === null || was.replanned === now.replanned);
    return kept ? [] : [`P7: plan.stale of ${key.slice(-1)} was rewritten`];
  });
  const strange = [...after.stops].flatMap(([key, { approved }]) => {
    const asked =
      before.stops.has(key) ||
      // A request that rules allow is never published.
      [...before.runs].some(([id, { approval }]) => key.startsWith(id) && approval.request?.digest === approved) ||
      after.questions.some(({ run, digest }) => key.startsWith(run) && digest === approved);
    return asked ? [] : ['P7: plan.stale names a plan without an approval request'];
  });
  return [...many, ...rewritten, ...strange];
}

/** P7: a hold that the run's request does not show sends it back to planning, although nothing is stale. */
const isHeldUnshown = ({ approval }: Run, { holds }: Snapshot): boolean =>
  holds.some(({ id, state }) => state === 'active' && !approval.gate?.holds.some((shown) => shown.id === id));

/** P7: an approved round is replaced only after its stale record is written. */
function stopFirst({ past }: ModelState, before: Snapshot, after: Snapshot): string[] {
  return [...after.runs].flatMap(([id, now]) => {
    const was = before.runs.get(id);
    // A recheck starts a round without a stale record.
    if (
      !was ||
      was.round === now.round ||
      now.approval.recheck?.round === now.round ||
      was.phase === 'waiting' ||
      was.phase === 'done'
    )
      return [];
    // A run about to wait restarts the approval check if its deployment has already arrived (P5).
    if (past.deployed && ['applying', 'settling'].includes(was.phase) && now.phase === 'guarding') return [];
    return after.stops.has(`${id} ${was.round}`) || isHeldUnshown(was, after)
      ? []
      : [`P7: ${named(id)} plans again, and no plan.stale says why [unrecorded-stale]`];
  });
}

/** I12: each later approval request has its own stale record and a newer plan, or its own hold. */
function questionPerStop({ runs, stops, questions, holds }: Snapshot): string[] {
  return [...runs].flatMap(([id, { approval }]) => {
    const mine = [...stops].filter(([key]) => key.startsWith(id)).map(([, stop]) => stop);
    const asked = questions.filter((one) => one.run === id);
    const held = holds.filter(({ cause }) => 'run' in cause && cause.run !== id).length;
    const many =
      (approval.request?.q ?? 0) > mine.length + held + 1
        ? [`I12: ${named(id)} is at question ${approval.request?.q} after ${mine.length} stops`]
        : [];
    const strange = asked.filter(({ q, digest }) => q > 1 && !mine.some(({ replanned }) => replanned === digest));
    return [...many, ...strange.slice(held).map(({ q }) => `I12: no stale plan of ${named(id)} leads to request ${q}`)];
  });
}

/** P7: only an outside change makes a plan stale, never our own interrupted work. */
function stopsForNothing({ past }: ModelState, { stops }: Snapshot): string[] {
  return stops.size === 0 || past.moved ? [] : ['P7: plan.stale, and nothing had moved [false-stale]'];
}

/** P7: a failed line takes precedence over replanning. */
function failureFirst({ harness }: ModelState, before: Snapshot, after: Snapshot): string[] {
  return [...after.runs].flatMap(([id, now]) => {
    const was = before.runs.get(id);
    if (was?.phase !== 'applying' || now.phase !== 'preparing') return [];
    const lines = harness.memory
      .each()
      .filter(({ pk, sk }) => pk === `RUN#${id}` && sk.startsWith('LINE#')) as unknown as readonly RunLine[];
    const failed = lines.some(
      ({ round, phase, result }) => round === was.round && phase === 'applying' && result?.status === 'failed',
    );
    return failed ? [`P7: a line had failed in the round, and ${named(id)} plans again [replan-after-failure]`] : [];
  });
}

/** A finished run never changes its phase or outcome. */
function endsOnce(before: Snapshot, after: Snapshot): string[] {
  return [...after.runs].flatMap(([id, now]) => {
    const was = before.runs.get(id);
    return was?.phase === 'done' && (now.phase !== 'done' || now.outcome !== was.outcome)
      ? [`P2: ${named(id)} had ended ${was.outcome}, and goes on`]
      : [];
  });
}

/** Functions throw only for injected crashes and deliberate retries. */
function failedSteps({ harness }: ModelState, { log }: Snapshot): string[] {
  const thrown = harness.logged
    .slice(log)
    .filter(({ level, message }) => level === 'thrown' && !message.startsWith('Died'));
  return thrown.map(({ message }) => `I11: a function failed: ${message}`);
}

/** Sweeps to run before a run counts as stuck. */
const sweepCount = 3;

/** Sweeps and delivers without faults, then checks that every run has ended or is waiting for something that has not happened. */
export async function checkIdleState(stage: ModelState): Promise<string[]> {
  const { harness } = stage;
  for (let look = 0; look < sweepCount; look += 1) {
    harness.clock.advance(61_000);
    await harness.sweepOnce();
    await quiet(stage);
  }
  const { runs, questions, stops } = takeSnapshot(stage);
  const open = questions.filter(({ state }) => state === 'open');
  return [
    ...[...runs.values()].flatMap((run) => atRest(stage, run, open)),
    ...open.flatMap(({ run, q }) =>
      runs.get(run)?.approval.request?.q === q && runs.get(run)?.phase === 'awaiting'
        ? []
        : [`I11: request ${q} of ${named(run)} is open, but no run is waiting for it`],
    ),
    ...[...stops].flatMap(([key, stop]) =>
      unfinished(
        stop,
        [...runs.values()].find(({ id }) => key.startsWith(id)),
      ),
    ),
    ...(open.length > 1 ? ['P2: two runs of a scope are asked about at rest'] : []),
  ];
}

function atRest(stage: ModelState, run: Run, open: readonly ApprovalRequest[]): string[] {
  const executions = [...stage.harness.states.open.keys()].filter((name) => name.startsWith(run.id));
  if (run.phase === 'done')
    return [
      ...endings(stage, run),
      ...expiredAtWindow(stage, run),
      ...(executions.length > 0 ? [`I11: ${named(run.id)} has ended, and its execution has not`] : []),
    ];
  if (run.phase === 'waiting' && !stage.past.deployed)
    return executions.length > 0 ? [`I11: ${named(run.id)} waits for a deployment, and its execution is open`] : [];
  if (run.phase !== 'awaiting') return [`I11: ${named(run.id)} stalls in ${run.phase}`];
  if (!open.some((question) => question.run === run.id))
    return [`I11: ${named(run.id)} is waiting for approval, but its request is not open`];
  if (executions.length !== 1) return [`I11: ${executions.length} executions wait for the answer of ${named(run.id)}`];
  const answers = stage.past.said.filter(
    (one) => one.run === run.id && one.q === run.approval.request?.q && one.digest === run.approval.request.digest,
  );
  if (enough(stage, answers) && !stage.past.frozen && !isHeldByWindow(stage, run.id))
    return [`P7: ${named(run.id)} was approved, and waits [approved-waits]`];
  return answers.some(({ verdict, person }) => verdict === 'reject' && person !== 'mona')
    ? [`P7: ${named(run.id)} was rejected, and waits`]
    : [];
}

/** I12: a stale record stays incomplete only if replanning did not succeed. */
const unfinished = ({ replanned, differs }: PlanStale, run: Run | undefined): string[] =>
  (replanned === null || differs === null) && (run?.outcome === 'complete' || run?.phase === 'awaiting')
    ? ['I12: a stop was planned over, and its record does not say so']
    : [];

/** Every outcome must have an external cause. */
function endings(stage: ModelState, { id, outcome, approval, progress }: Run): string[] {
  const answers = stage.past.said.filter(
    (one) => one.run === id && one.q === approval.request?.q && one.digest === approval.request?.digest,
  );
  if (progress.stopping?.cause === 'cancelled' && outcome === 'complete')
    return [`P1: ${named(id)} was cancelled, and ended complete`];
  if (outcome === 'rejected' && !answers.some(({ verdict }) => verdict === 'reject'))
    return [`P7: ${named(id)} ended rejected, and nobody had rejected it [false-rejection]`];
  if (outcome === 'superseded' && !stage.harness.memory.peek(`RUN#${runOfCommit('two')}`, 'META'))
    return [`P7: ${named(id)} was superseded by nothing`];
  return [];
}
