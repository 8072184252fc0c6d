import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { ProviderBlock, Scalar } from '../config/plan.ts';
import type { CommandText, CommandWork } from '../iac/command-work.ts';
import type { EncryptedArtifact } from '../iac/encrypted-artifact.ts';
import type { AbandonedJob, LostReason, ToolRecord } from '../iac/tool-record.ts';
import type { ToolFailureCause } from '../iac/tool-work.ts';
import type { SchemaLog } from '../schema/log.ts';
import type { Identity } from './identity.ts';
import type { DatabaseMarks, MigrationRecord, ShownWarnings } from './migration-record.ts';
import type { RecordEntry } from './resource-entry.ts';

export type CommandEntry = RecordEntry<'command', CommandRecord>;

/** What a command ran with. A later run compares it with its own inputs. */
export interface CommandInputs extends DatabaseMarks {
  readonly commit: string;
  /** Digest of all files. A local run takes them from the working tree, so the commit does not determine them. */
  readonly tree?: string;
  /** Digest of the line's `path`, commands and outputs. */
  readonly definition: string;
  /** By parameter path: each variable of `env`, and `target`. */
  readonly env: Readonly<Record<string, Fingerprint>>;
  /** Digest of the files that `when_changed` lists. If absent, `commit` and `tree` are compared. */
  readonly watched?: string;
  /** A short digest of each of those files, by path. Only for display, and absent if there are too many. */
  readonly files?: Readonly<Record<string, string>>;
  /** Digest of the symbolic links that lead to those files. Records up to 0.2.0 lack it, which counts as unchanged. */
  readonly links?: string;
  /** With `once`: digest of the scripts that `run` names. A difference only warns. */
  readonly scripts?: string;
  readonly migrations?: MigrationRecord;
}

/** Everything needed to run a line's `destroy` without the plan file, besides the sealed values. */
export interface DestroyCommand {
  readonly path: string;
  readonly setup?: CommandText;
  readonly text: CommandText;
  /** Addresses of the secrets, by parameter path. They are read again, because they may have been rotated. */
  readonly secrets: Readonly<Record<string, string>>;
  /** The digest of the files that it names, which may hold the app's name. Absent if there are none, and up to 0.2.0. */
  readonly files?: string;
  /** The digest of the whole checkout, if it mentions no output. A tool such as npm or make reads files that it does not name. */
  readonly tree?: string;
}

/** A line whose credentials a command received, with what it takes to ask again whether they are production's. */
export interface CredentialSource {
  readonly line: string;
  readonly adapter: string;
  readonly op: string;
  readonly provider: ProviderBlock;
  readonly account: Readonly<Record<string, string>>;
  readonly keys: readonly string[];
  /** The provider's ids by key, which find a renamed resource. */
  readonly ids: Readonly<Record<string, string>>;
  /** For the op's `access`: the line's top-level parameters that hold no secret. */
  readonly params: Readonly<Record<string, Scalar>>;
}

export interface CommandAttempt extends CommandInputs {
  readonly run: string;
  /** When it started, ISO 8601. */
  readonly at: string;
  /** `after`: for each command and stack that it depends on, the runs that had last written that line. */
  readonly inRollback?: { readonly after: Readonly<Record<string, string>> };
  readonly destroy?: DestroyCommand;
  /** With `destroy`, in an unprotected environment: checked again before it gets the stored values. */
  readonly sources?: readonly CredentialSource[];
  /** With `destroy`: the resources whose outputs it received, and the files that it ran. */
  readonly uses?: readonly UsedResources[];
  readonly checkout?: EncryptedArtifact;
  /** The outputs that the line declared. Absent up to 0.2.0. */
  readonly outputs?: CommandWork['outputs'];
  /** The outputs, and the variables that `destroy` needs, encrypted with the long-lived key. */
  readonly sealed?: string;
  readonly warned?: ShownWarnings;
}

/** The resources of one line whose outputs a command received. */
export interface UsedResources extends Omit<Identity, 'key'> {
  readonly keys: readonly string[];
  /** `credentials`: it received a sensitive output. `names`: only others. */
  readonly by: 'credentials' | 'names';
}

