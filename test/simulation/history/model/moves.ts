/** What users do. A move that does not fit the repository does nothing, so any step can be left out. To add one, add a row to `moves`. */
import type { Random } from '../../interleaving/random.ts';
import type { Edit } from './edits.ts';
import { values } from './lines.ts';
import {
  type Branch,
  type Commit,
  commitOn,
  environmentsOf,
  isLive,
  plansOf,
  type Repository,
  type RepositoryName,
} from './repository.ts';

export interface Step {
  readonly move: MoveName;
  readonly repository: RepositoryName;
  readonly branch: string;
  readonly edits?: readonly Edit[];
  /** Chooses among plans, lines, suggestions or approval requests. */
  readonly pick?: number;
  /** How many webhooks and messages are delivered afterwards. `all` leaves approval requests open. Default: everything is delivered and approved. */
  readonly deliver?: number | 'all';
  /** Seeds the order of those deliveries. Default: first in, first out. */
  readonly order?: number;
  /** The step's webhooks are lost. Two sweeps follow once a step delivers everything. */
  readonly lost?: true;
  readonly trouble?: Trouble;
}

/** `fails`: one apply of the step fails after it has written. `slow`: its tool jobs outlast a lease and a sweep. */
export type Trouble = 'fails' | 'slow';

/** A change that the code host reports. `moved` means that the branch points to another commit. */
export interface RepositoryEvent {
  readonly event: 'moved' | 'opened' | 'closed' | 'merged' | 'reopened' | 'deleted' | 'relabelled';
  readonly branch: Branch;
}

/** What a move leaves for the player to do. A command's words lack the flags for its scope and plan. */
export type Action =
  | RepositoryEvent
  | {
      readonly command: readonly string[];
      readonly branch: Branch;
      readonly environment: string;
      readonly plan: string;
    }
  | { readonly minutes: number }
  | { readonly review: Branch }
  | { readonly player: 'advice' | 'approve' | 'reject' | 'undo' | 'night' | 'redeliver' | 'idle' };

interface Move {
  readonly weight: number;
  /** The states of the branches that it applies to. `new` is a branch that does not exist yet. */
  readonly on: readonly (Branch['state'] | 'new')[];
  /** Whether it carries edits. */
  readonly edits?: true;
  /** Only in histories whose policy limits previews. */
  readonly previews?: true;
  /** Only in histories whose production has gates. */
  readonly gated?: true;
  perform(repository: Repository, branch: Branch, step: Step): Action[];
}

const live = ['default', 'draft', 'open'] as const;

function pointAt(branch: Branch, commit: Commit | undefined): Action[] {
  if (!commit) return [];
  branch.tip = commit;
  return [{ event: 'moved', branch }];
}

function push({ main }: Repository, branch: Branch, { edits = [] }: Step): Action[] {
  return pointAt(
    branch,
    branch === main ? { ...commitOn(main.tip, edits), edits: [] } : commitOn(branch.tip, edits, branch.tip.edits),
  );
}

function open(repository: Repository, branch: Branch): Action[] {
  branch.pullRequest = repository.branches.filter(({ pullRequest }) => pullRequest !== undefined).length + 1;
  return become(branch, 'open', 'opened');
}

function become(branch: Branch, state: Branch['state'], event: RepositoryEvent['event']): Action[] {
  branch.state = state;
  return [{ event, branch }];
}

/** A command for one plan of one environment. `words` gets the id of one of the plan's lines. */
const command =
  (words: (line: string | undefined) => string[] | undefined): Move['perform'] =>
  (repository, branch, { pick = 0 }) => {
    const targets = environmentsOf(repository, branch).flatMap((environment) =>
      plansOf(repository, branch).map((plan) => ({ environment, plan })),
    );
    const target = targets[pick % targets.length];
    const typed = target && words(target.plan.lines[Math.floor(pick / targets.length) % target.plan.lines.length]?.id);
    return typed ? [{ command: typed, branch, environment: target.environment, plan: target.plan.path }] : [];
  };

const byPlayer = (weight: number, player: Extract<Action, { player: string }>['player']): Move => ({
  weight,
  on: ['default'],
  perform: () => [{ player }],
});

