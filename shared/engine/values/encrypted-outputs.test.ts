import { randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { createRedactor } from '../../redact/redactor.ts';
import { deriveRunKey, encryptionKey } from '../../secrets/keys.ts';
import { decryptLineOutputs, encryptOutputs } from './encrypted-outputs.ts';

const stack = encryptionKey('a'.repeat(64), randomBytes);
const secrets = { ofOutputs: deriveRunKey(stack, 'salt') };
const spec = { id: 'db' } as never;

test('decrypting outputs masks strings and numbers, but not booleans (I1)', () => {
  const redactor = createRedactor();
  const outputs = { url: 'postgres://u:one-password@h/db', pin: 48_151_623, ready: true, off: false };
  const sealed = encryptOutputs(secrets.ofOutputs, 'r1', 'db', outputs);

  expect(decryptLineOutputs({ redactor }, secrets, { run: 'r1', spec, sealed })).toEqual(outputs);

  expect(redactor.mask('it is true, not false: one-password, 48151623')).toBe(
    'it is true, not false: [REDACTED], [REDACTED]',
  );
});

test('outputs decrypt only for their own line and run', () => {
  const world = { redactor: createRedactor() };
  const sealed = encryptOutputs(secrets.ofOutputs, 'r1', 'db', { url: 'x' });

  expect(() => decryptLineOutputs(world, secrets, { run: 'r2', spec, sealed })).toThrow();
  expect(() => decryptLineOutputs(world, secrets, { run: 'r1', spec: { id: 'env' } as never, sealed })).toThrow();
  expect(decryptLineOutputs(world, secrets, { run: 'r1', spec })).toEqual({});
});

test('outputs under a deleted run key are empty, not an error (I1)', () => {
  const world = { redactor: createRedactor() };
  const sealed = encryptOutputs(deriveRunKey(stack, 'another salt'), 'r1', 'db', { url: 'x' });

  expect(decryptLineOutputs(world, secrets, { run: 'r1', spec, sealed })).toEqual({});
});
