/** Executes the moves of a scenario. */
import { LockkeeperError } from '../../../shared/errors/error.ts';
import type { Thing } from '../../support/ports/example-provider.ts';
import { deliverNext, quiet, resumeStalled } from './delivery.ts';
import { strangerName, textOf } from './plan.ts';
import type { Move, Revision } from './scenario.ts';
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

const maxDeliveries = 120;

export async function play(stage: PropertyState, move: Move): Promise<void> {
  const { harness } = stage;
  const { faults } = harness.provider;
  if (move.do === 'release') return newer(stage, move.revisions);
  if (move.do === 'again') return again(stage);
  if (move.do === 'plan') await command(stage, 'plan');
  if (move.do === 'reconcile') await command(stage, 'apply', true);
  if (move.do === 'close') return close(stage);
  if (move.do === 'reopen') return reopenPull(stage);
  if (move.do === 'answer') return asked(stage, move.verdict, move.by);
  if (move.do === 'deliver') return deliverSome(stage, move);
  if (move.do === 'quiet') return calm(stage);
  if (move.do === 'fate') return injectFault(stage, move);
  if (move.do === 'thaw') return resumeStalled(stage);
  if (move.do === 'refuse')
    faults.fail((call) => noted(stage, 'refusal', call.method === move.method), refused, move.times);
  if (move.do === 'silence')
    faults.loseResponse((call) => noted(stage, 'lost response', call.method === move.method), move.effect, move.times);
  if (move.do === 'edit' || move.do === 'remove' || move.do === 'replace' || move.do === 'move') outside(stage, move);
  if (move.do === 'pass') harness.clock.advance(move.seconds * 1000);
  if (move.do === 'sweep') return swept(stage, move.minutes);
  if (move.do === 'deployed' && stage.commit !== '') return harness.deployed(stage.commit, move.state);
  if (move.do === 'takeover') return takeover(stage, move);
  if (move.do === 'other') return other(stage, move.wants);
  if (move.do === 'close other') return closePull(stage, otherPull);
}

async function newer(stage: PropertyState, revisions: readonly Revision[]): Promise<void> {
  if (isClosed(stage)) return;
  stage.plan = stage.planner.revise(stage.plan, revisions);
  await release(stage);
}

async function deliverSome(stage: PropertyState, { picks, twice }: Extract<Move, { do: 'deliver' }>): Promise<void> {
  for (const [index, pick] of picks.entries()) if (!(await deliverNext(stage, pick, twice && index % 4 === 0))) return;
}

async function calm(stage: PropertyState): Promise<void> {
  await quiet(stage);
  recovered(stage);
}

const isClosed = (stage: PropertyState): boolean => stage.story.where === 'preview' && !isOpen(stage);

const refused = new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'The provider refuses this.' });

/** Records that an injected fault was triggered. */
function noted(stage: PropertyState, mark: 'refusal' | 'lost response', isMet: boolean): boolean {
  if (isMet) stage.marks.add(mark);
  if (isMet && mark === 'lost response') stage.crashed = true;
  return isMet;
}

/** Closes the pull request, leaving any crash debris to the destroy. */
export async function close(stage: PropertyState): Promise<void> {
  if (stage.crashed && isOpen(stage) && runsOf(stage.harness).some((run) => run.kind === 'apply'))
    stage.marks.add('destroy after crash');
  await closePull(stage);
}

/** A successful run has cleaned up after earlier crashes. */
function recovered(stage: PropertyState): void {
  if (newestRun(stage)?.outcome === 'complete') stage.crashed = false;
}

/** Advances the run to its approval request, if possible, and decides. */
async function asked(stage: PropertyState, verdict: 'approve' | 'reject', by?: 'kim' | 'lee'): Promise<void> {
  await until(stage, () => awaitingRun(stage) !== undefined);
  await answer(stage, verdict, by);
}

