import type { Problem } from '../../../errors/error.ts';
import type { PlanSource } from './plan-source.ts';
import type { Purpose } from './purpose.ts';
import type { RunIntent } from './run-kind.ts';

/** What was asked for, by whom and when. Set when the run is created. */
export interface RunRequest {
  readonly purpose: Purpose;
  /** The purpose's intent, as it is stored and printed. */
  readonly intent: RunIntent;
  readonly options: RunOptions;
  readonly startedAt: string;
  /** GitHub login of the user who triggered the run. Used to refuse self-approval. */
  readonly triggeredBy?: string;
  /** Id of the run that this run retries. */
  readonly retryOf?: string;
  /** The run may take a free lease before it reads its pull request. Older code ignores this and reads twice. */
  readonly leaseFirst?: true;
  /** Started by a pull request's webhook, the sweep or promotion. It brings an expired preview back only for a new commit. */
  readonly automatic?: true;
}

/** Modifiers that go with several purposes. What tells one variant of a run from another belongs in its purpose. */
export interface RunOptions {
  /** Overwrite changes made outside Lockkeeper, in all lines or the listed ones. */
  readonly reconcile?: boolean | readonly string[];
  /** The line whose adoption override started this run. Only this run may use the override. */
  readonly adopt?: string;
  /** The line whose `accept` override started this run. If no drift was shown, the run accepts what it finds. */
  readonly accept?: string;
  /** Lines whose resources are deleted and recreated. */
  readonly recreate?: readonly string[];
  /** Local runs only: every plan of the policy, as found in the working tree. One without `object` has no file. */
  readonly plans?: readonly PlanSource[];
  /** Promotion chose the commit, for this run or the one that it repeats, so it need not be the branch tip (P14). */
  readonly promoted?: true;
  /** A user chose the commit, and it was on the branch then. A force push that removes it withdraws the run (P6). */
  readonly wasOnBranch?: true;
  /** The runs that remove closed pull requests' previews first, by scope (P13). */
  readonly afterRemovals?: Readonly<Record<string, readonly string[]>>;
  /** What to do while another run holds the lease. */
  readonly busy: 'wait' | 'fail';
  /** The installation that this run bypassed with `--local`. */
  readonly beside?: string;
  /** Local runs only: the worktree that started the run, if the repository has several. Any of them may run its steps. */
  readonly worktree?: string;
  /** Local runs only: what the CLI found in the working tree before it started the run. */
  readonly warnings?: readonly Problem[];
  /** The operating system user who started a local run. It is not a GitHub login, so approval rules ignore it. */
  readonly localUser?: string;
}
