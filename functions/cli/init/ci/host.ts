import type { DatabaseRole } from '../../../../shared/table/side.ts';
import type { HostLimits } from './host-limits.ts';
import type { Pipeline } from './pipeline.ts';
import type { Source } from './source.ts';

/** Secrets that the user stores at the host. */
export interface SecretGroup {
  /** A CI environment, or a pattern of them. */
  readonly environment: string;
  readonly role: DatabaseRole;
  /** How to restrict it, as words that follow its name. */
  readonly protection: string;
  readonly secrets: readonly string[];
}

/** A CI host's template. */
export interface Host {
  /** Of the generated file, from the repository root. */
  readonly path: string;
  readonly sourceKey: keyof Source;
  readonly limits: HostLimits;
  /** Introduces the secret groups. */
  readonly secretsStep: string;
  text(pipeline: Pipeline, source: string): string;
  secretGroups(pipeline: Pipeline): SecretGroup[];
  otherSteps(pipeline: Pipeline): string[];
  /** What to change at the host when the new file replaces an earlier one. */
  updateNotes?(earlier: string, pipeline: Pipeline): string[];
}
