/** What users do. A move that does not fit the repository does nothing, so any step can be left out. To add one, add a row to a table of moves. */
import type { Random } from '../../interleaving/random.ts';
import { chores } from './chores.ts';
import { driftMoves } from './drift-moves.ts';
import { gateMoves } from './gate-moves.ts';
import {
  type Action,
  become,
  byPlayer,
  type Choices,
  command,
  live,
  type Move,
  merge,
  ofLine,
  open,
  pointAt,
  push,
  replayed,
  table,
  writerOf,
} from './move.ts';
import { type Branch, isLive, plansOf, type Repository } from './repository.ts';
import { rollbackMoves } from './rollback-moves.ts';

export interface Step extends Choices {
  readonly move: MoveName;
}

const ordinaryMoves = table({
  push: { weight: 12, on: ['default', 'default', 'draft', 'open'], edits: true, perform: push },
  open: {
    weight: 7,
    on: ['new'],
    edits: true,
    perform: (repository, branch, step) => [...push(repository, branch, step), ...open(repository, branch)],
  },
  /** Pushes a branch and applies it by hand. */
  draft: {
    weight: 1,
    on: ['new'],
    edits: true,
    perform: (repository, branch, step) => [
      ...push(repository, branch, step),
      ...plansOf(repository, branch).map(({ path }) => ({
        command: ['apply'],
        branch,
        environment: 'preview',
        plan: path,
      })),
    ],
  },
  openDraft: { weight: 4, on: ['draft'], perform: open },
  merge: { weight: 5, on: ['open'], perform: (repository, branch, step) => merge(repository, branch, step) },
  close: { weight: 4, on: ['open'], perform: (_, branch) => become(branch, 'closed', 'closed') },
  reopen: { weight: 3, on: ['closed'], perform: (_, branch) => become(branch, 'open', 'reopened') },
  /** Closes a pull request without a webhook, and opens another from its branch. Only where a profile gives it weight. */
  replace: {
    weight: 0,
    on: ['open'],
    edits: true,
    perform(repository, branch, step) {
      const next: Branch = { name: branch.name, tip: branch.tip, state: 'draft', author: branch.author };
      branch.state = 'replaced';
      repository.branches.push(next);
      const pushed = step.edits?.length ? push(repository, next, step) : [];
      return [{ event: 'closed', branch, lost: true }, ...pushed, ...open(repository, next)];
    },
  },
  revert: {
    weight: 2,
    on: live,
    perform(_, branch, step) {
      if (!branch.tip.parent) return [];
      const { tree, edits, addsRule } = branch.tip.parent;
      return pointAt(branch, { parent: branch.tip, tree, edits, addsRule, by: writerOf(branch, step) });
    },
  },
  /** Force-pushes the commit before the tip. */
  rewind: { weight: 2, on: live, perform: (_, branch) => pointAt(branch, branch.tip.parent) },
  /** Force-pushes the branch's edits on top of `main`. */
  rebase: {
    weight: 1.5,
    on: ['open'],
    perform: ({ main }, branch) => pointAt(branch, { ...replayed(main, branch), by: branch.author }),
  },
  apply: { weight: 1, on: live, perform: command(() => ['apply']) },
  /** The generator inserts it between the other moves. */
  only: { weight: 0, on: live, perform: command(ofLine('apply', '--only')) },
  prune: { weight: 2, on: live, perform: command(() => ['prune', '--all']) },
  destroy: { weight: 1, on: live, perform: command(() => ['destroy']) },
  recreate: { weight: 1, on: live, perform: command(ofLine('recreate')) },
  forget: { weight: 0.5, on: live, perform: command(ofLine('forget')) },
  /** Runs a command that a message suggested. */
  advice: byPlayer(2, 'advice'),
  approve: byPlayer(1, 'approve'),
  reject: byPlayer(0.3, 'reject'),
  undo: byPlayer(0.7, 'undo'),
  night: byPlayer(0.7, 'night'),
  /** Delivers an earlier webhook again. */
  redeliver: byPlayer(1, 'redeliver'),
  /** Removes the label that a preview needs, or adds it again. */
  relabel: {
    weight: 9,
    on: ['open'],
    previews: true,
    perform(_, branch) {
      Object.assign(branch, { unlabelled: !branch.unlabelled, removable: true });
      return [{ event: 'relabelled', branch }];
    },
  },
  /** Nobody does anything for the idle period, and then a sweep starts. */
  idle: {
    weight: 4,
    on: ['default'],
    previews: true,
    perform({ branches, main }) {
      for (const branch of branches) branch.removable = true;
      return [{ player: 'idle', branch: main }];
    },
  },
});

export type MoveName =
  | keyof typeof ordinaryMoves
  | keyof typeof gateMoves
  | keyof typeof chores
  | keyof typeof rollbackMoves
  | keyof typeof driftMoves;

export const moves: Readonly<Record<MoveName, Move>> = {
  ...ordinaryMoves,
  ...gateMoves,
  ...chores,
  ...rollbackMoves,
  ...driftMoves,
};

/** Changes the repository, and returns what the step leaves to do. */
export function performStep(repository: Repository, step: Step): Action[] {
  const move = moves[step.move];
  const known = repository.branches.findLast(({ name }) => name === step.branch);
  if (!move.on.includes(known?.state ?? 'new')) return [];
  const branch: Branch = known ?? { name: step.branch, tip: repository.main.tip, state: 'draft', author: step.by };
  if (!known) repository.branches.push(branch);
  const actions = move.perform(repository, branch, step);
  if (repository.tips.at(-1) !== repository.main.tip) repository.tips.push(repository.main.tip);
  return actions;
}

/** Closes a pull request, or deletes a branch. */
export const abandon = (branch: Branch): Action[] => [
  ...(isLive(branch) && branch.pullRequest !== undefined ? become(branch, 'closed', 'closed') : []),
  ...become(branch, 'deleted', 'deleted'),
];

export function weighted<Name extends string>(
  random: Random,
  table: Readonly<Record<Name, { readonly weight: number }>>,
  names: readonly Name[],
): Name {
  let left = (random.below(1e6) / 1e6) * names.reduce((sum, name) => sum + table[name].weight, 0);
  for (const name of names) {
    left -= table[name].weight;
    if (left < 0) return name;
  }
  return random.one(names);
}
