/** The generic HTTP code names no vendor, in code or comments. What it must know of a server is in that server's profile. */
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { providerAdapters } from '../../../shared/adapters/registry.ts';
import { serverProfiles } from '../../../shared/adapters/servers/profiles.ts';
import { builtinRecipes } from '../../../shared/plan/recipes/builtin/index.ts';

const root = join(import.meta.dirname, '../../..');
const sourcesIn = (pattern: string): string[] =>
  globSync(pattern, { cwd: root }).filter((path) => !/\.(test|fixture)\.ts$/.test(path));

const profiles = sourcesIn('shared/adapters/servers/*.ts')
  .map((path) => basename(path, '.ts'))
  .filter((name) => !/^profiles?$/.test(name));
const vendors = new Set([...profiles, ...providerAdapters.map(({ name }) => name), ...builtinRecipes.keys(), 'google']);

/** The paths that may name vendors, and which. */
const exceptions: readonly (readonly [reason: string, paths: RegExp, vendors: string])[] = [
  ['`aws_sigv4` is a kind of `auth` that plans name', /http-api\/(auth|api-block|aws-sigv4)\.ts$/, 'aws'],
  ['`google_key_env` is a kind of `auth` that plans name', /http-api\/(auth|api-block|google-auth)\.ts$/, 'google'],
  ['the metadata addresses of clouds are closed to every request', /forbidden-address/, 'aws google'],
];

const generic = sourcesIn('shared/{http,adapters/http,adapters/http-api}/**/*.ts').map((path) => ({
  path,
  text: readFileSync(join(root, path), 'utf8'),
}));

const mentions = generic.flatMap(({ path, text }) => {
  // Splits identifiers into words, so that `isVaultRole` counts and `resending` does not.
  const words = text.replace(/([a-z])(?=[A-Z])/g, '$1 ').toLowerCase();
  return [...vendors]
    .filter((name) => new RegExp(`(?<![a-z])${[...name].join(' ?')}(?![a-z])`).test(words))
    .map((name) => ({ path, name }));
});

const covers = ([, paths, names]: (typeof exceptions)[number], { path, name }: (typeof mentions)[number]): boolean =>
  paths.test(path) && names.split(' ').includes(name);

it('generic HTTP code names no vendor', () => {
  expect(mentions.filter((mention) => !exceptions.some((exception) => covers(exception, mention)))).toEqual([]);
});

it('every exception is still needed', () => {
  expect(exceptions.filter((exception) => !mentions.some((mention) => covers(exception, mention)))).toEqual([]);
});

it('generic HTTP code looks for no phrase in a provider’s error', () => {
  const searching = generic.filter(({ text }) =>
    /providerText\.(includes|match|startsWith)|\((\w+\.)?providerText\)/.test(text),
  );
  expect(searching.map(({ path }) => path)).toEqual([]);
});

it('the table lists every profile', async () => {
  const modules = await Promise.all(profiles.map((name) => import(join(root, `shared/adapters/servers/${name}.ts`))));
  expect(new Set(modules.flatMap(Object.values))).toEqual(new Set(serverProfiles));
});
