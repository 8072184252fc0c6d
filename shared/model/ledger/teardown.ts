/** The ledger's record of what a command line has to remove. It outlives the attempt that it came from. */

import { definedFields } from '../../json/defined-fields.ts';
import type { EncryptedArtifact } from '../iac/encrypted-artifact.ts';
import type { CommandAttempt, CommandEntry, CredentialSource, DestroyCommand } from './command-entry.ts';
import type { Identity } from './identity.ts';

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

/** An attempt's part of its teardown. Undefined if the line had no `destroy`. */
export function teardownOf(attempt: CommandAttempt, origin: Teardown['origin']): Teardown | undefined {
  const { run, at, destroy, commit, checkout, sources, uses, sealed } = attempt;
  return destroy && { run, at, origin, destroy, commit, ...definedFields({ checkout, sources, uses, sealed }) };
}

/** The teardowns of the attempts that have ended, in the order in which they run. Up to 0.2.0, `last` was the only record. */
export function teardownsOf({ teardowns, last }: CommandEntry): readonly Teardown[] {
  if (teardowns || !last) return teardowns ?? [];
  const teardown = teardownOf(last, 'succeeded');
  return listOf(teardown && { ...teardown, ...(last.outcome !== 'succeeded' && { unrecorded: [] }) });
}

/** Also includes that of an attempt whose end has not been recorded. */
export const possibleTeardowns = (command: CommandEntry | undefined): Teardown[] =>
  command ? [...teardownsOf(command), ...listOf(command.begun && teardownOf(command.begun, 'tried'))] : [];

const listOf = (one: Teardown | undefined): Teardown[] => (one ? [one] : []);

/** Without `uses`, as up to 0.2.0, only the sources of credentials are known. */
export const resourcesUsedBy = ({ uses, sources = [] }: Teardown): readonly UsedResources[] =>
  uses ?? sources.map(({ adapter, account, keys }) => ({ adapter, account, keys, by: 'credentials' }));
