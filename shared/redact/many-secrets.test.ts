import { expect, test } from 'vitest';
import { createRedactor, redacted } from './redactor.ts';

const token = (index: number): string => `key-${index}-abcdefghijklmnopqrstuvwxyz-0123456789-${index}`;

test('masks secrets that share a prefix, and their fragments, while more are registered', () => {
  const redactor = createRedactor();
  for (let index = 100; index < 140; index++) {
    const secret = token(index);
    expect(redactor.mask(secret)).toBe(secret);
    redactor.register(secret);
    for (const text of [secret, secret.slice(0, 16), secret.slice(-16), token(100)])
      expect(redactor.mask(`<${text}>`)).toBe(`<${redacted}>`);
  }
  redactor.register('key-x');
  expect(redactor.mask('key-x key-y')).toBe(`${redacted} key-y`);
});
