import { expect, test } from 'vitest';
import { parseKeySecret } from '../../../shared/secrets/keys.ts';
import { stateUrlOf, unwrapStateVariables } from '../checkout/state-variables.ts';
import { formatStateKey, keysIn, parseStateKey } from './state-key.ts';

const [one, two, three] = ['1', '2', '3'].map((digit) => digit.repeat(32)) as [string, string, string];
const list = formatStateKey({
  fingerprint: JSON.stringify({ key: one, previous: [two], retired: ['0a1b2c3d'] }),
  sealing: three,
});

test('any text of 32 characters is the key of both uses, without the newline of a pasted secret', () => {
  const key = 'a phrase, with "quotes" and / + = signs';
  expect(parseStateKey(`${key}\n`)).toEqual({ fingerprint: key, sealing: key });
});

test('a list is one word that a CI host can mask, and keeps each use’s keys', () => {
  expect(list).toMatch(/^[\w:-]+$/);
  expect(keysIn(parseStateKey(list))).toEqual([one, two, three]);
  expect(parseKeySecret(parseStateKey(list).fingerprint).retired).toEqual(['0a1b2c3d']);
});

test.each([
  [undefined, 'is not set'],
  [' \n', 'is not set'],
  ['too-short-canary', 'shorter than 32'],
  ['postgres://owner:canary@db.example.test/state', 'holds a database URL'],
  [list.slice(0, -10), 'cut short'],
])('%j is refused without being quoted', (text, why) => {
  expect(() => parseStateKey(text)).toThrow(why);
  expect(() => parseStateKey(text)).not.toThrow(/canary|lockkeeper-keys/);
});

test('--installation and --sim never use the database', () => {
  const environment = { LOCKKEEPER_STATE_URL: 'postgres://owner@127.0.0.1/state\n' };
  const urls = [{}, { sim: true }, { installation: 'Lockkeeper' }].map((target) => stateUrlOf(target, environment));
  expect(urls).toEqual(['postgres://owner@127.0.0.1/state', undefined, undefined]);
});

test('a secret may be pasted with its quotes, its name or `psql`', () => {
  const url = 'postgres://owner:a=b@127.0.0.1/state';
  const pasted = {
    LOCKKEEPER_STATE_URL: `psql '${url}'\n`,
    LOCKKEEPER_STATE_KEY: `LOCKKEEPER_STATE_KEY='${list}'`,
    LOCKKEEPER_STATE_PREVIEW_URL: `"${url}"`,
    LOCKKEEPER_STATE_NEW_KEY: `'${one}=`,
    OTHER_KEY: "'kept'",
  };
  unwrapStateVariables(pasted);
  expect(Object.values(pasted)).toEqual([url, list, url, `'${one}=`, "'kept'"]);
});
