import type { RetireRequest } from '../../../events/cli-request.ts';
import type { ExecRequest } from '../../../events/exec-request.ts';
import type { HoldAnswer } from '../../../events/hold-command.ts';
import type { LineCommandRequest } from '../../../events/line-command.ts';
import type { RollbackFlags } from '../../../events/rollback-command.ts';
import type { submitDecision } from '../../../shared/approvals/decisions/submit-decision.ts';
import type { FreezeChange } from '../../../shared/approvals/set-freeze.ts';
import type { Decision } from '../../../shared/model/approval/decision.ts';
import type { Freeze } from '../../../shared/model/approval/freeze.ts';
import type { HotfixGate } from '../../../shared/model/approval/hotfix.ts';
import type { ActiveLine } from '../../../shared/model/config/plan.ts';
import type { CommandOptions } from '../../../shared/model/run/purpose/command-purpose.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { Repository } from '../../../shared/ports/code-host.ts';
import type { Findings } from '../../../shared/store/scans/findings.ts';
import type { State, Store } from '../../queries/reader.ts';
import type { LocatedScope } from '../checkout/release.ts';
import { type Invocation, type RunCommand, type Selector, worksFromLedger } from '../model/input.ts';
import type { SoakEnds, WaitingRun } from '../model/session.ts';
import type { RunOutcome } from '../runs/outcome.ts';

/**
 * Where state is kept and runs are executed: on this machine (`local/`) or in a deployed installation (`remote/`).
 * Each method connects, does its work and disconnects. The remote backend only sends requests; the installation's controller authorizes them.
 */
export interface Backend {
  /** Opens the state without starting or resuming any run. */
  read<T>(use: (state: State) => Promise<T>): Promise<T>;
  /** Like `read`, and resolves the selected scope. */
  readScope<T>(selector: Selector, use: (state: State, scope: LocatedScope) => Promise<T>): Promise<T>;
  /**
   * The plans that a command without `--plan` covers, if the project has no default plan: those with resources in the scope. Empty if the
   * selector names the plan, as it always does on an installation.
   */
  plansInScope(selector: Selector): Promise<readonly PlanChoice[]>;
  /** The runs that wait for a command to resume them. An installation has none. */
  waitingRuns(): Promise<readonly WaitingRun[]>;
  /** Opens the state to act on existing runs as the current user. `decide` also works while GitHub is unavailable. */
  write<T>(purpose: 'operate' | 'decide', use: (writer: Writer) => Promise<T>): Promise<T>;
  /** Starts a run and waits until it pauses or finishes. */
  run(request: StartRequest): Promise<RunOutcome>;
  /** Starts a drift scan and waits until it finishes. */
  scan(request: ScanRequest): Promise<ScanOutcome>;
  /** Acts on every scope of a repository that GitHub no longer has, and waits for the runs. Needs no checkout. */
  retire<T>(
    repository: string,
    action: RetireRequest['action'],
    use: (store: Store, retirement: Retirement) => Promise<T>,
  ): Promise<T>;
}

export interface Retirement {
  readonly repository: Omit<Repository, 'defaultBranch'>;
  readonly runs: readonly Run[];
}

export interface PlanChoice {
  /** A value for `--plan`. */
  readonly plan: string;
  /** The name under which its resources are stored. Plans may share one until the next run that writes. */
  readonly ledger: string;
  /** The lines that have resources. */
  readonly lines: readonly string[];
}

