/** What a command does with the flags that select a plan, an environment, a scope and a commit. */
import type { Invocation } from '../model/input.ts';

export const selectorNames = ['plan', 'env', 'pr', 'branch', 'sha'] as const;
export type SelectorName = (typeof selectorNames)[number];

/** A selector that is neither used nor refused gets a warning. */
export interface Selectors {
  readonly uses: readonly SelectorName[];
  /** The command reads the plan's file, so a plan's name stands for that. Others also find a plan that has left the policy. */
  readonly readsPlanFile?: true;
  /** The command deletes or forgets, so it stops where a flag leaves its scope in doubt. `by-commit`: what it removes depends on `--sha`. */
  readonly removes?: 'by-ledger' | 'by-commit';
  /** Ends the warning about the others. */
  readonly because?: string;
  /** For selectors that would make a user expect a smaller change. */
  readonly refuses?: readonly Refusal[];
  /** Applies instead if the command has this argument or flag. */
  readonly unless?: { readonly given: (flags: Partial<Invocation>) => boolean; readonly selectors: Selectors };
}

interface Refusal {
  readonly names: readonly SelectorName[];
  readonly message: string;
  readonly hint: string;
}

export const noSelectors: Selectors = { uses: [] };

/** Works on a plan file at a commit, in one environment and scope. */
export const ofRelease: Selectors = { uses: selectorNames, readsPlanFile: true };

/** Works on the files on disk. */
export const ofWorkingTree: Selectors = {
  ...ofRelease,
  uses: ['plan', 'env', 'pr', 'branch'],
  because: 'it reads the files on disk, so check out that commit first',
};

/** Works on the ledger of one plan, environment and scope, and records the commit. */
export const ofLedger: Selectors = { uses: selectorNames };

export const ofRemoval: Selectors = { ...ofLedger, removes: 'by-ledger' };

export const ofRecreation: Selectors = { ...ofRelease, removes: 'by-commit' };

/** Shows the ledger of one plan, environment and scope. */
export const ofScope: Selectors = { uses: ['plan', 'env', 'pr', 'branch'], because: 'it shows the scope as it is now' };

export const ofNamedRun: Selectors = { uses: [], because: 'the run or digest that you name selects everything' };

/** Each flag narrows a list, or is compared with the run that the command names. Nothing comes from git or CI. */
export const asFilters: Selectors = { uses: selectorNames };

export const ofEnvironment: Selectors = { uses: ['env'], because: 'it covers the whole environment' };

/** Whether `--help` leaves this global flag out. */
export const isUnusedSelector = ({ uses, unless }: Selectors, flag: string | undefined): boolean =>
  selectorNames.some((name) => flag === `--${name}` && !uses.includes(name) && !unless?.selectors.uses.includes(name));
