import type { Problem } from '../../../errors/error.ts';
import type { Effect } from '../../approval/effect.ts';
import type { FieldParams, Params, ProviderBlock, RecipeRef } from '../../config/plan.ts';
import type { RebuildRequest } from '../../ledger/migration-record.ts';
import { traitsOfKind } from '../../op/line-kind.ts';
import type { IgnoreRule } from '../../scan/ignored.ts';
import type { LineRollback } from '../purpose/rollback.ts';
import type { CommandSettings } from './command-job.ts';
import type { DetailRef } from './job-record.ts';
import type { StackLinks, StackSettings } from './stack-job.ts';

/** The input of a line job, fixed when the run is prepared. */
export type LineSpec = InlineSpec | StackLineSpec | CommandLineSpec;

/** A resource, action, manual step or redeploy. The worker does its work itself, so it needs no settings for a job. */
interface InlineSpec extends CommonSpec {
  readonly kind: 'inline';
}

export interface StackLineSpec extends CommonSpec {
  readonly kind: 'stack';
  readonly settings: StackSettings;
  readonly links?: StackLinks;
  /** In the removal of a line that was a command before, and still owes its `destroy`. */
  readonly command?: CommandSettings;
}

export interface CommandLineSpec extends CommonSpec {
  readonly kind: 'command';
  readonly settings: CommandSettings;
  /** In a plan for an environment that has a rule on losses, or rehearses: a decision is bound to the line's risks. */
  readonly bindsRisks?: true;
}

interface CommonSpec {
  readonly id: string;
  /** Position in the plan. */
  readonly order: number;
  readonly adapter: string;
  readonly op: string;
  readonly params: Params;
  readonly recipe?: RecipeRef;
  /** For display: the single values of the line's own `provider`. */
  readonly override?: Readonly<Record<string, string>>;
  readonly fieldParams?: FieldParams;
  /** The parameter, usually `name`, that identifies the resource and was left to the op's default. */
  readonly defaultName?: string;
  readonly provider: ProviderBlock;
  /** The provider block resolved to ids. If absent, the worker resolves it. */
  readonly account?: Readonly<Record<string, string>>;
  /** The environment that the line writes to. */
  readonly writes?: string;
  readonly needs: readonly string[];
  /** Approved effects. Just before its first write, the line checks that its fresh effects are a subset of these. */
  readonly approved?: readonly Effect[];
  /** All approved effects of a wide stack. While this is set, `approved` has only the effect for the whole stack. */
  readonly approvedDetail?: DetailRef;
  /** With `on_failure: continue`: an earlier round finished the line or rolled it back, so this one rolls nothing back. */
  readonly noRollback?: true;
  /** Merge previews only: why the line cannot be planned before the merge. */
  readonly deferred?: string;
  /** An error from the op's preflight check or, in a removal, the reason why the line's resources must stay. */
  readonly refusal?: Problem;
  readonly warnings?: readonly Problem[];
  /** Attribute paths whose live values policy allows to be displayed. */
  readonly shows?: readonly string[];
  /** Policy's drift ignore rules for this line. */
  readonly ignores?: readonly IgnoreRule[];
  /** This line lists unmanaged resources on behalf of all lines with the same provider location. */
  readonly lists?: true;
  /** Lines that wait for this one in the present phase. */
  readonly dependants: readonly string[];
  /** The `exec` command asked for one of its outputs. */
  readonly exported?: true;
  /** Another line refers to one of this line's one-time outputs. */
  readonly givesOnce?: true;
  /** A `verify` line, which runs once in this run even if nothing has changed (P14). */
  readonly verifies?: true;
  /** Marks a synthetic line that redeploys after `lines` have written. `group` identifies the deployment target (P8). */
  readonly redeploy?: {
    readonly group: string;
    readonly lines: readonly string[];
    readonly afterRestore?: true;
    /** Builds the commit that is served, which after a rollback may not be that of the lines. */
    readonly keepsCode?: true;
  };
  /** The redeploy line that provides this line's external outputs. */
  readonly redeployedBy?: string;
  /** Redeploy lines whose outputs this line needs. */
  readonly awaits?: readonly string[];
  /** Database lines only: one for each line whose migrations were rewritten. */
  readonly rebuilds?: readonly RebuildRequest[];
  /** For the removal of a command whose teardowns pass to another line: what to report. */
  readonly passed?: string;
  /** After a rollback: the commit that the line comes from, instead of the run's. */
  readonly commit?: string;
  /** A newer commit has been live for the line. Ops and cluster jobs get it under the same name. */
  readonly rollsBack?: true;
  readonly rollback?: LineRollback;
  /** Only with rules: the digest of the files that a stack or command can run, if they can be compared. */
  readonly codeFiles?: string;
}

/** Whether the line's work, or its removal, may run in a tool job. */
export const usesToolJob = ({ kind }: LineSpec): boolean => kind !== 'inline';

/** Whether a tool plans and applies the line as a whole. */
export const isAppliedWhole = ({ kind }: LineSpec): boolean => kind !== 'inline' && traitsOfKind({ kind }).isWhole;

/** Whether the line runs a program whose effects Lockkeeper cannot read. */
export const isOpaqueLine = ({ kind }: LineSpec): boolean => kind !== 'inline' && traitsOfKind({ kind }).isOpaque;

/**
 * Whether a rollback assumes that `earlier` builds what `command` deploys. A stack usually holds settings, so it counts
 * only if `--include` names one of the two.
 */
export const mayBuildFor = (earlier: LineSpec, command: LineSpec): boolean =>
  isOpaqueLine(earlier) ||
  (isAppliedWhole(earlier) && [earlier, command].some(({ rollback }) => rollback?.role === 'named'));

/** Whether `later` may read what `earlier` has applied, without naming an output. */
export const isDownstreamOf = (earlier: LineSpec, later: LineSpec): boolean =>
  later.kind === 'stack' && later.links?.upstream.includes(earlier.id) === true;

export const withJobSettingsOf = (from: LineSpec, spec: LineSpec): LineSpec =>
  from.kind === 'inline' ? spec : ({ ...spec, kind: from.kind, settings: from.settings } as LineSpec);
