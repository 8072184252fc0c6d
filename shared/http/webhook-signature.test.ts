import { Webhook } from 'standardwebhooks';
import { expect, test } from 'vitest';
import { signatureHeaders, signingKeys } from './webhook-signature.ts';

const keyOf = (fill: string, bytes = 32): string => `whsec_${Buffer.alloc(bytes, fill).toString('base64')}`;

test('during a rotation, the library accepts a request with either key and no other', () => {
  const body = '{"a":"鳥"}';
  const headers = signatureHeaders(signingKeys(`${keyOf('a')} ${keyOf('b')}\n`) ?? [], 'id', 5_000, body);
  const signatureBy = (key: string): string => new Webhook(key).sign('id', new Date(5_000), body);
  expect(headers).toEqual({
    'webhook-id': 'id',
    'webhook-timestamp': '5',
    'webhook-signature': `${signatureBy(keyOf('a'))} ${signatureBy(keyOf('b'))}`,
  });
});

test.each(['', keyOf('a', 23), `${keyOf('a')}!`, 'a long password that is not base64'])(
  '%j is no signing key',
  (text) => {
    expect(signingKeys(text)).toBeUndefined();
  },
);
