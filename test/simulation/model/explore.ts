/**
 * Breadth-first search over the real code, trying every move, crash and stall that the setting allows. States with the same canonical hash and
 * decisions are merged.
 */
import { canonical, hashOf } from './canonical.ts';
import type { Move } from './move.ts';
import { movesFrom } from './moves.ts';
import { checkIdleState, checkTransition, type Snapshot, takeSnapshot } from './on-state.ts';
import { checkWrite } from './on-write.ts';
import { type Budget, nothing, type Setting } from './settings.ts';
import { createModelState, dueNow, emptyHistory, type History, type ModelState, push, quiet, until } from './state.ts';

export interface Bounds {
  /** Maximum number of states to expand. */
  readonly states: number;
  /** Stop at the first violation. */
  readonly first?: boolean;
  /** Collects distinct states across settings. */
  readonly worlds?: Set<string>;
}

/** A violation and its shortest trace. */
export interface Found {
  readonly breaks: string;
  readonly story: readonly string[];
}

export interface Explored {
  readonly setting: string;
  /** New distinct states, ignoring the remaining budget. */
  readonly added: number;
  /** Distinct pairs of state and remaining budget. */
  readonly states: number;
  readonly moves: number;
  /** All paths of this length were explored. */
  readonly depth: number;
  /** Whether the search was exhaustive. */
  readonly whole: boolean;
  /** States in which nothing was left to be delivered. */
  readonly rests: number;
  readonly actors: readonly string[];
  readonly found: readonly Found[];
}

interface Node {
  readonly from: Node | undefined;
  readonly says: string;
  readonly left: Budget;
  readonly past: History;
  /** Freed after expansion to save memory. */
  kept?: { readonly back: () => void; readonly seen: Snapshot };
}

interface Search {
  readonly stage: ModelState;
  /** See {@link settingText}. */
  readonly setting: string;
  /** The budgets with which each state has been expanded. */
  readonly known: Map<string, Budget[]>;
  states: number;
  readonly worlds: Set<string>;
  readonly rested: Set<string>;
  readonly actors: Set<string>;
  readonly found: Found[];
  /** The next frontier. */
  next: Node[];
  moves: number;
}

export async function explore(setting: Setting, bounds: Bounds): Promise<Explored> {
  const worlds = bounds.worlds ?? new Set<string>();
  const before = worlds.size;
  const search: Search = {
    stage: createModelState(setting, checkWrite),
    setting: hashOf(settingText(setting)),
    known: new Map(),
    states: 0,
    worlds,
    rested: new Set(),
    actors: new Set(),
    found: [],
    next: [],
    moves: 0,
  };
  await begin(search.stage);
  await visit(search, undefined, 'the approval request is open', setting.budget);
  const enough = (): boolean => search.states >= bounds.states || (bounds.first === true && search.found.length > 0);
  let depth = -1;
  for (; search.next.length > 0 && !enough(); depth += 1) await goOn(search, enough);
  const whole = search.next.length === 0 && !enough();
  return {
    setting: setting.name,
    added: worlds.size - before,
    states: search.states,
    moves: search.moves,
    // The last layer may be incomplete.
    depth: whole ? depth : depth - 1,
    whole,
    rests: search.rested.size,
    actors: [...search.actors],
    found: search.found,
  };
}

/** Expands the frontier by one move. */
async function goOn(search: Search, enough: () => boolean): Promise<void> {
  const layer = search.next;
  search.next = [];
  for (const node of layer) {
    if (enough()) return;
    restore(search.stage, node);
    for (const move of movesFrom(search.stage, node.left)) await make(search, node, move);
    delete node.kept;
  }
}

/** Tries a move normally, with a crash after each write, and with a stall before each. */
async function make(search: Search, node: Node, move: Move): Promise<void> {
  const { stage } = search;
  restore(stage, node);
  const { calls } = stage.harness.fates;
  const before = calls.length;
  await move.make(stage);
  // Count only this move's writes. A later fault position would just repeat the move.
  const changes = calls.slice(before).filter(({ name }) => isChange(name)).length;
  const left = pay(node.left, move.costs);
  search.actors.add(move.actor);
  await visit(search, node, `${move.actor} ${move.says}`, left);
  if (move.delivers === undefined || move.costs !== undefined) return;
  const { faulty } = stage.setting;
  if (faulty !== undefined && faulty !== move.delivers.queue) return;
  for (let at = 0; at < changes && left.deaths > 0; at += 1) await exploreCrash(search, node, move, at);
  for (let at = 0; at < changes && left.stills > 0; at += 1) await exploreStall(search, node, move, at);
}

async function exploreCrash(search: Search, node: Node, move: Move, at: number): Promise<void> {
  const { stage } = search;
  restore(stage, node);
  stage.harness.fates.plan(at, 'after', isChange);
  await move.make(stage);
  search.actors.add('death');
  await visit(search, node, `${move.actor} ${move.says}, which dies ${metIn(stage)}`, pay(node.left, 'deaths'));
}

/** Runs another move to completion during the stall. */
async function exploreStall(search: Search, node: Node, move: Move, at: number): Promise<void> {
  const { stage } = search;
  const left = pay(node.left, 'stills');
  // A provider change between a line's check and its write cannot be detected, so exclude it.
  const allowed = { ...left, twice: 0, ...(move.delivers?.queue === 'lines' ? { edits: 0 } : {}) };
  const first = await stopAt(stage, node, move, at);
  if (!first) return;
  const meanwhile = movesFrom(stage, allowed);
  await first.goOn();
  for (const other of meanwhile) {
    const still = await stopAt(stage, node, move, at);
    await other.make(stage);
    await still?.goOn();
    search.actors.add(other.actor);
    const says = `${move.actor} ${move.says}, which stalls ${metIn(stage)}; ${other.actor} ${other.says}`;
    await visit(search, node, says, pay(left, other.costs));
    if (other.costs === 'answers' && left.minutes > 0) await exploreLongStall(search, node, move, at, other);
  }
}

