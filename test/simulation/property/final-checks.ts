/** After the faults stop, an apply must succeed or explain why not, a second one must write nothing, and a destroy must leave nothing. */
import type { Run } from '../../../shared/model/run/run.ts';
import { quiet, resumeStalled } from './delivery.ts';
import { close } from './moves.ts';
import { thingById } from './observed-harness.ts';
import { always } from './oracles/always.ts';
import { notAsPlanned } from './oracles/as-planned.ts';
import { differing, stateSnapshot } from './oracles/snapshot.ts';
import { keptNames, strangerValue } from './plan.ts';
import { reportsOf } from './report.ts';
import {
  again,
  answer,
  awaitingRun,
  closePull,
  command,
  isOpen,
  makeOutside,
  newestRun,
  otherPull,
  type PropertyState,
  release,
  reopenPull,
  runsOf,
} from './state.ts';

class PropertyViolation extends Error {
  override readonly name = 'Broken';
}

const refuse = (sentences: readonly string[]): void => {
  if (sentences.length > 0) throw new PropertyViolation(sentences.slice(0, 12).join('\n'));
};

/** Clears faults and resumes stalled functions. */
async function stopFaults(stage: PropertyState): Promise<void> {
  const { harness } = stage;
  harness.fates.plan(Number.MAX_SAFE_INTEGER, 'before');
  harness.provider.faults.clear();
  stage.held.clear();
  await resumeStalled(stage);
}

/** Maximum sweeps before the system must be idle. */
const sweeps = 8;

/** Delivers and sweeps until idle, then checks the invariants. */
async function runUntilIdle(stage: PropertyState): Promise<void> {
  const { harness } = stage;
  await quiet(stage);
  for (let times = 0; times < sweeps && (times === 0 || isMoving(stage)); times += 1) {
    harness.clock.advance(20 * 60_000);
    await harness.sweepOnce();
    await quiet(stage);
  }
  refuse(always.flatMap((oracle) => oracle(stage)));
}

const isMoving = ({ harness }: PropertyState): boolean =>
  runsOf(harness).some(
    (run) =>
      !['done', 'waiting', 'awaiting'].includes(run.phase) ||
      (run.timers.resumeAt !== undefined && run.outcome === 'failed'),
  );

export async function end(stage: PropertyState): Promise<void> {
  await stopFaults(stage);
  if (stage.story.closedAtOnce && isOpen(stage) && !hasCommand(stage)) {
    await close(stage);
    await destroyed(stage);
  }
  await runUntilIdle(stage);
  if (stage.story.where === 'protected') return endProtected(stage);
  if (stage.commits === 0) return;
  await reopenPull(stage);
  await applied(stage, () => again(stage));
  await secondApply(stage);
  await replay(stage);
  await destroyed(stage);
}

/** Whether a CLI run is unfinished. Such a run is independent of the pull request's state. */
const hasCommand = ({ harness }: PropertyState): boolean =>
  runsOf(harness).some((run) => run.request.intent === 'apply' && run.phase !== 'done');

async function endProtected(stage: PropertyState): Promise<void> {
  await applied(stage, () => release(stage));
  await secondApply(stage);
  await replay(stage);
}

/** Finishes a run by approving its requests and completing its deployment. */
async function runToCompletion(stage: PropertyState, start: () => Promise<unknown>): Promise<Run> {
  stage.harness.clock.advance(10_000);
  await start();
  for (let times = 0; times < 6; times += 1) {
    await runUntilIdle(stage);
    const waiting = runsOf(stage.harness).filter((run) => run.phase === 'waiting');
    if (awaitingRun(stage)) await answer(stage, 'approve');
    else if (waiting.length > 0) await stage.harness.deployed(stage.commit, 'success');
    else break;
  }
  return newestRun(stage) as Run;
}

