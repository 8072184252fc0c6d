import { expect, test } from 'vitest';
import { addressFor } from './address.ts';

test.each([
  ['localhost/shop', undefined, 'off'],
  ['localhost/shop', 'prefer', 'off'],
  ['localhost/shop', 'require', 'verify-full'],
  ['localhost/shop?connect_timeout=5', 'verify-full', 'verify-full'],
  ['localhost/shop?sslmode=disable', 'require', 'off'],
  ['db.example.test/shop', 'disable', 'verify-full'],
])('%s with PGSSLMODE=%s is read with the TLS mode %s', (rest, PGSSLMODE, tls) => {
  const job = { source: '/', inherited: {}, work: { root: { path: '.' }, command: { environment: { PGSSLMODE } } } };
  expect(addressFor(job as never, `postgresql://app@${rest}`)).toMatchObject({ database: 'shop', tls });
});
