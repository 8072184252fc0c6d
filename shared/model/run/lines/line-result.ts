import type { Step } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { Fingerprint } from '../../../secrets/fingerprint.ts';
import type { Effect } from '../../approval/effect.ts';
import type { AcceptedDrift } from '../../approval/plan-document.ts';
import type { Scalar } from '../../config/plan.ts';
import type { HookChange } from '../../iac/cluster-work.ts';
import type { EncryptedObjectRef } from '../../iac/tool-work.ts';
import type { UpstreamReport } from '../../iac/upstream.ts';
import type { DriftItem } from '../../ledger/drift.ts';
import type { ShownChange } from '../../op/resource.ts';
import type { ScannedLine } from '../../scan/scanned-line.ts';
import type { CarriedOutputs, Stay } from '../purpose/rollback.ts';
import type { LineStatus, ManualTodo } from '../report.ts';
import type { CommandJobRecord } from './command-job.ts';
import type { DetailRef } from './job-record.ts';
import type { StackJobRecord } from './stack-job.ts';

export type LineResult = CommonResult & KindPart;

/** A result whose status is still open. */
export type ResultFields = Omit<CommonResult, 'status'> & KindPart;

/** What only one kind of line records. A result has none if its line did not get as far as a tool job. */
export type KindPart = { readonly kind?: never; readonly record?: never } | StackPart | CommandPart;

export interface StackPart {
  readonly kind: 'stack';
  readonly record: StackJobRecord;
}

export interface CommandPart {
  readonly kind: 'command';
  readonly record: CommandJobRecord;
}

export interface CommonResult {
  readonly status: LineStatus;
  readonly changes: readonly ShownChange[];
  readonly outputs: Readonly<Record<string, Scalar | null>>;
  /** Outputs that are the JSON text of a list or map. */
  readonly structured?: readonly string[];
  readonly problem?: Problem;
  readonly warnings?: readonly Problem[];
  readonly drift?: readonly DriftItem[];
  readonly waitingFor?: string;
  readonly waitingOn?: string;
  readonly upstream?: UpstreamReport;
  /** How many resources a removal deleted. A stack counts once. */
  readonly removed?: number;
  readonly notes?: Readonly<Record<string, string>>;
  /** What to do about `notes` and `kept`. These are shown apart from the line, so each names what it is about. */
  readonly next?: readonly Step[];
  /** A manual step. Confirmations are bound to the `shown` fingerprint. */
  readonly manual?: ManualTodo & { readonly shown: Fingerprint };
  /** Provider ids resolved by the job because the prepare step could not. */
  readonly account?: Readonly<Record<string, string>>;
  /** The awaited external event failed. Lines that need its outputs are skipped with this error. */
  readonly externalFailed?: Problem;
  /** Immediate outputs that the provider did not give. Lines that need one are blocked with its error. */
  readonly unavailable?: Readonly<Record<string, Problem>>;
  /** Fingerprints of one-time outputs, which a provider returns only on creation. */
  readonly once?: Readonly<Record<string, Fingerprint>>;
  /** Planned writes, for the plan document. */
  readonly effects?: readonly Effect[];
  /** Unchanged resources, for the plan document. */
  readonly unchangedEffects?: readonly Effect[];
  /** Only in a plan that rules judge. */
  readonly hookChanges?: readonly HookChange[];
  /** Drift that a user has accepted, by resource. */
  readonly accepted?: readonly AcceptedDrift[];
  /** Differences that policy ignores, as `key` or `key#path`. */
  readonly ignored?: readonly string[];
  /** Resources that the line declares, used to detect conflicts between lines. */
  readonly names?: readonly NamedResource[];
  /** Scans only: the state of the line's resources. */
  readonly scanned?: ScannedLine;
  /** The plan was stale. The line wrote nothing and the run replans. */
  readonly planStale?: true;
  /** Resources that a destroy or rollback left in place, with reasons. */
  readonly kept?: readonly string[];
  /** Redeploys only: the lines whose writes are being deployed. */
  readonly redeployed?: readonly string[];
  /** Redeploys only: the build has not finished. */
  readonly buildPending?: true;
  /** The preview's deployment was not ready. Its end is announced by an event, or only found by a poll. */
  readonly addressPending?: 'event' | 'poll';
  /** When the provider allows the next request, epoch ms. */
  readonly resumeAt?: number;
  /** Rollbacks only: why the line was left as it is. */
  readonly stays?: Stay;
  /** Rollbacks only: what a stack that waits for another line would lose. It decides nothing. */
  readonly foreseen?: Stay;
  readonly carried?: CarriedOutputs;
  /** A wide stack's lists. While this is set, the result has only its first changes, and no effects, drift or scan. */
  readonly detail?: DetailRef;
}

export interface NamedResource {
  /** Identity hash. */
  readonly identity: string;
  readonly label: string;
  /** The line would write to the resource. */
  readonly writes?: true;
  /** The resource is in the line's ledger. */
  readonly owns?: true;
  /** Another line manages the resource; this line uses `keep`. */
  readonly keeps?: true;
}

/** A line's result with the sensitive outputs that other lines need, or a request to retry after `later` seconds. */
export type JobOutcome =
  { readonly result: LineResult; readonly secret?: Readonly<Record<string, Scalar>> | undefined } | Requeue;

export interface Requeue {
  readonly later: number;
  readonly pollingSince?: number;
  /** The error of a busy provider that gave no retry time. Backoff replaces `later`. */
  readonly busy?: string;
  /** For the result, if the deadline has passed. */
  readonly notes?: Readonly<Record<string, string>>;
  readonly next?: readonly Step[];
}

export const kindPartOf = ({ kind, record }: KindPart): KindPart => (kind ? ({ kind, record } as KindPart) : {});

/** The ledger key of a line that is applied as a whole. */
export const wholeKeyOf = (result: KindPart | undefined): string | undefined =>
  result?.kind === 'stack' ? result.record.key : undefined;

/** The result of such a line without its plan, for a line that is not applied. */
export const wholePart = (key: string, toolOutput?: EncryptedObjectRef): KindPart => ({
  kind: 'stack',
  record: { key, ...definedFields({ toolOutput }) },
});

export function declaredKeysOf(result: LineResult): string[] {
  const whole = wholeKeyOf(result);
  return whole === undefined ? result.changes.map(({ key }) => key) : [whole];
}

/** The key of the entry that the line continues under another key. */
export const formerKeyOf = (result: KindPart): string | undefined =>
  result.kind === 'command' ? result.record.formerKey : undefined;
