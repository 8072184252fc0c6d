/** The generator's choices in a history with gates: which gates, who acts, and what tends to follow what. */
import type { Random } from '../../interleaving/random.ts';
import type { Edit } from './edits.ts';
import type { Gates } from './gate-settings.ts';
import { type MoveName, moves, type Step } from './moves.ts';
import { authors, type Channel, type Person } from './people.ts';
import type { Repository } from './repository.ts';

const chain = ['staging', 'production'];
const longChain = ['staging', 'canary', 'production'];

export function chooseGates(
  random: Random,
  given: Pick<Gates, 'checks' | 'solo'> & Partial<Gates>,
): { released: string[]; gates: Gates } {
  const released = random.one([['production'], ['production'], ['production'], chain, chain, chain, longChain]);
  const gates = {
    allows: random.chance(0.85),
    window: random.chance(0.5),
    review: random.chance(0.8),
    verify: released.length > 1 && random.chance(0.6),
    previews: random.chance(0.15),
    dashboard: random.chance(0.2),
    slack: random.chance(0.2),
    ...given,
  };
  return { released, gates: { console: gates.slack || gates.dashboard, ...gates } };
}

/** What people often do next. Without this, few commits would get as far as production, and few gates would meet. */
const sequels: Partial<Record<MoveName, readonly MoveName[]>> = {
  open: ['review', 'review', 'veto'],
  propose: ['review', 'veto', 'veto', 'amend', 'amend', 'merge'],
  proposeRule: ['review', 'merge', 'merge'],
  amend: ['mergeCommit', 'mergeCommit', 'mergeCommit', 'review'],
  review: ['merge', 'merge', 'merge', 'mergeCommit', 'retract', 'veto'],
  veto: ['merge', 'merge', 'merge', 'rerun', 'touch', 'retract', 'review'],
  retract: ['merge'],
  merge: ['wait', 'only', 'only', 'hotfix', 'touch', 'hold'],
  mergeCommit: ['applyInner', 'applyInner', 'applyInner', 'wait'],
  push: ['wait', 'reject', 'hotfix'],
  tune: ['wait', 'wait', 'hotfix', 'touch', 'touch', 'hold', 'freeze'],
  touch: ['hotfix', 'hotfix', 'wait'],
  rerun: ['wait'],
  wait: ['reject', 'approve', 'restore', 'only', 'apply', 'hotfix', 'tune', 'propose'],
  approve: ['wait', 'withdraw', 'cancel', 'rewind', 'reject'],
  reject: ['only', 'retry', 'rerun', 'touch', 'revert', 'apply', 'unhold'],
  restore: ['touch', 'rerun', 'retry', 'only', 'revert', 'unhold'],
  apply: ['approve', 'rewind', 'rewind', 'wait'],
  only: ['approve', 'rewind', 'wait'],
  rewind: ['applyRemoved', 'wait', 'wait'],
  applyInner: ['wait', 'hotfix'],
  hotfix: ['wait', 'wait', 'approve', 'reject'],
  hold: ['wait', 'wait', 'only', 'hotfix', 'unhold'],
  unhold: ['wait', 'touch', 'retry', 'tune'],
  freeze: ['wait', 'hotfix', 'unfreeze'],
  drift: ['reconcile', 'scan', 'scan'],
  scan: ['tick'],
  failCi: ['passCi', 'passCi', 'approve', 'hotfix', 'only', 'apply', 'retry', 'merge', 'wait'],
  restartCi: ['approve', 'failCi', 'wait'],
  passCi: ['restartCi', 'failCi', 'approve', 'wait'],
};

/** These leave a pull request open and undecided, so its merge usually follows. */
const beforeMerge: ReadonlySet<MoveName> = new Set(['touch', 'rerun', 'push', 'rebase']);

/** A move that follows from the last step, on its branch if it can. */
export function chooseSequel(
  random: Random,
  { branches }: Repository,
  last: Step,
  allowed: readonly MoveName[],
): Pick<Step, 'move' | 'branch'> | undefined {
  const state = branches.find(({ name }) => name === last.branch)?.state;
  const usual = state === 'open' && beforeMerge.has(last.move) ? (['merge'] as const) : (sequels[last.move] ?? []);
  const fitting = usual.filter((move) => allowed.includes(move));
  const all = fitting.flatMap((move) => {
    const { on } = moves[move];
    if (state && on.includes(state)) return { move, branch: last.branch };
    if (on.includes('new')) return { move, branch: `topic-${branches.length}` };
    return on.includes('default') ? { move, branch: 'main' } : [];
  });
  return all.length > 0 && random.chance(0.85) ? random.one(all) : undefined;
}

const decisions: ReadonlySet<MoveName> = new Set([
  'approve',
  'reject',
  'withdraw',
  'review',
  'veto',
  'retract',
  'hold',
  'unhold',
  'freeze',
  'unfreeze',
  'tick',
]);

/** Says who takes the step, where and how. It often leaves requests open, so that a later step can reject them. */
export function choosePeople(random: Random, { released, gates }: Repository, step: Step, last?: Step): Step {
  const people: readonly Person[] = decisions.has(step.move) ? ['robin', 'robin', 'robin', ...authors] : authors;
  const channels: Channel[] = [
    'comment',
    'comment',
    'check',
    ...(gates.slack ? (['slack', 'slack'] as const) : []),
    ...(gates.console ? (['console', 'console'] as const) : []),
  ];
  const apart = (edit: Edit): Edit =>
    edit.edit === 'add' && edit.line.kind === 'variables' ? { ...edit, line: { ...edit.line, apart: true } } : edit;
  return {
    ...(random.chance(0.6) && { deliver: 'all' }),
    ...step,
    ...(step.edits && released.includes('canary') && { edits: step.edits.map(apart) }),
    by: last?.by && people.includes(last.by) && random.chance(0.3) ? last.by : random.one(people),
    ...(random.chance(0.5) && { via: random.one(channels) }),
    environment: random.one(['production', last?.environment ?? 'production', random.one(released)]),
    ...(gates.verify && random.chance(0.2) && { trouble: 'unhealthy' }),
  };
}

/** Most histories begin by taking their first commit to production undisturbed. Its pull request is where people can comment. */
export function firstRelease(random: Random, { released }: Repository, step: Step): Step[] {
  const { move, repository, branch, edits = [], by = 'kim' } = step;
  const merge: Step = { move: 'merge', repository, branch, by };
  const soak: Step = { move: 'wait', repository, branch: 'main', pick: 2 };
  const opening = [{ move, repository, branch, edits, by }, ...(move === 'open' ? [merge] : [])];
  return random.chance(0.15) ? [step] : [...opening, ...released.slice(1).map(() => soak)];
}
