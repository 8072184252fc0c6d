/** `npm audit --omit=dev` must see every package that ships, although most of them ship inside a bundle. */

import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { bundle } from './bundle.ts';
import { thirdPartyNotices } from './notices.ts';

const root = join(import.meta.dirname, '..');
const text = (file: string): string => readFileSync(file, 'utf8');
const manifest = JSON.parse(text(join(root, 'package.json'))) as Record<
  'dependencies' | 'devDependencies',
  Record<string, string>
>;
const lock = JSON.parse(text(join(root, 'package-lock.json'))) as {
  packages: Record<string, { dev?: boolean; devOptional?: boolean }>;
};

const outdir = mkdtempSync(join(tmpdir(), 'lockkeeper-dependencies-'));
/** Lock file keys of the packages that a bundle contains or imports. */
const shipped = new Set<string>();
/** Packages that the MCP SDK compiles into its own files. Its source maps name them by their place in its workspace. */
const vendored = new Set<string>();
/** Lock file keys for other code that a library has compiled into its own files. */
const inlined: Readonly<Record<string, string>> = {
  'node_modules/@modelcontextprotocol/core-internal/': 'node_modules/@modelcontextprotocol/server',
  'node_modules/@dagrejs/dagre/node_modules/@dagrejs/graphlib/': 'node_modules/@dagrejs/graphlib',
};

beforeAll(async () => {
  await bundle(root, outdir, 'silent');
  const entryPoints = globSync(join(outdir, '**/*.mjs'));
  const contained = globSync(join(outdir, '**/*.map')).flatMap(
    (file) => (JSON.parse(text(file)) as { sources: string[] }).sources,
  );
  const { metafile } = await build({
    entryPoints,
    outdir: 'unused',
    write: false,
    metafile: true,
    format: 'esm',
    logLevel: 'silent',
  });
  const imported = Object.values(metafile.outputs).flatMap(({ imports }) =>
    imports.filter(({ path }) => !isBuiltin(path) && !path.startsWith('.')),
  );
  const resolved = entryPoints.flatMap((file) =>
    [...text(file).matchAll(/import\.meta\.resolve\("([\w@][^"]*)"\)/g)].map(([, path]) => ({ path })),
  );
  for (const path of [...contained, ...[...imported, ...resolved].map(({ path }) => `node_modules/${path}/`)]) {
    const [key] = /(?:node_modules\/(?:@[^/]+\/)?[^/]+\/)+/.exec(path) ?? [];
    const [, copy] = /\/\.pnpm\/(@?[^@]+)@/.exec(path) ?? [];
    if (copy) vendored.add(copy);
    else if (key) shipped.add(inlined[key] ?? key.slice(0, -1));
  }
});
afterAll(() => rmSync(outdir, { recursive: true, force: true }));

test('every package that a bundle contains or imports is a production dependency in the lock file', () => {
  const hidden = [...shipped].filter(
    (key) => !lock.packages[key] || lock.packages[key].dev || lock.packages[key].devOptional,
  );
  expect(hidden).toEqual([]);
});

test('the manual names every vendored package, because npm audit cannot see them', () => {
  const manual = text(join(root, 'docs/guides/install.md'));
  expect([...vendored].filter((name) => !manual.includes(`\`${name}\``))).toEqual([]);
});

test('every package that ships has a license notice', () => {
  const notices = thirdPartyNotices(root);
  expect([...shipped].filter((key) => !notices.includes(`\n${key.split('node_modules/').at(-1)} `))).toEqual([]);
  for (const name of ['preact', '@dagrejs/graphlib'])
    expect(notices).toContain(text(join(root, 'node_modules', name, 'LICENSE')).trim());
});

test('every production dependency is used by a bundle', () => {
  expect(Object.keys(manifest.dependencies).filter((name) => !shipped.has(`node_modules/${name}`))).toEqual([]);
});

test('every development dependency is imported, or is a tool that a script runs', () => {
  const tools = [
    '@biomejs/biome',
    '@swc/core',
    '@vitest/coverage-v8',
    'aws-cdk',
    'dependency-cruiser',
    'knip',
    'typescript',
    'vite',
  ];
  const sources = globSync(join(root, '{events,functions,infra,shared,test}/**/*.{ts,tsx}')).map(text).join('\n');
  const isUsed = (name: string): boolean =>
    tools.includes(name) || name.startsWith('@types/') || new RegExp(`['\`]${name}['/]`).test(sources);
  expect(Object.keys(manifest.devDependencies).filter((name) => !isUsed(name))).toEqual([]);
});
