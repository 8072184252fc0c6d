/** Owns the format of `LOCKKEEPER_STATE`: `lks1_`, then JSON that is deflated with a checksum and written as base64url. */
import { deflateSync, inflateSync } from 'node:zlib';
import { codedError, orUndefined } from '../../../shared/errors/error.ts';
import { tryParseObject } from '../../../shared/json/json-value.ts';

/** All that a role needs to open the state. The URL holds its certificates. */
export interface StateSecret {
  readonly url: string;
  /** Empty for the review role. */
  readonly key: string;
}

/** GitLab's limit for a variable, in characters. GitHub allows 48 KB. */
export const maxSecretLength = 10_000;

/** One word, of characters that GitLab can mask. */
export const formatStateSecret = ({ url, key }: StateSecret): string =>
  `lks1_${deflateSync(JSON.stringify({ url, key })).toString('base64url')}`;

const severalHint =
  'Set it to one role’s secret. If pull requests could read production’s, replace that role’s password and key.';

/**
 * @param name the variable or file that holds the text. No error quotes the text.
 * @throws LockkeeperError STATE_DATABASE
 */
export function parseStateSecret(text: string, name: string): StateSecret {
  const refusal = (reason: string, hint: string): Error => codedError('STATE_DATABASE', `${name} ${reason}.`, hint);
  const copyAgain =
    'Set it to the whole text of preview.secret or production.secret, which were written when the database was set up.';
  if (/postgres(ql)?:\/\//.test(text))
    throw refusal('holds a database URL', `${copyAgain} A URL belongs in LOCKKEEPER_STATE_URL.`);
  const [, version, body = ''] = /^lks(\d+)_(.*)$/.exec(text.replace(/\s/g, '')) ?? [];
  if (version === undefined) throw refusal('is not a role’s secret', copyAgain);
  if (version !== '1') throw refusal('was written by a newer Lockkeeper', 'Upgrade Lockkeeper here.');
  const json = orUndefined(() => inflateSync(Buffer.from(body, 'base64url'), { maxOutputLength: 1 << 20 }));
  const { url, key } = tryParseObject(String(json)) ?? {};
  if (typeof url !== 'string' || typeof key !== 'string') throw refusal('is damaged or cut short', copyAgain);
  // zlib ignores what follows its data. Each secret's data starts with the same header, `eJ`.
  if (body.includes('lks1_eJ')) throw refusal('holds several secrets', severalHint);
  return { url, key };
}
