/** Turns a seed into a history, by playing it on the repositories alone. */
import { type Random, randomOf } from '../../interleaving/random.ts';
import type { ChoreName } from './chores.ts';
import { applyEdits, type Edit, type EditName, edits } from './edits.ts';
import { chooseGates, choosePeople, chooseSequel, firstRelease } from './gate-choices.ts';
import type { Gates } from './gate-settings.ts';
import { generateIncident } from './incidents.ts';
import { isProducer, type Line, type LineKindName } from './lines.ts';
import type { Move, Trouble } from './move.ts';
import { type MoveName, moves, performStep, type Step, weighted } from './moves.ts';
import { createRepository, type PreviewRules, type Repository, repositoryNames } from './repository.ts';
import type { Scans, Tree } from './tree.ts';

export interface History {
  /** The environments that a push to the default branch applies to. */
  readonly released: readonly string[];
  readonly previews?: PreviewRules;
  /** Every plan has `on_failure: continue`. */
  readonly continues?: boolean;
  /** Production has the gates of `gates.ts`. */
  readonly gated?: true;
  /** Where they differ from the default. */
  readonly gates?: Partial<Gates>;
  /** People edit the targets, and the policy has a dashboard. */
  readonly scans?: Scans;
  /** The history ends once production has caught up, without removing its scopes. That saves a third of its time. */
  readonly keepsScopes?: true;
  readonly steps: readonly Step[];
}

export interface Profile {
  /** The kinds of line of a history. One list is chosen, because few kinds make scopes meet on the same resource. */
  readonly kinds: readonly (readonly LineKindName[])[];
  /** The first step opens a pull request with these lines. */
  readonly firstLines?: readonly Line[];
  /** The most steps. */
  readonly length: number;
  /** The policy limits previews, in a single repository. */
  readonly previews?: true;
  /** Production has gates, in a single repository. */
  readonly gated?: true;
  /** With `gated`: the gates that are not left to chance. */
  readonly gates?: Partial<Gates>;
  /** The history is about outside edits. Its first release has a line for each entry of the chosen `kinds`. */
  readonly drift?: true;
  /** The share of histories that have rollbacks. */
  readonly rollbacks?: number;
  /** The weight of the move `replace`, in a single repository. */
  readonly replacements?: number;
  readonly chores?: readonly ChoreName[];
  /** Moves, edits and kinds of line to leave out. `rollback` stands for all rollbacks, `lost` delivers every webhook, and `trouble` lets every apply succeed at once. */
  readonly without?: readonly string[];
}

const troubleKinds: readonly Trouble[] = ['fails', 'fails', 'slow'];

