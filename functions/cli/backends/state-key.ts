/** Owns the format of `LOCKKEEPER_STATE_KEY`: one key for both uses, or a list of each use's keys. */
import { codedError } from '../../../shared/errors/error.ts';
import { tryParseObject } from '../../../shared/json/json-value.ts';
import { type KeyUse, keyUses } from '../../../shared/secrets/key-ring.ts';
import { parseKeySecret } from '../../../shared/secrets/keys.ts';
import { formatStateSecret } from '../checkout/state-secret.ts';
import { stateSecretIn, stateVariable } from '../checkout/state-variables.ts';
import type { Context } from '../model/context.ts';

/** Each use's secret, as `keysOf` and `parseKeySecret` read it. */
export type KeySecrets = Readonly<Record<KeyUse, string>>;

/** A list is one word of base64url, because CI hosts mask neither JSON nor several lines reliably. */
const listPrefix = 'lockkeeper-keys:';

/**
 * @param name the variable that holds the text, for messages.
 * @throws LockkeeperError KEY_INVALID
 */
export function parseStateKey(text: string | undefined, name: string = 'LOCKKEEPER_STATE_KEY'): KeySecrets {
  const value = text?.trim() ?? '';
  const hint = `Set ${name} to the key of this state. For a new state, make one with \`openssl rand -base64 32\`.`;
  if (value === '') throw codedError('KEY_INVALID', `${name} is not set, or is empty.`, hint);
  if (/postgres(ql)?:\/\//.test(value))
    throw codedError('KEY_INVALID', `${name} holds a database URL.`, 'Check that the URL and the key are not swapped.');
  if (/^lks\d+_eJ/.test(value))
    throw codedError('KEY_INVALID', `${name} holds a role’s whole secret.`, `Put it in ${stateVariable} instead.`);
  const secrets = value.startsWith(listPrefix) ? decodeList(value) : { fingerprint: value, sealing: value };
  if (!secrets) throw codedError('KEY_INVALID', `The list of keys in ${name} is damaged or cut short.`, hint);
  if (keysIn(secrets).some((key) => key.length < 32))
    throw codedError('KEY_INVALID', `A key in ${name} is shorter than 32 characters.`, hint);
  return secrets;
}

function decodeList(value: string): KeySecrets | undefined {
  const json = Buffer.from(value.slice(listPrefix.length), 'base64url').toString();
  const { fingerprint, sealing } = tryParseObject(json) ?? {};
  const isSecret = (one: unknown): boolean => typeof (one as { key?: unknown } | undefined)?.key === 'string';
  if (!isSecret(fingerprint) || !isSecret(sealing)) return undefined;
  return { fingerprint: JSON.stringify(fingerprint), sealing: JSON.stringify(sealing) };
}

export function formatStateKey(secrets: KeySecrets): string {
  const list = Object.fromEntries(keyUses.map((use) => [use, parseKeySecret(secrets[use])]));
  return `${listPrefix}${Buffer.from(JSON.stringify(list)).toString('base64url')}`;
}

/** Every current and previous key, for masking. */
export const keysIn = (secrets: KeySecrets): string[] =>
  keyUses.map((use) => parseKeySecret(secrets[use])).flatMap(({ key, previous }) => [key, ...previous]);

/**
 * What the user must store after a change of keys: the whole secret if that is in use, otherwise only the key.
 * @param name the variable of the secret.
 */
export function nextStateValue(
  secrets: KeySecrets,
  environment: Context['environment'],
  name: string = stateVariable,
): { readonly variable: string; readonly value: string } {
  const [secret, key] = [stateSecretIn(environment, name), formatStateKey(secrets)];
  if (!secret) return { variable: `${stateVariable}_KEY`, value: key };
  return { variable: stateVariable, value: formatStateSecret({ ...secret, key }) };
}