export const moves: Readonly<Record<MoveName, Move>> = {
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
  merge: {
    weight: 5,
    on: ['open'],
    perform: ({ main }, branch) => [
      ...pointAt(main, { ...commitOn(main.tip, branch.tip.edits), edits: [] }),
      ...become(branch, 'merged', 'merged'),
    ],
  },
  close: { weight: 4, on: ['open'], perform: (_, branch) => become(branch, 'closed', 'closed') },
  reopen: { weight: 3, on: ['closed'], perform: (_, branch) => become(branch, 'open', 'reopened') },
  revert: {
    weight: 2,
    on: live,
    perform: (_, branch) => pointAt(branch, branch.tip.parent && { ...branch.tip.parent, parent: branch.tip }),
  },
  /** Force-pushes the commit before the tip. */
  rewind: { weight: 2, on: live, perform: (_, branch) => pointAt(branch, branch.tip.parent) },
  /** Force-pushes the branch's edits on top of `main`. */
  rebase: {
    weight: 1.5,
    on: ['open'],
    perform: ({ main }, branch) => pointAt(branch, commitOn(main.tip, branch.tip.edits)),
  },
  apply: { weight: 1, on: live, perform: command(() => ['apply']) },
  /** The generator inserts it between the other moves. */
  only: { weight: 0, on: live, perform: command((line) => (line ? ['apply', '--only', line] : undefined)) },
  prune: { weight: 2, on: live, perform: command(() => ['prune', '--all']) },
  destroy: { weight: 1, on: live, perform: command(() => ['destroy']) },
  recreate: { weight: 1, on: live, perform: command((line) => (line === undefined ? undefined : ['recreate', line])) },
  forget: { weight: 0.5, on: live, perform: command((line) => (line === undefined ? undefined : ['forget', line])) },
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
    perform({ branches }) {
      for (const branch of branches) branch.removable = true;
      return [{ player: 'idle' }];
    },
  },
  /** Time passes: part of a soak, a whole one, or a release's turn. */
  wait: {
    weight: 14,
    on: ['default'],
    gated: true,
    perform: (_, __, { pick = 0 }) => [{ minutes: [10, 25, 35, 35, 50, 80][pick % 6] ?? 0 }],
  },
  /** Approves a pull request's merge previews. */
  review: { weight: 6, on: ['open'], gated: true, perform: (_, branch) => [{ review: branch }] },
  /** Pushes only another value of a variable, which a rule may allow. */
  tune: {
    weight: 7,
    on: ['default'],
    gated: true,
    perform(repository, branch, step) {
      const { pick = 0 } = step;
      const lines = branch.tip.tree.flatMap((plan) => plan.lines).filter(({ kind }) => kind === 'variables');
      const line = lines[pick % lines.length];
      if (!line) return [];
      const value = values[(values.indexOf(line.value ?? '') + 1) % values.length] ?? '';
      return push(repository, branch, { ...step, edits: [{ edit: 'change', id: line.id, to: { value } }] });
    },
  },
};

export type MoveName =
  | ('push' | 'open' | 'draft' | 'openDraft' | 'merge' | 'close' | 'reopen' | 'revert' | 'rewind' | 'rebase')
  | ('relabel' | 'idle' | 'wait' | 'review' | 'tune')
  | (
      | 'apply'
      | 'only'
      | 'prune'
      | 'destroy'
      | 'recreate'
      | 'forget'
      | 'advice'
      | 'approve'
      | 'reject'
      | 'undo'
      | 'night'
      | 'redeliver'
    );

/** Changes the repository, and returns what the step leaves to do. */
export function performStep(repository: Repository, step: Step): Action[] {
  const move = moves[step.move];
  const known = repository.branches.find(({ name }) => name === step.branch);
  if (!move.on.includes(known?.state ?? 'new')) return [];
  const branch: Branch = known ?? { name: step.branch, tip: repository.main.tip, state: 'draft' };
  if (!known) repository.branches.push(branch);
  return move.perform(repository, branch, step);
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
