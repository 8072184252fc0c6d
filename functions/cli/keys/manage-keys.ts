/** Each change writes one secret at a time. Every state in between is valid, so an interrupted command can be repeated. */
import { codedError, usageError } from '../../../shared/errors/error.ts';
import { listed } from '../../../shared/text/quoted.ts';
import { formatKeySecret, newKey } from '../backends/key-secret.ts';
import { type KeyState, type KeyStore, type KeySurvey, surveyKeys } from './survey.ts';

export const isLost = ({ secret, missing }: KeyState): boolean => secret === undefined || missing.length > 0;

export const describeLoss = ({ use, id, missing }: KeyState): string =>
  id === undefined
    ? `The ${use} key is missing or invalid.`
    : `The stored state was written with ${use} key ${listed(missing, 'and')}, but the ${use} key is now ${id}.`;

/** @throws LockkeeperError KEY_CHANGED */
export async function surveyIntactKeys(store: KeyStore): Promise<KeySurvey> {
  const survey = await surveyKeys(store);
  const lost = survey.keys.filter(isLost);
  if (lost.length > 0) throw codedError('KEY_CHANGED', lost.map(describeLoss).join(' '));
  return survey;
}

/** Adds a new key to each secret and keeps the old ones for reading. @throws LockkeeperError KEY_CHANGED */
export async function rotateKeys(store: KeyStore): Promise<void> {
  for (const { use, secret } of (await surveyIntactKeys(store)).keys)
    if (secret)
      await store.write(use, formatKeySecret({ ...secret, key: newKey(), previous: [secret.key, ...secret.previous] }));
}

const maxListed = 10;

export const listBehind = (behind: readonly string[]): string =>
  [...behind.slice(0, maxListed), ...(behind.length > maxListed ? [`and ${behind.length - maxListed} more`] : [])].join(
    '; ',
  );

/** Removes the previous keys. Returns false if there are none. @throws LockkeeperError KEY_CHANGED; USAGE while something needs one. */
export async function retireKeys(store: KeyStore, force: boolean): Promise<boolean> {
  const { keys, behind } = await surveyIntactKeys(store);
  if (behind.length > 0 && !force) {
    const hint =
      'Apply each of these scopes, prune or forget lines that left the plan, and let the runs finish. See docs/guides/state.md#rotate-the-keys.';
    throw usageError(`Nothing was retired. A previous key is still needed by ${listBehind(behind)}.`, hint);
  }
  const rotated = keys.filter(({ previous }) => previous.length > 0);
  for (const { use, secret, previous } of rotated)
    if (secret)
      await store.write(
        use,
        formatKeySecret({ key: secret.key, retired: [...new Set([...secret.retired, ...previous])] }),
      );
  return rotated.length > 0;
}

/** Gives up the keys that the state names and that are gone. An available key is never replaced, and the state is not changed. */
export async function resetKeys(store: KeyStore, lost: readonly KeyState[]): Promise<void> {
  for (const { use, secret, missing } of lost)
    await store.write(
      use,
      formatKeySecret({ key: newKey(), ...secret, retired: [...(secret?.retired ?? []), ...missing] }),
    );
}
