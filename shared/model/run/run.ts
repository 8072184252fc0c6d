import type { Repository } from '../../ports/code-host.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import type { Hold } from '../approval/hold.ts';
import { type LedgerLine, writtenEnvironments } from '../ledger/entry.ts';
import { type IdlePhase, phaseTraits, type WorkingPhase } from '../phase/phase.ts';
import type { AsOf } from '../scan/scan-options.ts';
import {
  dashboardRequestOf,
  hasPurpose,
  initialKind,
  isScan,
  type PlanSource,
  purposeIf,
  type RunKind,
  type RunRequest,
  type WithPurpose,
} from './purpose/purpose.ts';
import { traitsOf } from './purpose/purpose-traits.ts';
import type { RunStatus } from './report.ts';
import type { RequestedApproval, RunApproval } from './run-approval.ts';
import type { RunProgress, RunTimers } from './run-progress.ts';
import type { RunSettings } from './run-settings.ts';

/** What a run acts on. Reports and receipts have the same fields, so functions that address a scope accept any. */
export interface RunTarget {
  readonly repository: Repository;
  /** The digests of the plan file and its recipes are set while preparing. */
  readonly plan: PlanSource & { readonly hash?: string; readonly recipes?: string };
  readonly environment: string;
  readonly scope: string;
  readonly commit: string;
  readonly branch: string;
  readonly pullRequest?: number;
}

/** How a run takes part in drift scans and the dashboard. */
export interface RunScan {
  /** Scans only. */
  readonly asOf?: AsOf;
  /** Scans only: policy disables notifications of new drift. */
  readonly silent?: true;
  /** Drift scans cover this scope, so the run updates the scan results when it ends. */
  readonly watched?: true;
  readonly onDashboard?: true;
}

export interface RunParts {
  readonly request: RunRequest;
  readonly settings: RunSettings;
  readonly progress: RunProgress;
  readonly approval: RunApproval;
  readonly scan: RunScan;
  readonly timers: RunTimers;
}

export interface RunCore extends RunTarget {
  readonly id: string;
  /** The actual kind, set while preparing. */
  readonly kind?: RunKind;
  readonly round: number;
  /** Changes with each write, for compare-and-swap (P2). */
  readonly version: string;
  /** The version of Lockkeeper that created the run. Absent before 0.4.0. */
  readonly createdBy?: string;
}

interface WithRequest {
  readonly approval: { readonly request: RequestedApproval };
}

/** What each phase guarantees. Testing `run.phase` narrows the type. */
type PhaseState =
  | { readonly phase: WorkingPhase; readonly outcome?: undefined }
  | ({ readonly phase: 'awaiting' | 'guarding'; readonly outcome?: undefined } & WithRequest)
  | { readonly phase: IdlePhase; readonly outcome: RunStatus };

/** One plan, apply, destroy, prune, scan or recovery. `run-codec.ts` converts it to and from its table item. */
export type Run = RunCore &
  RunParts &
  PhaseState & {
    /** The item's other attributes: its keys, its index entries and anything that a newer version added. */
    readonly attributes: Readonly<Record<string, unknown>>;
  };

/** A run that has requested approval, in this round or an earlier one. */
export type RunWithRequest = Run & WithRequest;

export const hasRequest = (run: Run): run is RunWithRequest => run.approval.request !== undefined;

/** A merge preview that can be approved on its pull request. */
export type ReviewedRun = RunWithRequest & { readonly approval: Required<Pick<RunApproval, 'review'>> };

export const isReviewed = (run: Run): run is ReviewedRun => hasRequest(run) && run.approval.review !== undefined;

/** The key of the run's latest approval request. */
export const requestKeyOf = ({ id, approval }: RunWithRequest): RequestedApproval & { readonly run: string } => ({
  ...approval.request,
  run: id,
});

/** Whether the latest request is still to be closed. The approval check closes the one that it consumes, and a merge preview's outlives its run. */
export const isUnconsumed = (run: RunWithRequest): boolean =>
  run.approval.consumed?.q !== run.approval.request.q && run.approval.review === undefined;

export const kindOf = ({ kind, request }: Pick<Run, 'kind' | 'request'>): RunKind =>
  kind ?? initialKind(request.intent);

/** A run that is planning again to confirm the approval that it has consumed. */
export type RecheckingRun = RunWithRequest & { readonly approval: Required<Pick<RunApproval, 'consumed' | 'recheck'>> };

export function isRechecking(run: Run): run is RecheckingRun {
  const { recheck } = run.approval;
  return phaseTraits[run.phase].task === 'replan' && recheck?.round === run.round && recheck.holds === undefined;
}

/** Approval requests, rules and dashboard checkboxes need the lines' effects. */
export const needsEffects = ({ settings, kind, request }: Run): boolean =>
  (settings.gated ?? settings.ruled ?? settings.reviewsOnce) === true ||
  isScan(kind) ||
  hasPurpose({ request }, 'rollback-plan');

/** Whether the run's plan says what its pending migrations did elsewhere. `exec` and scans only read what is live. */
export const needsForecast = (run: WithPurpose & Pick<Run, 'settings'>): boolean =>
  Boolean(run.settings.protects?.length) && !hasPurpose(run, 'exec', 'scan');

/** Whether the run is a `forget` or `move`, which changes only the ledger. */
export const keepsResources = (run: WithPurpose): boolean => traitsOf(run).keepsResources;

export const isCancelled = ({ progress }: Run): boolean => progress.stopping?.cause === 'cancelled';

/** A control step was dead-lettered or failed permanently. */
export const hasCrashed = ({ progress }: Run): boolean => progress.stopping?.cause === 'died';

/** Whether the run tracks its pull request or branch, rather than a commit that a user chose (P6). */
export const followsBranch = ({ request }: Run): boolean => request.intent === 'follow';

/** Whether the run is an apply limited to the changes of one dashboard checkbox. */
export const isDashboardRun = (run: WithPurpose): boolean => dashboardRequestOf(run) !== undefined;

/** Whether the run may overwrite outside changes to this line. */
export function reconciles(run: Run, line: string): boolean {
  const { reconcile } = run.request.options;
  return reconcile === true || (Array.isArray(reconcile) && reconcile.includes(line));
}

/** Whether the run is gated only to wait for a release window: it changes no protected environment. */
export const needsNoApprover = ({ settings, request }: Pick<Run, 'settings' | 'request'>): boolean =>
  settings.gated === true && settings.protects?.length === 0 && !isDashboardRun({ request });

/** Whether the hold comes from taking back what this run takes back, and so does not bind it. */
export const isOwnUndo = (run: Run, cause: Hold['cause']): boolean =>
  cause.is === 'rollback'
    ? traitsOf(run).appliesReleased
    : cause.is === 'undo' && cause.undone === purposeIf(run, 'undo')?.run;

export const runAddress = (run: Pick<Run, 'repository' | 'plan' | 'environment' | 'scope'>): ScopeAddress => ({
  repository: run.repository.id,
  plan: run.plan.name,
  environment: run.environment,
  scope: run.scope,
});

// mutation-point: run.scope
export const runScope = (run: Pick<Run, 'repository' | 'plan' | 'environment' | 'scope'>): string =>
  scopeKey(runAddress(run));

/** The run's environment, plus every environment that the line writes to or wrote to earlier. */
export const environmentsOf = (run: Pick<Run, 'environment'>, line: Pick<LedgerLine, 'writes' | 'wrote'>): string[] => [
  run.environment,
  ...writtenEnvironments(line),
];
