import { describe, expect, test } from 'vitest';
import { describeInvalidReference, parseReference } from './reference.ts';

test.each([
  ['env://STRIPE_KEY', { scheme: 'env', name: 'STRIPE_KEY' }],
  ['aws-sm://app/key', { scheme: 'aws-sm', id: 'app/key' }],
  ['aws-sm://app/key#field', { scheme: 'aws-sm', id: 'app/key', key: 'field' }],
  [
    'aws-sm://arn:aws:secretsmanager:eu-west-1:111122223333:secret:app/key-AbCdEf',
    { scheme: 'aws-sm', id: expect.stringContaining('app/key-AbCdEf') },
  ],
  ['ssm:///app/key', { scheme: 'ssm', name: '/app/key' }],
  ['doppler://project/config/NAME', { scheme: 'doppler', project: 'project', config: 'config', name: 'NAME' }],
  ['op://vault/an item/section/field', { scheme: 'op', address: 'op://vault/an item/section/field' }],
])('%s is a reference', (text, reference) => {
  expect(parseReference(text)).toEqual(reference);
});

describe('an invalid reference', () => {
  test.each([
    'STRIPE_KEY',
    'env://',
    'env://1ST',
    'env://A B',
    'env://A/B',
    'vault://a/b',
    'gcp-sm://project',
    'doppler://only/two',
    'doppler://a/b/c/d',
    'doppler://a/--config/c',
    'op://--help/item/field',
    'op://vault/item/-field',
    'op://vault/item\n/field',
    'aws-sm://-x',
    'aws-sm://a#-k',
    'ssm://a b',
    'toString://x',
  ])('%j is refused', (text) => {
    expect(parseReference(text)).toBeUndefined();
  });

  test('lists the supported sources and quotes only the scheme', () => {
    const message = describeInvalidReference('keychain://hush/hush');
    expect(message).toMatch(
      /no secret source `keychain:\/\/`.*env:\/\/NAME.*aws-sm:\/\/id#KEY.*ssm:\/\/name.*`doppler:\/\/project\/config\/NAME`, `op:\/\/vault\/item\/field`/,
    );
    expect(
      [message, describeInvalidReference('hush'), describeInvalidReference('doppler://hush')].join(),
    ).not.toContain('hush');
  });

  test('with a known scheme shows that scheme’s syntax', () => {
    expect(describeInvalidReference('doppler://a/b')).toContain('`doppler://project/config/NAME`');
  });
});