/** One run of a `destroy` command that is owed. */
export interface Teardown {
  /** The id and time of the run whose variables and outputs `destroy` receives. */
  readonly run: string;
  readonly at: string;
  /**
   * `succeeded`: the outputs are the last good ones. `wrote`: a run that did not succeed wrote them. `tried`: such a run
   * wrote nothing new, so the next attempt with the same target replaces the record.
   */
  readonly origin: 'succeeded' | 'wrote' | 'tried';
  readonly destroy: DestroyCommand;
  readonly commit: string;
  /** The files that the attempt ran. `commit` is used if they are gone. */
  readonly checkout?: EncryptedArtifact;
  readonly sources?: readonly CredentialSource[];
  readonly uses?: readonly UsedResources[];
  /** The variables and outputs, encrypted like those of an attempt. */
  readonly sealed?: string;
  /** Declared outputs whose value, as this attempt left it, is unknown. Empty if their names are unknown too. */
  readonly unrecorded?: readonly string[];
  /** Values that its run wrote and then replaced, such as `id=a`. They are only reported. */
  readonly overwritten?: string;
  /** Its `destroy` has failed, so it and those with the same command take the command and files of the line's next attempt. */
  readonly hasFailed?: true;
}

/** `unknown`: the command was interrupted, or its job gave no result. */
export type CommandOutcome = 'succeeded' | 'failed' | 'unknown';

/** The ledger's record of a command line. */
export interface CommandRecord {
  /** The latest attempt that reached the command. */
  readonly last?: CommandAttempt & {
    readonly outcome: CommandOutcome;
    /** The outcome is `failed` because a `destroy` has run since. */
    readonly afterDestroy?: true;
  };
  /** Saved in the same write as its job's record, and replaced by `last` when the job has ended. */
  readonly begun?: CommandAttempt;
  /** The run whose job runs the `destroy` command. Saved and ended like `begun`. */
  readonly destroying?: string;
  /** Read it with `teardownsOf`. Absent if the line has no `destroy`. */
  readonly teardowns?: readonly Teardown[];
  /** Only on the default branch, in an environment of a chain. */
  readonly schemaLog?: SchemaLog;
  /** The entry holds only the teardowns of a removed line. They wait for the entry whose `sequence` is `heir`. */
  readonly inherited?: { readonly line: string; readonly scope: string; readonly heir: string };
}

export const commandContext = ({ run }: Pick<CommandAttempt, 'run'>): string => `command ${run}`;

const outcomesByCause: Readonly<Partial<Record<ToolFailureCause | LostReason, CommandOutcome | 'not-run'>>> = {
  'not-begun': 'not-run',
  'source-unusable': 'not-run',
  'init-failed': 'not-run',
  'tool-missing': 'not-run',
  'apply-failed': 'failed',
  'output-missing': 'failed',
};

/** @param cause why the job did not succeed. */
export const outcomeOf = (cause: ToolFailureCause | LostReason | undefined): CommandOutcome | 'not-run' =>
  cause === undefined ? 'succeeded' : (outcomesByCause[cause] ?? 'unknown');

/**
 * Ends the begun attempt or destroy. One that never reached its command leaves the earlier record as it was. After a
 * destroy, an entry that remains is due again.
 */
export function endAttempt(
  { last, begun, destroying, ...rest }: CommandRecord,
  outcome: CommandOutcome | 'not-run',
): CommandRecord {
  if (begun && outcome !== 'not-run') return { ...rest, last: { ...begun, outcome } };
  if (!last) return {};
  return {
    ...rest,
    last: destroying !== undefined && outcome !== 'not-run' ? { ...last, outcome: 'failed', afterDestroy: true } : last,
  };
}

/** Ends an attempt whose run never collected the result, from what the next lease holder found (P9). */
export function withAbandonedAttempt(
  command: CommandRecord,
  { external, left }: { readonly external?: ToolRecord; readonly left?: AbandonedJob },
): CommandRecord {
  const run = command.begun?.run ?? command.destroying;
  if (run === undefined) return command;
  if (external?.run !== run || external.ended === undefined) return endAttempt(command, 'unknown');
  // A retry that never started says nothing about the job before it.
  if (left?.token !== external.token) return endAttempt(command, external.after?.crashed ? 'unknown' : 'not-run');
  if (left.did === 'applied') return endAttempt(command, 'succeeded');
  return endAttempt(command, left.did === 'failed' ? outcomeOf(left.cause ?? 'gone') : 'unknown');
}

/** Whether a removal may have to run a command. */
export const hasDestroyCommand = ({ begun, last }: CommandRecord): boolean =>
  (begun?.destroy ?? last?.destroy) !== undefined;
