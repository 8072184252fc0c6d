import { expect, test } from 'vitest';
import { namesResource } from './same-target.ts';

const variables = {
  'env.APP': { value: 'shop-7', sensitive: false },
  'env.STAGE': { value: 'preview', sensitive: false },
};

test.each([
  ['./remove', 'Vercel variable MODE (preview)', false],
  ['./remove "$APP" --stage "$STAGE"', 'Cloudflare Pages variable MODE (preview)', false],
  ['./unset MODE "$STAGE" --app "$APP"', 'Vercel variable MODE (preview)', true],
  ['./unset MODE', 'Vercel variable MODE (preview)', true],
  ['./remove "$APP" --stage "$STAGE"', 'Neon branch shop-7', true],
])('`%s` may remove %s: %s', (text, label, expected) => {
  const ours = {
    teardown: { destroy: { text }, commit: 'a'.repeat(40) },
    given: { variables, outputs: {} },
    scripts: new Map(),
  };
  expect(namesResource({} as never, ours as never, { key: 'key', label } as never)).toBe(expected);
});
