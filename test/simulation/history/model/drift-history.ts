/** Turns a seed into a history of outside edits: a first release, and then episodes that each begin with an edit. */
import { type Random, randomOf } from '../../interleaving/random.ts';
import type { Edit } from './edits.ts';
import type { History, Profile } from './generate.ts';
import { type Line, type LineKindName, values } from './lines.ts';
import type { MoveName, Step } from './moves.ts';

/** A move with the choices that make its point. */
type Beat = readonly [MoveName, Partial<Step>?];

const waits = { deliver: 'all' } as const;

/** Ways for an edit to be found. `wait` lets a scheduled scan start. */
const scans: readonly Beat[] = [['scan', waits], ['scan', waits], ['scan'], ['wait', { ...waits, pick: 5 }]];

/** What can happen while an edit is known. Some of these resolve it, and most must not. */
const sequels: readonly (readonly Beat[])[] = [
  [['touch']],
  [['touch']],
  [['open', { edits: [] }], ['merge']],
  [['changeLine']],
  [['changeLine', waits], ['reject']],
  [['changeLine', { trouble: 'fails' }]],
  [['changeLine', { trouble: 'fails' }], ['revert']],
  [['changeLine', { trouble: 'unreadable' }]],
  [['touch', { trouble: 'unreadable' }]],
  [['scan', { trouble: 'unreadable' }]],
  [['scan']],
  [['apply']],
  [['only']],
  [['rollback']],
  [['undo']],
  [['recover']],
  [['renameLine']],
  [['dropExtra'], ['prune']],
  [['tick']],
  [['tick']],
  [['tick', { trouble: 'fails' }]],
  [['tick', { trouble: 'unreadable' }]],
  [['editByHand'], ['tick']],
  [['reconcileLine']],
  [['keepEdit']],
  [['acceptLine']],
  [['undoByHand'], ['scan']],
  [['undoByHand'], ['tick']],
];

function episodeOf(random: Random): Beat[] {
  const edit: Beat = [random.one<MoveName>(['editByHand', 'editByHand', 'editByHand', 'deleteByHand']), waits];
  const found = [edit, random.one(scans)];
  const whileWaiting: Beat[] = [['changeLine', waits], ...found.with(1, ['scan', waits]), ['approve']];
  const afterwards = Array.from({ length: 1 + random.below(3) }, () => random.one(sequels));
  return [...(random.chance(0.35) ? whileWaiting : found), ...afterwards.flat()];
}

function lineOf(random: Random, kind: LineKindName, index: number): Line {
  const name = ['mode', 'site', 'queue'][index] ?? '';
  const line = { kind, id: name, name, value: random.one(values), extra: random.chance(0.85) };
  return kind === 'root'
    ? { ...line, path: `infra/${name}`, state: name, whenChanged: random.chance(0.5), tags: random.chance(0.6) }
    : line;
}

export function generateDriftHistory(seed: number, { kinds, length, without = [] }: Profile): History {
  const random = randomOf(seed);
  const released = random.one([['production'], ['production'], ['staging'], ['staging', 'production']]);
  const disorder = random.one([0, 0.3, 0.7]);
  const on = { repository: 'storefront', branch: 'main' } as const;
  const edits = random
    .one(kinds.filter((list) => !list.some((kind) => without.includes(kind))))
    .map((kind, index): Edit => ({ edit: 'add', plan: 'main', line: lineOf(random, kind, index) }));
  const steps: Step[] = [{ ...on, move: 'push', edits }];
  while (steps.length < length) {
    const [environment, about, topic] = [random.one(released), random.below(12), `topic-${steps.length}`];
    for (const [move, more] of episodeOf(random)) {
      const step: Step = {
        ...on,
        move,
        ...((move === 'open' || move === 'merge') && { branch: topic }),
        environment,
        pick: random.chance(0.75) ? about : random.below(12),
        ...more,
        ...(random.chance(disorder) && { deliver: random.one(['all', 0, 2, 5, 8, 13, 21] as const) }),
        ...(disorder > 0 && { order: random.below(1000) }),
      };
      if (!without.includes(move) && !(step.trouble && without.includes('trouble'))) steps.push(step);
    }
  }
  steps.push(...released.map((environment): Step => ({ ...on, move: 'scan', environment })));
  return { released, scans: random.one(['scheduled', 'scheduled', 'on request']), keepsScopes: true, steps };
}
