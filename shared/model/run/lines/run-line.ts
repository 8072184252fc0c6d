import { detailsOf } from '../../../errors/details.ts';
import type { Problem } from '../../../errors/error.ts';
import { isWrite } from '../../approval/effect.ts';
import type { LineProgress, ResourceProgress } from '../../iac/job-progress.ts';
import type { RetryHistory, ToolRecord } from '../../iac/tool-record.ts';
import type { EncryptedObjectRef } from '../../iac/tool-work.ts';
import type { LinePhase } from '../../phase/phase.ts';
import type { SchemaRecord } from '../../schema/difference.ts';
import type { Stay } from '../purpose/rollback.ts';
import type { JobRecord } from './job-record.ts';
import type { LineResult } from './line-result.ts';
import { type LineSpec, usesToolJob } from './line-spec.ts';
import { type RehearsalRecord, rehearsalOf } from './rehearsal.ts';

/** The item `RUN#<id>` / `LINE#<line>`. `result` is there exactly when the line is final for its round and phase. */
export interface RunLine {
  /** The scope key of an apply, so that a job can read its lease and ledger line without waiting for the run. Older versions omit it. */
  readonly scope?: string;
  readonly run: string;
  readonly spec: LineSpec;
  readonly round: number;
  readonly phase: LinePhase;
  /** Never reset between phases or rounds. */
  readonly attempt: number;
  readonly until: number;
  readonly result?: LineResult;
  /** The apply's result, kept while the line is rolled back. */
  readonly applied?: LineResult;
  /** Logs of the line's earlier jobs in this run, and of a stack's destroy or restore. `jobOutputsOf` adds the result's log. */
  readonly jobOutputs?: readonly EncryptedObjectRef[];
  /** What its command did to its database in earlier phases. `schemasOf` adds the result's. */
  readonly schemas?: readonly SchemaRecord[];
  /** What the line's running job has reported. */
  readonly progress?: LineProgress;
  /** Sensitive outputs, encrypted with the run's key, which is deleted when the round ends. */
  readonly sealed?: string;
  /** When a provisioning poll began, epoch ms. */
  readonly pollingSince?: number;
  /** When the line first requeued itself in this round and phase, epoch ms. */
  readonly deferredSince?: number;
  /** The end of a provider's pause that is longer than one message delay, epoch ms. */
  readonly notBefore?: number;
  /** The number of the latest message that the line queued for itself in this round and phase. */
  readonly poll?: number;
  /** The tool job that plans the line in this round and phase (P9). */
  readonly tool?: ToolRecord;
  /** Retry state after a planning tool job gave no result. `tries` repeats the count for conditional writes. */
  readonly again?: RetryHistory;
  readonly tries?: number;
  /** The line's latest rehearsal in this run (P20). */
  readonly rehearsal?: RehearsalRecord;
  /** Who holds its tool's lock, which job found that, and how long that job took. Empty once the wait is over. */
  readonly lockWait?: {
    readonly holder?: string;
    readonly token?: string;
    readonly attemptMs?: number;
    /** The job has not started because memory is short, which `holder` says. */
    readonly forMemory?: true;
  };
  /** Scans only: the stack's activity before the scan began. */
  readonly quiet?: LineActivity;
}

/** `quiet`: no run was working on the line. `mark` is compared later to detect activity in between. */
export interface LineActivity {
  readonly quiet: boolean;
  readonly mark: string;
}

/** Where the line's tool output and diff are stored, if it has any. */
export const storedToolOutput = ({ result, applied }: RunLine): JobRecord | undefined =>
  [result?.record, applied?.record].find((record) => record?.toolOutput ?? record?.diff);

/** Why a rollback leaves the line as it is, once the line is planned. */
export const stayOf = ({
  spec,
  result,
}: {
  readonly spec: LineSpec;
  readonly result?: LineResult | undefined;
}): Stay | undefined => result?.stays ?? spec.rollback?.planned?.stays;

/** Every approved effect ends as applied, as found already true in its run, or as not done in a run that fails (I14). */
export const hasApprovedWrites = ({ approved }: Pick<LineSpec, 'approved'>): boolean =>
  approved?.some(isWrite) === true;

/** An effect that waited for an output may change nothing once the value is known, and a `todo` is a person's to do. */
export const hasCertainWrites = ({ approved = [] }: Pick<LineSpec, 'approved'>): boolean =>
  approved.some((effect) => isWrite(effect) && effect.action !== 'todo' && effect.waitsFor.length === 0);

export const notApplied = (line: string): Problem => ({
  code: 'NOT_APPLIED',
  message: `The approved changes to line ${line} were not applied.`,
});

const doneStatuses: ReadonlySet<string | undefined> = new Set(['applied', 'unchanged', 'destroyed']);

/** For a run that would otherwise be complete: the first line with approved writes that did not end as done. */
export function findUnapplied(lines: readonly RunLine[]): Problem | undefined {
  const line = lines.find(({ spec, result }) => hasApprovedWrites(spec) && !doneStatuses.has(result?.status));
  return line && notApplied(line.spec.id);
}

/** A stack or command that has no result yet. Holds no output, so every reader of the run may see it. */
export interface RunningLine {
  readonly line: string;
  /** When it first waited for its job, epoch ms. */
  readonly since: number;
  readonly resources?: ResourceProgress | undefined;
  /** It runs on a copy of its database. */
  readonly rehearses?: true;
}

/** Undefined for any other line. The caller must check that the run is still at work. */
export function runningLine(line: RunLine): RunningLine | undefined {
  const { spec, result, deferredSince, progress, round, phase } = line;
  if (result || !usesToolJob(spec) || deferredSince === undefined || line.lockWait?.forMemory) return undefined;
  const isCurrent = progress?.round === round && progress.phase === phase;
  return {
    line: spec.id,
    since: deferredSince,
    resources: isCurrent ? progress.resources : undefined,
    ...(rehearsalOf(line) && { rehearses: true }),
  };
}

/** Identifies the files outside its commit that a line of a protected local run would use. Undefined if there are none. */
export const uncommittedDigest = ({ warnings = [] }: LineSpec): string | undefined =>
  warnings
    .flatMap((warning) => detailsOf(warning, 'FILES_UNCOMMITTED').digest ?? [])
    .sort()
    .join(' ') || undefined;

/** Whether a planned line would write with such files. Only a decision on this very plan allows that. */
export const runsUncommitted = ({ spec, result }: RunLine): boolean =>
  uncommittedDigest(spec) !== undefined && (result?.effects?.some(isWrite) ?? true) && result?.status !== 'unchanged';
