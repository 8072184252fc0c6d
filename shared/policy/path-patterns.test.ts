import { describe, expect, test } from 'vitest';
import { matchesPaths } from './path-patterns.ts';
import { concernsPlan } from './previews.ts';
import { readPolicy } from './read/read.ts';

test.each<[patterns: string[], file: string, matches: boolean]>([
  [['apps/web'], 'apps/web/src/page.ts', true],
  [['apps/web/'], 'apps/web/.env.example', true],
  [['apps/web'], 'apps/website/page.ts', false],
  [['apps/web'], 'old/apps/web/page.ts', false],
  [['apps/*/db'], 'apps/web/db/1.sql', true],
  [['*.json'], 'apps/package.json', false],
  [['**/*.sql'], '1.sql', true],
  [['**/*.sql'], 'a/b/1.sql', true],
  [['a/**/z'], 'a/b/c/y', false],
  [['app/[slug]/(shop)'], 'app/[slug]/(shop)/page.tsx', true],
  [['vendor/lib/src/**'], 'vendor/lib', true],
  [['apps', '!**/*.md'], 'apps/README.md', false],
  [['apps', '!**/*.md', 'apps/docs'], 'apps/docs/index.md', true],
])('the paths %j select %s: %s', (patterns, file, matches) => {
  expect(matchesPaths(patterns, file)).toBe(matches);
});

test('the plan file counts in both spellings, even if it is excluded', () => {
  const events = { pullRequest: [], push: [] };
  const plan = { name: 'main', path: 'release.plan.yaml', paths: ['web', '!*.yaml', '!*.yml'], events };
  const concerns = (file: string): boolean => concernsPlan(plan, [file]);
  expect(['release.plan.yaml', 'release.plan.yml', 'other.yaml'].map(concerns)).toEqual([true, true, false]);
});

describe('the policy refuses', () => {
  const withPaths = (...paths: string[]): object => ({ plans: [{ name: 'web', path: 'web.yaml', paths }] });
  const withPreviews = (previews: object): object => ({ environments: { preview: { previews } } });

  test.each<[object, string]>([
    [withPaths('./web'), 'from the repository root'],
    [withPaths('/web'), 'from the repository root'],
    [withPaths('**.sql'), 'between slashes'],
    [withPaths('apps/{web,api}'), 'list each alternative'],
    [withPaths('!docs'), 'put `"**"` first'],
    [withPreviews({ idle: '30m' }), 'between `1h` and `365d`'],
    [withPreviews({ idle: '1w' }), 'as in `7d`'],
    [withPreviews({ max: 0 }), 'max'],
    [{ environments: { production: { previews: { idle: '7d' } } } }, 'protected environment'],
    [{ environments: { staging: { protected: true, previews: { max: 1 } } } }, 'protected environment'],
  ])('%j', (content, message) => {
    const { problems } = readPolicy(JSON.stringify({ version: 1, ...content }), 'lockkeeper.yaml');
    expect(problems).toMatchObject([{ code: 'POLICY_INVALID', message: expect.stringContaining(message) }]);
  });
});
