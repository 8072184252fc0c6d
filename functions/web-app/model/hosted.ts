/** The JSON that only an installation's console sends. */
import type { PendingView, ReleaseView } from './views.ts';

export interface RepositoryView {
  readonly id: string;
  /** `owner/name`. */
  readonly name: string;
  /** Whether Lockkeeper has had an event of it. */
  readonly isUsed: boolean;
  /** `isYours` if the user's approval would count, and is still missing. */
  readonly approvals: readonly (PendingView & { readonly isYours: boolean })[];
  /** In promotion order, without buttons. */
  readonly releases: readonly ReleaseView[];
  readonly problem?: string;
}

export interface HeldEnvironment {
  readonly name: string;
  /** A hold can cover only some of its plans. */
  readonly state: 'not held' | 'partly held' | 'held';
  readonly holds: readonly { readonly id: string; readonly text: string }[];
  /** Why the user cannot hold it. */
  readonly refusal: string | undefined;
}

export type SignedOutReason = 'signed-out' | 'cancelled' | 'expired' | 'no-access' | 'not-set-up' | 'failed';

export interface HostedQueries {
  readonly repositories: readonly RepositoryView[];
  readonly holds: readonly HeldEnvironment[];
}

export interface HostedActions {
  readonly 'sign-out': object;
}
