/** The ways to start and to stop a write that only histories with gates use. */
import { type Line, values } from './lines.ts';
import {
  type Action,
  byPlayer,
  type Choices,
  type CiReport,
  command,
  type Move,
  merge,
  ofLine,
  open,
  type PlayerMove,
  push,
  table,
} from './move.ts';
import { type Branch, type Commit, contains, lineageOf, type Repository } from './repository.ts';

/** With these, a pull request often has a value that `main` has never had. */
const proposals: readonly string[] = [...values, 'four', 'five', 'six'];

/** Pushes only another value of a variable, which a rule may allow. */
const pushValue =
  (
    next: (value: string, pick: number) => string | undefined,
    more: (pick: number) => Partial<Line> = () => ({}),
  ): Move['perform'] =>
  (repository, branch, step) => {
    const { pick = 0 } = step;
    const lines = branch.tip.tree.flatMap((plan) => plan.lines).filter(({ kind }) => kind === 'variables');
    const line = lines[pick % lines.length];
    const value = line && next(line.value ?? '', pick);
    return line && value
      ? push(repository, branch, { ...step, edits: [{ edit: 'change', id: line.id, to: { value, ...more(pick) } }] })
      : [];
  };

const another = (value: string, pick: number): string | undefined => proposals.filter((one) => one !== value)[pick % 5];

function propose(repository: Repository, branch: Branch, step: Choices): Action[] {
  const pushed = pushValue(another)(repository, branch, step);
  return [...(pushed.length > 0 ? pushed : push(repository, branch, step)), ...open(repository, branch)];
}

/** Applies a commit other than the tip, whole or in part. `candidates` are newest first. */
const applyCommit = (weight: number, candidates: (repository: Repository) => Commit[]): Move => ({
  weight,
  on: ['default'],
  gated: true,
  perform(repository, branch, step) {
    const all = candidates(repository).slice(0, 2);
    const commit = all[(step.pick ?? 0) % all.length];
    const typed = command((line, pick) => (line && pick > 8 ? ['apply', '--only', line] : ['apply']));
    return commit ? typed(repository, branch, step).map((action) => ({ ...action, commit })) : [];
  },
});

const person = (weight: number, player: PlayerMove, on?: Move['on'], gated: Move['gated'] = true): Move => ({
  ...byPlayer(weight, player, on),
  gated,
});

/** CI reports on the branch's tip, or now and then on the commit before. */
const reportCi = (weight: number, ci: CiReport['ci']): Move => ({
  weight,
  on: ['default', 'default', 'open'],
  gated: 'checks',
  perform: (_, { tip }, { pick = 0 }) => [{ ci, commit: (pick > 9 && tip.parent) || tip }],
});

export const gateMoves = table({
  /** Time passes: part of a soak, a whole one, or a release's turn. */
  wait: {
    weight: 14,
    on: ['default'],
    gated: true,
    perform: (_, __, { pick = 0 }) => [{ minutes: [10, 25, 35, 35, 50, 80][pick % 6] ?? 0 }],
  },
  tune: {
    weight: 18,
    on: ['default'],
    gated: true,
    perform: pushValue((value) => values[(values.indexOf(value) + 1) % values.length]),
  },
  /** Pushes a commit that changes no plan. */
  touch: { weight: 3, on: ['default', 'default', 'open'], gated: true, perform: push },
  /** Opens a pull request with another value of a variable. */
  propose: { weight: 30, on: ['new'], gated: true, perform: propose },
  /** The same pull request also adds the `allow` rule. */
  proposeRule: {
    weight: 14,
    on: ['new'],
    gated: true,
    perform(repository, branch, step) {
      if (repository.gates.allows || branch.tip.addsRule) return [];
      const actions = propose(repository, branch, step);
      branch.tip = { ...branch.tip, addsRule: true };
      return actions;
    },
  },
  /** Replaces a pull request's value, and often adds a variable too, which no rule allows. */
  amend: {
    weight: 3,
    on: ['open'],
    gated: true,
    perform: pushValue(another, (pick) => (pick < 6 ? { extra: true } : {})),
  },
  /** Merges with a merge commit, so that the pull request's own commits are on `main`. */
  mergeCommit: {
    weight: 3,
    on: ['open'],
    gated: true,
    perform: (repository, branch, step) => merge(repository, branch, step, { merges: branch.tip }),
  },
  applyOld: applyCommit(1, ({ main }) => lineageOf(main.tip.parent)),
  applyInner: applyCommit(2, ({ main, tips }) =>
    lineageOf(main.tip)
      .flatMap(({ merges }) => lineageOf(merges))
      .filter((commit) => !tips.includes(commit)),
  ),
  applyRemoved: applyCommit(2, ({ main, tips }) => tips.filter((commit) => !contains(main.tip, commit)).reverse()),
  /** Approves, rejects or withdraws a decision on a pull request's merge previews. */
  review: person(6, 'review', ['open'], 'review'),
  veto: person(3, 'veto', ['open', 'open', 'merged'], 'review'),
  retract: person(1, 'retract', ['open', 'merged'], 'review'),
  withdraw: person(1, 'withdraw'),
  hotfix: person(4, 'hotfix'),
  /** Presses Re-run on a check of the branch's tip. */
  rerun: person(2, 'rerun', ['default', 'open']),
  retry: person(2, 'retry'),
  cancel: person(1, 'cancel'),
  /** `undo --restore`. */
  restore: person(3, 'restore'),
  /** Edits a variable at the provider. */
  drift: person(2.5, 'drift'),
  reconcile: { weight: 1, on: ['default'], gated: true, perform: command(ofLine('reconcile')) },
  adopt: { weight: 0.3, on: ['default'], gated: true, perform: command(ofLine('adopt')) },
  /** Selects a checkbox of the dashboard. */
  tick: person(6, 'tick', ['default'], 'dashboard'),
  freeze: person(1, 'freeze'),
  unfreeze: person(0.5, 'unfreeze'),
  hold: person(2, 'hold'),
  unhold: person(1, 'unhold'),
  passCi: reportCi(40, 'success'),
  failCi: reportCi(40, 'failure'),
  restartCi: reportCi(15, 'in_progress'),
});
