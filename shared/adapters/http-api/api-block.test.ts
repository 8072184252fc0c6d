import { describe, expect, test } from 'vitest';
import {
  apiBlock,
  connection,
  credentialsFor,
  identityOf,
  provider,
  providerFor,
  writesEnvironment,
} from './api-block.ts';

const base_url = 'https://api.example.com/v1/';
const wrong = (block: object) =>
  (apiBlock.safeParse({ base_url, ...block }).error?.issues ?? []).map((issue) => {
    const own = issue.code === 'invalid_key' ? (issue.issues[0] ?? issue) : issue;
    return `${issue.path.join('.')}: ${own.message}`;
  });

describe('an API block', () => {
  test.each([
    { auth: { bearer_env: 'UNLEASH_TOKEN' } },
    { auth: { header: 'X-Api-Key', value_env: 'DD_APIKEY' } },
    { auth: { basic: { user_env: 'ACCOUNT', password_env: 'TWILIO_PASSWORD' } } },
    { headers: { 'X-Org': 'acme' }, encoding: 'form', production: true, account: 'acme', base_url_env: 'UNLEASH_URL' },
  ])('accepts %j', (block) => {
    expect(wrong(block)).toEqual([]);
  });

  test.each([
    ['a credential written out', { auth: { bearer_env: 'sk_live_123' } }, /must end with `TOKEN`/],
    ['a variable that does not look like a credential', { auth: { bearer_env: 'HOME' } }, /must end with `TOKEN`/],
    ['a header of the client', { headers: { 'Content-Type': 'text/plain' } }, /reserved by Lockkeeper/],
    ['a host header', { headers: { Host: 'other' } }, /reserved by Lockkeeper/],
    ['a credential in a header', { headers: { Authorization: 'Bearer x' } }, /configure it under `auth`/],
    ['a key in a header', { headers: { 'X-Api-Key': 'x' } }, /configure it under `auth`/],
    ['an unknown key', { recipe: 'x' }, /recipe/],
    ['a credential in clear', { base_url: 'http://api.example.com', auth: { bearer_env: 'A_TOKEN' } }, /unencrypted/],
    ['a URL variable without the suffix', { base_url_env: 'UNLEASH' }, /ending in `_URL`/],
  ])('refuses %s', (_what, block, message) => {
    expect(wrong(block).join()).toMatch(message);
  });

  test.each([
    'ftp://x.example',
    'https://me:secret@x.example',
    'https://@x.example',
    'https://x.example/?a=b',
    'https://x.example/#a',
    'x.example',
    'https://',
  ])('refuses %s as an address', (address) => {
    expect(wrong({ base_url: address })).toEqual([
      'base_url: expected an http or https URL without a user, query or fragment, such as `https://api.example.com/v1`',
    ]);
  });

  test('is keyed by API name', () => {
    expect(provider.safeParse({ unleash: { base_url }, 'Split IO': { base_url } }).error?.issues[0]?.path).toEqual([
      'Split IO',
    ]);
  });
});

const blocks = {
  unleash: { base_url, auth: { bearer_env: 'UNLEASH_TOKEN' } },
  split: { base_url: 'https://api.split.example', production: true },
};
const none = () => undefined;

describe('narrowing the provider block to one API', () => {
  test('ignores changes to other APIs', () => {
    expect(providerFor(blocks, { api: 'unleash' }, none)).toEqual({ unleash: blocks.unleash });
  });

  test('suggests the closest name for an unknown API', () => {
    const message =
      '`providers.http` has no API `unleahs` (did you mean `unleash`?): use `unleash` or `split`, or add it';
    expect(() => providerFor(blocks, { api: 'unleahs' }, none)).toThrow(
      expect.objectContaining({ code: 'PLAN_INVALID', message }),
    );
    expect(() => providerFor(blocks, { api: 'toString' }, none)).toThrow(
      expect.objectContaining({ code: 'PLAN_INVALID' }),
    );
  });

  test('resolves the URL override and drops the variable name', () => {
    const named = { unleash: { ...blocks.unleash, base_url_env: 'UNLEASH_URL' } };
    const set = (value: string) =>
      providerFor(named, { api: 'unleash' }, (name) => (name === 'UNLEASH_URL' ? value : undefined));
    expect(set('https://eu.example.com')).toEqual({
      unleash: { ...blocks.unleash, base_url: 'https://eu.example.com' },
    });
    expect(set('')).toEqual({ unleash: blocks.unleash });
    expect(() => set('https://me:hunter2@eu.example.com')).toThrow(
      expect.objectContaining({ code: 'PLAN_INVALID', message: expect.not.stringContaining('hunter2') }),
    );
  });

  test('writes production if the block is marked', () => {
    expect(writesEnvironment(providerFor(blocks, { api: 'split' }, none))).toBe('production');
    expect(writesEnvironment(providerFor(blocks, { api: 'unleash' }, none))).toBeUndefined();
  });
});

describe('API identity', () => {
  test('includes the normalized URL', () => {
    expect(identityOf({ unleash: { base_url: 'HTTPS://API.example.com:443/v1//' } })).toEqual({
      base_url: 'https://api.example.com/v1',
    });
  });

  test('includes the account, but not the name, headers or credential variable', () => {
    const one = { base_url, account: 'acme' };
    const other = { ...one, auth: { bearer_env: 'OTHER_TOKEN' }, headers: { 'X-Org': 'b' }, encoding: 'form' };
    expect(identityOf({ a: one })).toEqual(identityOf({ b: other }));
    expect(identityOf({ a: one })).not.toEqual(identityOf({ a: { ...one, account: 'other' } }));
  });
});

describe('the credential', () => {
  const value = ({ variable }: { variable: string }) => `${variable}-value`;

  test('supports bearer, header and basic authentication with extra headers', () => {
    const headers = (auth: object) =>
      connection({ a: { base_url, auth, headers: { 'X-Org': 'acme' } } as never }, value).headers;
    expect(headers({ bearer_env: 'A_TOKEN' })).toEqual({ 'X-Org': 'acme', authorization: 'Bearer A_TOKEN-value' });
    expect(headers({ header: 'X-Api-Key', value_env: 'A_KEY' })).toEqual({
      'X-Org': 'acme',
      'X-Api-Key': 'A_KEY-value',
    });
    const basic = { basic: { user_env: 'WHO', password_env: 'A_PASSWORD' } };
    expect(headers(basic)['authorization']).toBe(`Basic ${btoa('WHO-value:A_PASSWORD-value')}`);
    expect(credentialsFor({ a: { base_url, auth: basic } })).toEqual([{ variable: 'WHO' }, { variable: 'A_PASSWORD' }]);
  });
});
