import type { CommandsPolicy } from '../../config/policy.ts';
import type { EncryptedObjectRef } from '../../iac/tool-work.ts';
import type { CommandInputs } from '../../ledger/command-entry.ts';
import type { HistoryCheck } from '../../ledger/migration-record.ts';
import type { SchemaRecord } from '../../schema/difference.ts';
import type { SchemaForecast } from '../../schema/forecast.ts';
import type { JobRecord } from './job-record.ts';
import type { RehearsalSettings } from './rehearsal.ts';

/** What a command's job is given, and what its result records. */

/** A command line's settings from policy, and the digests of its files. */
export interface CommandSettings
  extends CommandsPolicy,
    Pick<CommandInputs, 'tree' | 'watched' | 'links' | 'files' | 'scripts'> {
  /** The digest of the files that `destroy` names. */
  readonly destroyFiles?: string;
  /** Ids of the database lines whose renewal runs the command again, and of those among them that `env` leads to. */
  readonly databases?: { readonly upstream: readonly string[]; readonly used: readonly string[] };
  readonly history?: HistoryCheck;
  /** Only while a line with `migrations` is planned for approval, under a policy with `rehearse`. */
  readonly rehearsal?: RehearsalSettings;
}

export interface CommandJobRecord extends JobRecord {
  /** The masked end of a failed command's output, if the policy shows it. Never part of a report. */
  readonly shownOutput?: EncryptedObjectRef;
  /** The key of the entry that the line continues, if the line was edited since. That entry is no orphan. */
  readonly formerKey?: string;
  /** What the command did to its database, even if it then failed. */
  readonly schema?: SchemaRecord;
  /** Only in a plan, for a line with pending migrations. */
  readonly forecast?: SchemaForecast;
}