/** Stalls past the claim's expiry while a decision is made and processed. */
async function exploreLongStall(search: Search, node: Node, move: Move, at: number, answer: Move): Promise<void> {
  const { stage } = search;
  const still = await stopAt(stage, node, move, at);
  stage.harness.clock.advance(61_000);
  await answer.make(stage);
  await dueNow(stage);
  await still?.goOn();
  const says = `${move.actor} ${move.says}, which stalls ${metIn(stage)} for a minute; ${answer.actor} ${answer.says}, and is heard`;
  await visit(search, node, says, pay(pay(pay(node.left, 'stills'), 'minutes'), 'answers'));
}

async function stopAt(
  stage: ModelState,
  node: Node,
  move: Move,
  at: number,
): Promise<{ goOn(): Promise<void> } | undefined> {
  restore(stage, node);
  stage.harness.fates.plan(at, 'frozen', isChange);
  const still = stage.harness.fates.frozen().then(() => true);
  const finished = move.make(stage).then(() => false);
  if (!(await Promise.race([still, finished]))) return undefined;
  return {
    async goOn() {
      stage.harness.fates.thaw();
      await finished;
    },
  };
}

/** Checks the resulting state, and queues it if it is new and valid. */
async function visit(search: Search, from: Node | undefined, says: string, left: Budget): Promise<void> {
  const { stage, known, worlds, rested, found } = search;
  search.moves += 1;
  const seen = takeSnapshot(stage);
  const node: Node = { from, says, left, past: stage.past };
  const tell = (broken: readonly string[]): void =>
    void found.push(...broken.map((breaks) => ({ breaks, story: storyOf(node) })));
  const broken = [...stage.broken, ...(from?.kept ? checkTransition(stage, from.kept.seen, seen) : [])];
  if (broken.length > 0) return tell(broken);

  const world = hashOf(`${search.setting}${canonical(stage.harness)}${pastText(stage.past)}`);
  const lefts = known.get(world) ?? [];
  if (lefts.some((before) => allows(before, left))) return;
  known.set(world, [...lefts, left]);
  search.states += 1;
  worlds.add(world);
  node.kept = { back: stage.harness.keep(), seen };
  search.next.push(node);
  if (rested.has(world) || stage.harness.queues.waiting().length > 0) return;
  rested.add(world);
  stage.broken = [];
  const atRest = await checkIdleState(stage);
  tell([...stage.broken, ...atRest]);
}

function restore(stage: ModelState, node: Node): void {
  node.kept?.back();
  stage.past = node.past;
  stage.broken = [];
}

/** Only writes matter, since a crash between reads changes nothing. */
const isChange = (name: string): boolean => /write|put|control|lines|send|start|succeed/.test(name);
const metIn = ({ harness }: ModelState): string => harness.fates.met()?.slice(0, 160) ?? 'nowhere';
const pay = (left: Budget, costs: keyof Budget | undefined): Budget =>
  costs === undefined ? left : { ...left, [costs]: left[costs] - 1 };

/** Whether the first budget covers the second. */
const allows = (first: Budget, second: Budget): boolean => budgets.every((name) => first[name] >= second[name]);
const budgets = Object.keys(nothing) as (keyof Budget)[];

/** Settings that distinguish states but are not in the stores. */
const settingText = ({ windows, mode, people, required, recheck, commits }: Setting): string =>
  JSON.stringify([windows ?? null, mode, people, required, recheck ?? null, commits]);

const pastText = ({ window, said, made, moved, refusing, deployed, over, frozen }: History): string =>
  `${said.map(({ run, q, person, verdict, inTime }) => `${run} ${q} ${person} ${verdict} ${inTime}`).sort()} ${made.size} ${moved} ${refusing} ${deployed} ${over} ${frozen} ${JSON.stringify(window)}`;

const storyOf = (node: Node): string[] => [...(node.from ? storyOf(node.from) : []), node.says];

/** Advances to the setting's initial state. */
async function begin(stage: ModelState): Promise<void> {
  if (stage.setting.commits['zero']) await applyZero(stage);
  const id = await push(stage, 'one');
  const { begins } = stage.setting;
  if (begins === 'asking') await until(stage, async () => (await stage.harness.run(id)).phase === 'awaiting');
  else await quiet(stage);
  stage.past = emptyHistory;
  stage.broken = [];
  if (begins === undefined || begins === 'asking') return;
  await approve(stage, 'ann');
  if (begins === 'approved') return;
  await quiet(stage);
  const { phase } = await stage.harness.run(id);
  if (phase !== begins) throw new Error(`the model cannot begin: its run is ${phase}`);
}

async function applyZero(stage: ModelState): Promise<void> {
  const id = await push(stage, 'zero');
  await quiet(stage);
  for (const person of stage.setting.people) await approve(stage, person);
  await quiet(stage);
  const { outcome } = await stage.harness.run(id);
  if (outcome !== 'complete') throw new Error(`the model cannot begin: its first run ended ${outcome}`);
  stage.harness.clock.advance(1000);
}

async function approve(stage: ModelState, person: string): Promise<void> {
  const approving = movesFrom(stage, { ...stage.setting.budget, answers: 1 }).filter(
    ({ costs, says }) => costs === 'answers' && /^approves .* of one$/.test(says),
  );
  await approving.find(({ actor }) => actor === person)?.make(stage);
}
