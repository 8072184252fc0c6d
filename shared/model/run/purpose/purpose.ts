/** Why a run exists. To add a purpose, add a case here and fill in the tables that then fail to compile. */

import type { ExecRequest } from '../../../../events/exec-request.ts';
import type { Selection } from '../../../../events/selection.ts';
import type { RequestedChanges } from '../../dashboard/requested-changes.ts';
import type { ScanOptions } from '../../scan/scan-options.ts';
import type { PlanSource } from './plan-source.ts';
import type { RollbackRequest } from './rollback.ts';

/** What `--only` selected. */
export interface Selected {
  readonly selection: Selection;
  /** The pull request whose comment started the run, and which gets its result. */
  readonly replyTo?: number;
}

/** Without `line`, a removal covers every line. */
interface OfLine {
  readonly line?: string;
}

/** The plan that receives moved resources, and their line's id there if it differs. */
export interface MoveTarget {
  readonly plan: PlanSource;
  readonly line?: string;
}

export type Purpose =
  /** Brings a scope to the head of its branch or pull request, or destroys it if the pull request is closed (P6). */
  | { readonly name: 'release' }
  | ({ readonly name: 'partial-release' } & Selected)
  /** Applies a commit that a user chose. */
  | { readonly name: 'apply' }
  | ({ readonly name: 'partial-apply' } & Selected)
  /** Returns the default branch's scope to a commit that was released there (P19). */
  | ({ readonly name: 'rollback' } & RollbackRequest)
  /** What `reconcile <line>` and `accept <line>` become after a rollback: they apply these lines from their live commits. */
  | { readonly name: 'live-repair'; readonly lines: readonly string[] }
  /** Applies only the changes of one dashboard checkbox. */
  | { readonly name: 'dashboard-apply'; readonly request: RequestedChanges }
  | { readonly name: 'dashboard-repair'; readonly request: RequestedChanges }
  /** A release that acts only if the policy's rules for previews now give another result (P13). */
  | { readonly name: 'preview-check' }
  /** Repeats the `verify` lines of the apply `run` at the end of a soak (P14). `selection` names them. */
  | { readonly name: 'verification'; readonly run: string; readonly selection: Selection }
  | ({ readonly name: 'plan' } & Partial<Selected>)
  /** Plans the result of merging a pull request, and reports on a check. */
  | { readonly name: 'merge-preview' }
  /** A user asked from `branch` what its merge would change in the default branch's scope. */
  | ({ readonly name: 'branch-plan'; readonly branch: string } & Partial<Selected>)
  /** Like `branch-plan`, from the user's working tree and with the user's credentials. */
  | ({ readonly name: 'local-branch-plan'; readonly branch: string } & Partial<Selected>)
  /** Reads outputs for the `exec` command. `principal` is the caller on an installation. */
  | { readonly name: 'exec'; readonly request: ExecRequest & { readonly principal?: string } }
  | { readonly name: 'scan'; readonly scan: ScanOptions }
  | { readonly name: 'destroy' }
  /** Destroys a scope if its pull request is closed or its branch is gone, and never applies. */
  | { readonly name: 'clean-up' }
  /** The `env clean-up` command repeats a destroy that failed, unless the scope was applied since. */
  | { readonly name: 'repeat-destroy' }
  /** The `aws retire` command destroys or forgets a scope of a repository that is gone. */
  | { readonly name: 'retire' }
  | { readonly name: 'retire-forget' }
  /** A prune that the user has not confirmed. */
  | ({ readonly name: 'list-orphans' } & OfLine)
  | ({ readonly name: 'prune' } & OfLine)
  /** Removes the resources that `run` created. `restore` also restores the values that it updated. */
  | { readonly name: 'undo'; readonly run: string; readonly restore?: true }
  /** Stops managing resources, or only the orphans, and leaves them at the provider. */
  | ({ readonly name: 'forget'; readonly orphans?: true } & OfLine)
  /** Transfers resources to another plan. */
  | ({ readonly name: 'move'; readonly to: MoveTarget } & OfLine)
  /** A recovery that the user has not confirmed. */
  | { readonly name: 'preview-recovery' }
  | { readonly name: 'recover' };

export type PurposeName = Purpose['name'];
export type PurposeOf<Name extends PurposeName> = Extract<Purpose, { readonly name: Name }>;

/** A run, or anything else that says why it runs. */
export interface WithPurpose {
  readonly request: { readonly purpose: Purpose };
}

/** The run's purpose if it has one of these names. @example purposeIf(run, 'undo')?.restore */
export function purposeIf<Name extends PurposeName>(
  { request: { purpose } }: WithPurpose,
  ...names: readonly [Name, ...Name[]]
): PurposeOf<Name> | undefined {
  return (names as readonly PurposeName[]).includes(purpose.name) ? (purpose as PurposeOf<Name>) : undefined;
}

export const hasPurpose = (run: WithPurpose, ...names: readonly [PurposeName, ...PurposeName[]]): boolean =>
  names.includes(run.request.purpose.name);

export const dashboardRequestOf = (run: WithPurpose): RequestedChanges | undefined =>
  purposeIf(run, 'dashboard-apply', 'dashboard-repair')?.request;

export const scanOf = (run: WithPurpose): ScanOptions | undefined => purposeIf(run, 'scan')?.scan;

/** Empty if the run covers every line. */
export const selectedBy = ({ request: { purpose } }: WithPurpose): Partial<Selected> =>
  'selection' in purpose ? purpose : {};

export const selectionOf = (run: WithPurpose): Selection | undefined => selectedBy(run).selection;

/** The branch whose merge a user asked about. */
export const plannedBranch = (run: WithPurpose): string | undefined =>
  purposeIf(run, 'branch-plan', 'local-branch-plan')?.branch;

/** The one line to which a prune, forget or move is limited. */
export const removedLine = ({ request: { purpose } }: WithPurpose): string | undefined =>
  'line' in purpose ? purpose.line : undefined;
