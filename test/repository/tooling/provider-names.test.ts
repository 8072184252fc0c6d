/** A provider is named only in its own folders and the two registries, so adding one edits nothing else. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { providers as simulated } from '../../../infra/simulator/registry/providers.ts';
import { providerAdapters } from '../../../shared/adapters/registry.ts';

const root = join(import.meta.dirname, '../../..');
const names = providerAdapters.map(({ name }) => name);
const registries = ['shared/adapters/registry.ts', 'infra/simulator/registry/providers.ts'];

/** The paths that may name providers, and which. A new provider needs none of these. */
const exceptions: readonly (readonly [reason: string, paths: RegExp, providers: string])[] = [
  [
    'the demo and `setup --sim` release a plan with these',
    /^functions\/(demo|cli\/setup\/trial)\/|simulator\/seed\./,
    'neon vercel clerk',
  ],
  [
    'examples in help, messages and the reference',
    /command-specs\/|^shared\/plan\/schema|policy\/schema\/|reference\/(plan-format|policy)-page/,
    'neon vercel clerk',
  ],
  ['Lockkeeper itself runs on AWS', /./, 'aws'],
  ['all error codes are in one table', /^shared\/errors\/codes/, 'neon vercel'],
  ['every saved simulator state has these', /simulator\/state-file/, 'neon vercel clerk'],
  [
    'fixed lists of the plan format',
    /^shared\/plan\/(read\/reserved-ops|unsupported)/,
    'cloudflare launchdarkly netlify planetscale supabase vercel',
  ],
  [
    'released formats of ledger entries, which are decoded without the registry',
    /model\/ledger\/op-shapes/,
    'cloudflare launchdarkly neon netlify planetscale supabase vercel',
  ],
  ['an `http` line can call these APIs too', /^shared\/adapters\/servers\//, 'cloudflare neon supabase vercel'],
  ['the recipe for Cloudflare DNS', /recipes\/builtin\/|simulator\/apis\/|provider-checks/, 'cloudflare'],
  ['deployment events come from the Vercel bot', /simulator\/github\/webhook/, 'vercel'],
  ['as the host of the state, Neon refuses a hashed password', /postgres\/roles\/logins/, 'neon'],
  ['as the host of the state, Supabase may lack IPv4', /postgres\/address/, 'supabase'],
  ['Supabase’s CLI migrates any PostgreSQL database', /\/migrations\/tools\//, 'supabase'],
  ['an application connects with the function `neon` of that driver', /source\/script-connection/, 'neon'],
  ['Netlify resells Neon as `@netlify/neon`', /adapters\/(neon|netlify)\/adapter/, 'neon netlify'],
  ['an output explains that Vercel lacks IPv6', /adapters\/supabase\/branch/, 'vercel'],
];

/** Every provider that a file's code names outside that provider's folders. Comments may name any. */
const mentions = globSync('{events,functions,infra,shared}/**/*.{ts,tsx}', { cwd: root })
  .filter((path) => !/\.(test|fixture)\.ts$/.test(path) && !registries.includes(path))
  .flatMap((path) => {
    const code = readFileSync(join(root, path), 'utf8').replace(/^\s*(\/\*[\s\S]*?\*\/|\/\/.*)/gm, '');
    const own = /^(?:shared\/adapters|infra\/simulator)\/(\w+)\//.exec(path)?.[1];
    // Splits identifiers into words, so that `findNeon` counts and `lineOnly` does not.
    const words = code.replace(/([a-z])(?=[A-Z])/g, '$1 ').toLowerCase();
    return names
      .filter((name) => name !== own && new RegExp(`(?<![a-z])${[...name].join(' ?')}`).test(words))
      .map((name) => ({ path, name }));
  });

const covers = ([, paths, providers]: (typeof exceptions)[number], { path, name }: (typeof mentions)[number]) =>
  paths.test(path) && providers.split(' ').includes(name);

it('no code names a provider outside its folders and the registries', () => {
  expect(mentions.filter((mention) => !exceptions.some((exception) => covers(exception, mention)))).toEqual([]);
});

it('every exception is still needed', () => {
  expect(exceptions.filter((exception) => !mentions.some((mention) => covers(exception, mention)))).toEqual([]);
});

it.each(providerAdapters)('$name has a simulator, and its ops carry its name and URL variable', ({ name, ops }) => {
  expect(simulated).toContain(name);
  // `--sim` sets this variable.
  for (const [op] of ops)
    expect(op).toMatchObject({ adapter: name, baseUrl: { variable: `${name.toUpperCase()}_API_URL` } });
});
