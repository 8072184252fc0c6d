import type { DriftRecord } from '../../../shared/drift/format/record.ts';
import { LockkeeperError, withHint } from '../../../shared/errors/error.ts';
import { deriveMemberKey, type FingerprintKey, fingerprintKey } from '../../../shared/secrets/keys.ts';
import type { Context } from '../model/context.ts';

const variable = 'LOCKKEEPER_FINGERPRINT_KEY';

/**
 * Derives the key that fingerprints a member's hidden values. It comes from the user, never from the installation, whose key would allow
 * guessing ledger values.
 * @throws LockkeeperError KEY_INVALID if the key is too short.
 */
export function memberKey(
  member: string,
  { environment, redactor }: Pick<Context, 'environment' | 'redactor'>,
): FingerprintKey | undefined {
  const secret = environment[variable];
  if (secret === undefined || secret === '') return undefined;
  redactor.register(secret, variable);
  try {
    return deriveMemberKey(fingerprintKey(secret), member);
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    const hint = `Set ${variable} to at least 32 random characters, for example from \`openssl rand -hex 32\`.`;
    throw withHint(error, hint);
  }
}

/** Whether any drifted attribute has only a path, so that a second change to it would look the same. */
export const hasPathOnlyDrift = (records: Iterable<DriftRecord>): boolean => {
  for (const { attributes = [] } of records)
    if (attributes.some(({ before, after }) => before === undefined && after === undefined)) return true;
  return false;
};

export const fingerprintHint = `Hidden values are reported by path only. Set ${variable} to add fingerprints, which show when a value changes again.`;