async function injectFault(stage: PropertyState, { after, fate, of }: Extract<Move, { do: 'fate' }>): Promise<void> {
  const { fates } = stage.harness;
  fates.plan(after, fate, (name) => of === undefined || name === of);
  for (let left = maxDeliveries; left > 0 && fates.met() === undefined; left -= 1)
    if (!(await deliverNext(stage, left % 3))) break;
  const met = fates.met();
  fates.plan(Number.MAX_SAFE_INTEGER, 'before');
  if (met === undefined) return;
  if (fate === 'lost' || fate === 'unsent') stage.marks.add('lost response');
  else stage.marks.add('crash');
  stage.crashed = true;
}

function outside(stage: PropertyState, move: Extract<Move, { do: 'edit' | 'remove' | 'replace' | 'move' }>): void {
  const { provider } = stage.harness;
  const there = provider.things();
  const thing = there[move.at % Math.max(1, there.length)] as Thing | undefined;
  if (!thing) return;
  stage.marks.add('edit');
  if (move.do === 'edit') makeOutside(stage, thing.name, textOf(move.n % 5));
  else if (move.do === 'move') {
    stage.moved.add(thing.id);
    provider.rename(thing.name, `${thing.name}-moved-${thing.id}`);
  } else {
    provider.remove(thing.name);
    if (move.do === 'replace') makeOutside(stage, thing.name, move.n % 2 === 0 ? thing.value : textOf(move.n % 5));
  }
}

async function swept(stage: PropertyState, minutes: number): Promise<void> {
  await resumeStalled(stage);
  const { harness } = stage;
  harness.clock.advance(minutes * 60_000);
  await harness.sweepOnce();
  await quiet(stage);
  recovered(stage);
}

/** Holds the current run's messages until a newer run has taken its lease, then resumes both. */
async function takeover(stage: PropertyState, { after, revisions }: Extract<Move, { do: 'takeover' }>): Promise<void> {
  if (isClosed(stage)) return;
  const asks = stage.story.where === 'protected';
  if (asks) await asked(stage, 'approve');
  await until(stage, () => heldLeases(stage).length > 0);
  for (let left = after; left > 0 && heldLeases(stage).length > 0; left -= 1) if (!(await deliverNext(stage))) break;
  const holders = heldLeases(stage).map((lease) => lease['holder'] as string);
  if (holders.length === 0) return;
  for (const holder of holders) stage.held.add(holder);
  stage.plan = stage.planner.revise(stage.plan, revisions);
  await release(stage);
  if (asks) await asked(stage, 'approve');
  const took = () => heldLeases(stage).some((lease) => !stage.held.has(lease['holder'] as string));
  await until(stage, took);
  if (took()) {
    stage.marks.add('takeover');
    stage.crashed = true;
  }
  stage.held.clear();
}

const heldLeases = ({ harness }: PropertyState) =>
  harness.memory.items((item) => item.sk === 'LEASE' && item['released'] !== true);

/** Delivers until the condition holds or the limit is reached. */
async function until(stage: PropertyState, isSo: () => boolean): Promise<void> {
  for (let left = maxDeliveries; left > 0 && !isSo(); left -= 1) if (!(await deliverNext(stage))) return;
}

/** Opens another pull request that declares some existing resources and one new one. */
async function other(stage: PropertyState, wants: readonly number[]): Promise<void> {
  const { harness, plan } = stage;
  const names = [...plan.flatMap((line) => Object.keys(line.things)), strangerName(0)];
  const wanted = [...new Set(wants.map((want) => names[want % names.length] as string))];
  stage.otherCommit = `o${++stage.commits}`;
  const lines = wanted.map((name, index) => ({ id: `w${index}`, things: { [name]: 'of another' } }));
  harness.pull(otherPull, stage.otherCommit, [{ id: 'own', things: { 'own-thing': '1' } }, ...lines]);
  await harness.event('synchronize', otherPull, stage.otherCommit);
}