export interface Writer extends State {
  readonly user: Decision['person'];
  /** Finishes runs that an earlier command left behind, except one awaiting approval of `exceptDigest`. An installation does this by itself. */
  resumeRuns(exceptDigest?: string): Promise<void>;
  /** Runs the last check of a plan's soak if it is due, on PostgreSQL. An installation does this by itself. */
  endSoak?(environment: string, plan: string): Promise<SoakEnds>;
  /** Returns the id of the run to wait for. */
  submit(run: Run, action: RunAction): Promise<string>;
  readonly decide: RecordDecision;
  /** Withdraws the user's decision on a plan, and waits until its run pauses. */
  withdraw(digest: string): Promise<Run>;
  /** Records a hotfix, and waits until the run that carries it pauses or finishes. */
  hotfix(run: Run, request: { readonly reason: string; readonly skip?: HotfixGate }): Promise<Run>;
  setFreeze(selector: Selector & { readonly env: string }, change: FreezeChange): Promise<FreezeOutcome>;
  /** Sets a hold, or votes to lift holds. @param jobUser takes the user's place in a CI job. */
  changeHolds(change: HoldChange, jobUser?: Decision['person']): Promise<HoldAnswer>;
  /** Starts a rollback, and waits until it pauses or finishes. @param jobUser takes the user's place in a CI job. */
  rollBack(request: RollbackStart, jobUser?: Decision['person']): Promise<Run>;
  /** Waits until the run pauses or finishes. @throws Interrupted */
  waitForRun(id: string): Promise<Run>;
  /** Like `waitForRun`, after the run has processed the user's decision. @throws LockkeeperError NOT_AN_APPROVER */
  waitForDecision(request: ApprovalRef): Promise<Run>;
  /** Reads a paused or finished run's outcome. With `wait`, first waits for the events that it needs. */
  outcomeOf(run: Run, flags: Pick<Invocation, 'wait' | 'waitTimeout'>): Promise<RunOutcome>;
}

/** The arguments of `hold` or `unhold`. The backend looks up `plan`, and expands `sha` if it is abbreviated. */
export interface HoldChange {
  readonly verb: 'hold' | 'unhold';
  readonly environment: string;
  readonly plan: string | undefined;
  readonly sha: string | undefined;
  readonly reason: string;
}

export interface RollbackStart extends Pick<Invocation, 'wait' | 'waitTimeout'> {
  readonly environment: string;
  readonly flags: RollbackFlags;
}

export interface RunAction {
  readonly intent: 'retry' | 'cancel' | 'undo';
  readonly restore?: true;
  /** In a CI job: who undoes a run or repeats a rollback, and so sets a hold. */
  readonly jobUser?: Decision['person'] | undefined;
}

/** Identifies an approval request: `q` is its sequence number within the run. */
export interface ApprovalRef {
  readonly run: string;
  readonly q: number;
  readonly digest: string;
}

/** Records a decision and wakes the run. If the user has already decided, returns that earlier decision. */
export type RecordDecision = (
  store: Store,
  ...request: Parameters<typeof submitDecision> extends [unknown, ...infer Rest] ? Rest : never
) => Promise<Decision>;

export interface StartRequest extends Selector, Pick<Invocation, 'wait' | 'waitTimeout' | 'to' | 'as'> {
  readonly intent: RunCommand;
  readonly options: CommandOptions & {
    readonly exec?: ExecRequest;
    readonly reconcile: boolean;
    readonly recreate?: string[];
  };
  /** An adopt, accept, reconcile, recreate or confirm command to record first. */
  readonly lineCommand?: LineCommandRequest | undefined;
}

/** A confirmation refers to an existing run, and `exec` to the applied commit. */
export const needsCommit = ({ intent, lineCommand, options }: StartRequest): boolean =>
  !worksFromLedger(intent) && lineCommand?.verb !== 'confirm' && !options.exec;

export interface ScanRequest extends Selector {
  /** Scan only this line. */
  readonly line: string | undefined;
  /** Called before the scan starts, if the plan is read from the working tree. Throw to refuse the scan. */
  readonly checkLines: (lines: readonly ActiveLine[]) => void;
}

export interface ScanOutcome {
  readonly run: Run;
  readonly findings: Findings | undefined;
}

export interface FreezeOutcome {
  /** The freeze now in effect. */
  readonly current: Freeze | undefined;
  /** Reports of the approved runs that were resumed. Local backend only. */
  readonly resumed?: readonly RunReport[];
}
