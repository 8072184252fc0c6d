/** Where a commit is in its chain, as seen from one environment. Every message about what happens to it next uses this. */

import type { Stop } from './promotion.ts';

/** What ends a soak: an installation's timer, the next command in a state folder, or a CI job. */
export type Driver = 'installation' | 'folder' | 'runners';

/** Why a commit has yet to pass the environment `in`. */
export type Progress = { readonly commit: string; readonly in: string } & (
  | { readonly is: 'absent' | 'verifying' }
  /** It passed with a shorter soak or fewer checks than the policy asks now. */
  | { readonly is: 'outdated' }
  | { readonly is: 'soaking'; readonly until: string; readonly driver: Driver; readonly hasChecks: boolean }
  /** The soak time is over, and no timer takes the next step. `verifier` is the run that waits for a CI job. */
  | { readonly is: 'due'; readonly driver: Driver; readonly hasChecks: boolean; readonly verifier?: string }
  /** A retry of `run` starts the soak again. */
  | { readonly is: 'stopped'; readonly stop: Stop; readonly run: string }
);

/** An open release that keeps later commits waiting. */
export interface Turn {
  readonly is: 'release';
  readonly commit: string;
  readonly in: string;
}

export type Position =
  | Progress
  /** The environment runs this commit. */
  | { readonly is: 'released' }
  /** The release of a later commit has brought it. */
  | { readonly is: 'contained'; readonly release: string }
  /** A force push has removed it from the branch. */
  | { readonly is: 'withdrawn' }
  /** Its release is running or waiting. With an `obstacle`, it has lost its evidence, and only a hotfix gets through. */
  | { readonly is: 'open'; readonly run: string; readonly isHotfix: boolean; readonly obstacle?: Progress }
  /** Its release has ended without making it the environment's commit. */
  | { readonly is: 'ended'; readonly run: string; readonly outcome: string }
  | { readonly is: 'queued'; readonly behind: Progress | Turn }
  /** Nothing but a run is missing. */
  | { readonly is: 'ready' };

/** What became of a commit that an environment never released by itself. */
export interface Fate {
  readonly commit: string;
  readonly is: 'contained' | 'withdrawn';
  /** The commit after whose release this was found. */
  readonly release: string;
  readonly at: string;
}

/** A commit whose subject says that it reverts another. */
export interface Revert {
  readonly commit: string;
  /** Masked user input. Escape it for display. */
  readonly subject: string;
  /** When it reached the environment. */
  readonly at: string;
}

/** The newest commit that has reached the environment `in` after the one that a run releases. */
export interface Successor {
  readonly commit: string;
  readonly in: string;
  /** Its plan file is the one that the run would replace. */
  readonly restoresPlan: boolean;
  readonly reverts: readonly Revert[];
}

/** Whether the environment has the commit's changes. */
export const hasArrived = ({ is }: Position): boolean => is === 'released' || is === 'contained';