/** An apply must succeed, at the latest after following the advice in its errors. */
async function applied(stage: PropertyState, start: () => Promise<unknown>): Promise<void> {
  let run = await runToCompletion(stage, start);
  const attempts: string[] = [];
  for (let times = 0; times < 4 && run.outcome !== 'complete'; times += 1) {
    const codes = codesOf(stage, run);
    attempts.push(`${run.id} ${run.outcome}: ${codes.join(', ')}`);
    run = await runToCompletion(stage, () => resolveRefusal(stage, codes, start));
  }
  if (run.outcome !== 'complete')
    refuse([
      `final apply: no way on: ${attempts.join(' | ')} | ${run.outcome}: ${codesOf(stage, run).join(', ')} ${JSON.stringify(reportsOf(stage.harness, run.id).at(-1))}`,
    ]);
  refuse(notAsPlanned(stage));
}

/** The error codes of a run. */
function codesOf({ harness }: PropertyState, run: Run): string[] {
  const report = reportsOf(harness, run.id).at(-1);
  const problems = [report?.problem, ...(report?.lines.map((line) => line.problem) ?? [])];
  return [...new Set(problems.flatMap((problem) => problem?.code ?? []))];
}

/** Resolves a refusal as a user would. */
async function resolveRefusal(
  stage: PropertyState,
  codes: readonly string[],
  start: () => Promise<unknown>,
): Promise<void> {
  const { harness } = stage;
  if (codes.includes('OWNED_BY_OTHER_SCOPE')) {
    await closePull(stage, otherPull);
    await quiet(stage);
  }
  if (codes.includes('ADOPT_REQUIRED')) {
    for (const thing of harness.provider.things())
      if (!stage.ours.has(thing.id)) harness.provider.remove(thing.name, thing.place);
  }
  if (codes.includes('PARAM_INVALID'))
    for (const name of keptNames(stage.plan)) if (!harness.provider.find(name)) makeOutside(stage, name, strangerValue);
  if (codes.includes('EXTERNAL_FAILED')) await harness.deployed(stage.commit, 'success');
  if (codes.includes('DRIFT_CHANGED')) return void (await command(stage, 'apply', true));
  await start();
}

/** I3: a second apply writes nothing if live state is unchanged. */
async function secondApply(stage: PropertyState): Promise<void> {
  const before = stage.sent.length;
  const run = await runToCompletion(stage, () => again(stage));
  const more = stage.sent.slice(before).map((one) => `I3: a second apply sent ${one.method} ${one.name}=${one.value}`);
  refuse(
    run.outcome === 'complete' ? more : [...more, `I3: a second apply ended ${run.outcome}: ${codesOf(stage, run)}`],
  );
}

/** I10: redelivering every message changes nothing. */
async function replay(stage: PropertyState): Promise<void> {
  const before = stateSnapshot(stage);
  const messages = stage.delivered.filter((_, at) => at % Math.ceil(stage.delivered.length / 60) === 0);
  for (const message of [...messages, ...stage.delivered.slice(-10)]) stage.harness.queues.deliver({ ...message });
  await runUntilIdle(stage);
  refuse(differing(before, stateSnapshot(stage)).map((part) => `I10: ${part} changed when messages came again`));
}

/** I8: a destroy empties the ledger and deletes everything we created, unless it was moved. */
async function destroyed(stage: PropertyState): Promise<void> {
  const { harness } = stage;
  if (isOpen(stage, otherPull)) await runToCompletion(stage, () => closePull(stage, otherPull));
  const run = await runToCompletion(stage, () => closePull(stage));
  refuse(run.outcome === 'complete' ? [] : [`I8: the destroy ended ${run.outcome}: ${codesOf(stage, run).join(', ')}`]);
  const left = [...stage.ours].flatMap((id) => thingById(harness, id) ?? []).filter(({ id }) => !stage.moved.has(id));
  const managed = harness.memory.items(
    (item) => item.sk.startsWith('LEDGER#') && (item['entries'] as unknown[]).length > 0,
  );
  refuse([
    ...left.map((thing) => `I8: ${thing.name} (${thing.id}) that we made has survived the destroy`),
    ...managed.map((item) => `I8: ${item.pk} ${item.sk} still manages something`),
  ]);
  await replay(stage);
}
