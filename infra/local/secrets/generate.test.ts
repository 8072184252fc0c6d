import { expect, test } from 'vitest';
import { generateSecret, generation } from './generate.ts';

const made = (rules: Record<string, unknown>) => generateSecret(generation.parse(rules));

test('a generated secret respects the length and excluded characters', () => {
  expect(
    made({
      PasswordLength: 500,
      ExcludePunctuation: true,
      ExcludeUppercase: true,
      ExcludeCharacters: 'ghijklmnopqrstuvwxyz',
    }),
  ).toMatch(/^[0-9a-f]{500}$/);
});

test('a generated secret is inserted into the JSON template', () => {
  const value = JSON.parse(made({ SecretStringTemplate: '{"id":"1"}', GenerateStringKey: 'key', PasswordLength: 8 }));
  expect(value).toEqual({ id: '1', key: expect.stringMatching(/^.{8}$/) });
});

test('generated secrets differ', () => {
  expect(made({})).not.toBe(made({}));
});