export function generateHistory(seed: number, profile: Profile): History {
  const { kinds: choices, length, gated, chores = [], without = [] } = profile;
  const previews: PreviewRules | undefined = profile.previews && { max: 1 + (seed % 3 === 0 ? 1 : 0), idle: '20h' };
  const random = randomOf(seed);
  const incidents = randomOf(seed + 5_000_003);
  const rollsBack = incidents.chance(profile.rollbacks ?? 0) && !without.includes('rollback');
  const chain = ['staging', 'production'];
  const { released, gates } = gated
    ? chooseGates(random, { checks: false, solo: rollsBack && incidents.chance(0.5), ...profile.gates })
    : { released: random.one([['production'], ['production'], ['production'], ['staging'], chain]), gates: undefined };
  const repositories = repositoryNames
    .slice(0, random.chance(0.25) && !previews && !gated && !profile.replacements ? 2 : 1)
    .map((name) => createRepository(name, { released, gated, ...(gates && { gates }) }));
  const kinds = random.one(choices.filter((list) => !list.some((kind) => without.includes(kind))));
  const disorder = random.one([0, 0.3, 0.7]);
  const allowed = <Name extends string>(table: Readonly<Record<Name, unknown>>): Name[] =>
    (Object.keys(table) as Name[]).filter((name) => !without.includes(name));
  const fitsGates = (needs: Move['gated']): boolean => !needs || (needs === true ? gated : gates?.[needs]) === true;
  const allowedMoves = allowed(moves).filter(
    (name) => (previews || !moves[name].previews) && fitsGates(moves[name].gated),
  );
  const weights = { ...moves, replace: { weight: profile.replacements ?? 0 } };
  // A source of its own, so that a seed has the same moves with and without losses.
  const losses = randomOf(seed + 1_000_003);
  const loss = without.includes('lost') ? 0 : losses.one([0, 0, 0.3]);
  const parts = randomOf(seed + 2_000_003);
  const troubles = randomOf(seed + 3_000_003);
  const errands = randomOf(seed + 4_000_003);
  const allowedChores = chores.filter((name) => !without.includes(name));
  // The gates' oracle expects every release to arrive, and on time.
  const troubled = gated || without.includes('trouble') ? 0 : troubles.one([0, 0.3, 0.5]);
  // Staging and production often refuse to share a resource, which ends a release before it meets the gates.
  const isWanted = (edit: Edit): boolean => !gated || seed % 3 === 0 || edit.edit !== 'add' || !isShared(edit.line);
  const steps = profile.firstLines ? [openWith(repositories[0] as Repository, profile.firstLines)] : [];
  for (let left = length - random.below(length / 2); left > 0;) {
    const repository = random.one(repositories);
    const last = steps.at(-1);
    const sequel = gated && last && chooseSequel(random, repository, last, allowedMoves);
    const openers: MoveName[] = gated ? ['push', 'open', 'open', 'open'] : ['push', 'open'];
    const move = sequel?.move ?? (last ? weighted(random, weights, allowedMoves) : random.one(openers));
    const branch = sequel?.branch ?? branchFor(random, repository, move);
    if (branch === undefined) continue;
    const { tip } = repository.branches.findLast(({ name }) => name === branch) ?? repository.main;
    const drawn: Step = {
      move,
      repository: repository.name,
      branch,
      ...(moves[move].edits
        ? { edits: generateEdits(random, tip.tree, kinds, allowed(edits), isWanted) }
        : { pick: random.below(12) }),
      ...(random.chance(disorder) && { deliver: random.one(['all', 0, 1, 2, 3, 5, 8] as const) }),
      ...(disorder > 0 && { order: random.below(1000) }),
      ...(losses.chance(loss) && { lost: true }),
      ...(last && moves[move].edits && troubles.chance(troubled) && { trouble: troubles.one(troubleKinds) }),
    };
    const step = gated ? choosePeople(random, repository, drawn, last) : drawn;
    const taken = gated && !last ? firstRelease(random, repository, step) : [step];
    if (taken.flatMap((one) => performStep(repository, one)).length === 0) continue;
    steps.push(...taken);
    left -= 1;
    if (allowedChores.length > 0 && errands.chance(gated ? 0.07 : 0.12))
      steps.push(...generateChore(errands, repository, allowedChores));
    if (steps.at(-1)?.move === 'retire') break;
    if (rollsBack && last && incidents.chance(gated ? 0.15 : 0.3))
      steps.push(...generateIncident(incidents, repository).filter((one) => performStep(repository, one).length > 0));
    if (gated && random.chance(0.88)) continue;
    const revert: Step = { move: 'revert', repository: repository.name, branch };
    if (step.trouble === 'fails' && troubles.chance(0.6) && performStep(repository, revert).length > 0)
      steps.push(revert);
    if (!without.includes('only') && parts.chance(0.15))
      steps.push({ move: 'only', repository: repository.name, branch, pick: parts.below(12) });
    if (!without.includes('advice') && random.chance(0.4))
      steps.push({ move: 'advice', repository: repository.name, branch: 'main', pick: random.below(4) });
  }
  return {
    released,
    ...(previews && { previews }),
    ...(gates && { gated: true, gates }),
    ...(gated && seed % 5 !== 0 && { keepsScopes: true }),
    ...(seed % 4 === 1 && { continues: true }),
    steps,
  };
}

function openWith(repository: Repository, lines: readonly Line[]): Step {
  const added = lines.map((line): Edit => ({ edit: 'add', plan: 'main', line }));
  const step: Step = { move: 'open', repository: repository.name, branch: 'first', edits: added };
  performStep(repository, step);
  return step;
}

const isShared = (line: Line): boolean => line.shared ?? (isProducer(line) && line.name !== undefined);

function branchFor(random: Random, { name, branches, gated }: Repository, move: MoveName): string | undefined {
  const fresh = branches.length < (gated ? 7 : 4) ? [`${name.slice(0, 4)}-${branches.length}`] : [];
  const names = moves[move].on.flatMap((state) =>
    state === 'new' ? fresh : branches.filter((one) => one.state === state).map((one) => one.name),
  );
  return names.length === 0 ? undefined : random.one(names);
}

function generateChore(random: Random, repository: Repository, names: readonly ChoreName[]): Step[] {
  const move = random.one(names);
  const branch = branchFor(random, repository, move);
  // Retiring ends the history, so few get that far.
  if (branch === undefined || (move === 'retire' && random.chance(0.6))) return [];
  return [
    {
      move,
      repository: repository.name,
      branch,
      pick: random.below(12),
      environment: random.one(repository.released),
      deliver: 'all',
    },
  ];
}

/** A few edits that each change the tree. An empty tree gets lines first. */
function generateEdits(
  random: Random,
  start: Tree,
  kinds: readonly LineKindName[],
  names: readonly EditName[],
  isWanted: (edit: Edit) => boolean,
): Edit[] {
  const isEmpty = start.every(({ lines }) => lines.length === 0);
  const wanted = isEmpty ? random.one([1, 2, 2, 3]) : random.one([0, 1, 1, 1, 1, 1, 2, 2]);
  const list: Edit[] = [];
  for (let tree = start, tries = 0; list.length < wanted && tries < 12; tries += 1) {
    const name = isEmpty ? 'add' : weighted(random, edits, names);
    const input = edits[name].generate(random, tree, kinds);
    const edit = input && ({ edit: name, ...input } as Edit);
    const next = edit && isWanted(edit) ? applyEdits(tree, [edit]) : tree;
    if (edit && JSON.stringify(next) !== JSON.stringify(tree)) list.push(edit);
    tree = next;
  }
  return list;
}
