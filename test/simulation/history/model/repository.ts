/** A repository as its users know it: commits, branches and pull requests. */
import { applyEdits, type Edit } from './edits.ts';
import { defaultGates, type Gates } from './gate-settings.ts';
import type { Place } from './lines.ts';
import type { Person } from './people.ts';
import { firstTree, type Scans, type Tree } from './tree.ts';

export const repositoryNames = ['storefront', 'backoffice'] as const;
export type RepositoryName = (typeof repositoryNames)[number];

export interface Commit {
  readonly parent: Commit | undefined;
  readonly tree: Tree;
  /** The edits since its branch left `main`. Merging repeats them there. */
  readonly edits: readonly Edit[];
  /** Who wrote it, or the pull request that it merges. Default: kim. */
  readonly by?: Person | undefined;
  readonly mergedBy?: Person | undefined;
  /** The second parent of a merge commit. */
  readonly merges?: Commit;
  /** It or an earlier commit has added the `allow` rule to the policy. */
  readonly addsRule?: true | undefined;
}

export interface Branch {
  readonly name: string;
  tip: Commit;
  /** A `draft` has a preview but no pull request yet. A `replaced` pull request is closed, and a later one has its branch. */
  state: 'default' | 'draft' | 'open' | 'closed' | 'replaced' | 'merged' | 'deleted';
  pullRequest?: number;
  /** Opens its pull request, and writes all of its commits. */
  readonly author?: Person | undefined;
  mergedAs?: Commit;
  /** Its pull request lacks the label that a preview needs. */
  unlabelled?: boolean;
  /** It has been without the label, or idle for too long, so the policy may remove its preview. */
  removable?: true;
}

/** The policy's `previews`. They also require {@link previewLabel}, which a pull request has when it opens. */
export interface PreviewRules {
  readonly max: number;
  /** Longer than all the sweeps of a history take, so that only the move `idle` expires a preview. */
  readonly idle: '20h';
}

export const previewLabel = 'preview';

export interface Repository {
  readonly name: RepositoryName;
  /** The environments that a push to `main` applies to. */
  readonly released: readonly string[];
  readonly previews?: PreviewRules | undefined;
  /** Every plan has `on_failure: continue`. */
  readonly continues?: boolean | undefined;
  readonly scans?: Scans | undefined;
  /** The policy of new commits gives production its `gates`. False once they are lifted. */
  gated?: boolean | undefined;
  readonly gates: Gates;
  /** Every commit that `main` has pointed to, oldest first. */
  readonly tips: Commit[];
  readonly main: Branch;
  /** Includes `main`. */
  readonly branches: Branch[];
}

type Settings = Pick<Repository, 'released' | 'previews' | 'continues' | 'scans' | 'gated'> & {
  readonly gates?: Partial<Gates>;
};

export function createRepository(
  name: RepositoryName,
  { released, previews, continues, scans, gated, gates }: Settings,
): Repository {
  const main: Branch = { name: 'main', tip: { parent: undefined, tree: firstTree, edits: [] }, state: 'default' };
  const settings = { released, previews, continues, scans, gated, gates: { ...defaultGates, ...gates } };
  return { name, ...settings, tips: [main.tip], main, branches: [main] };
}

export const commitOn = (parent: Commit, edits: readonly Edit[], earlier: readonly Edit[] = []): Commit => ({
  parent,
  tree: applyEdits(parent.tree, edits),
  edits: [...earlier, ...edits],
  addsRule: parent.addsRule,
});

/** A commit and its first parents, newest first. */
export const lineageOf = (commit: Commit | undefined): Commit[] =>
  commit ? [commit, ...lineageOf(commit.parent)] : [];

export const contains = (commit: Commit | undefined, ancestor: Commit | undefined): boolean =>
  lineageOf(commit).some((one) => one === ancestor || contains(one.merges, ancestor));

export const isLive = ({ state }: Branch): boolean => state === 'default' || state === 'draft' || state === 'open';

export const scopeOf = ({ name, pullRequest }: Branch): string =>
  name === 'main' ? name : pullRequest === undefined ? `branch-${name}` : `pr-${pullRequest}`;

export const environmentsOf = (repository: Repository, branch: Branch): readonly string[] =>
  branch === repository.main ? repository.released : ['preview'];

export const placeOf = ({ name }: Repository, branch: Branch, environment: string): Place => ({
  repository: name,
  environment,
  scope: scopeOf(branch),
  branch: branch.name,
});

/** The branch of a scope, also by the name that the scope had before its pull request was opened. */
export const branchOf = ({ branches }: Repository, scope: string): Branch | undefined =>
  branches.find((branch) => scopeOf(branch) === scope || `branch-${branch.name}` === scope);

/** The plans that run on a branch: those of `main`'s policy, with the lines that the branch has at their paths. */
export const plansOf = ({ main }: Repository, { tip }: Branch): Tree =>
  main.tip.tree.flatMap(({ name, path }) =>
    tip.tree.filter((plan) => plan.path === path).map((plan) => ({ ...plan, name })),
  );
