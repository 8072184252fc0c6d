/** The package installs only what its bundles import. Its SBOM and notices cover everything that they contain. */

import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Spec, Validation } from '@cyclonedx/cyclonedx-library';
import { type BuildOptions, build } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runtimePackages } from '../functions/cli/action/install.ts';
import manifest from '../package.json' with { type: 'json' };
import { readFunctionArchive } from '../shared/platform/aws/function-archive.ts';
import { packedBuild } from '../test/support/package.ts';
import { buildInto } from './build.ts';

interface Component {
  name: string;
  version: string;
  purl: string;
  licenses: unknown[];
  properties: { value: string }[];
  evidence: { occurrences: { location: string }[] };
}

const root = join(import.meta.dirname, '..');
const dist = packedBuild ?? mkdtempSync(join(tmpdir(), 'lockkeeper-dependencies-'));
const text = (...path: string[]): string => readFileSync(join(...path), 'utf8');
const inDist = (pattern: string): string[] => globSync(pattern, { cwd: dist });
const sorted = (names: Iterable<string>): string[] => [...new Set(names)].sort();
const packageOf = (specifier: string): string => /^(@[^/]+\/)?[^/]+/.exec(specifier)?.[0] ?? '';
const lock: Record<string, { version: string; dependencies?: object }> = JSON.parse(
  text(root, 'package-lock.json'),
).packages;
let components: Component[];

beforeAll(async () => {
  if (!packedBuild) await buildInto(dist, { strict: true, exports: true });
  ({ components } = JSON.parse(text(dist, 'sbom.cdx.json')));
});
afterAll(() => {
  if (!packedBuild) rmSync(dist, { recursive: true, force: true });
});

async function importedPackages(options: BuildOptions): Promise<string[]> {
  const { metafile } = await build({
    ...options,
    outdir: 'unused',
    write: false,
    metafile: true,
    format: 'esm',
    platform: 'node',
    logLevel: 'silent',
  });
  const paths = Object.values(metafile.outputs).flatMap(({ imports }) => imports.map(({ path }) => path));
  return sorted(paths.filter((path) => !isBuiltin(path) && !path.startsWith('.')).map(packageOf));
}

test('the SBOM is valid CycloneDX', async () => {
  const validator = new Validation.JsonStrictValidator(Spec.Version.v1dot6);
  const sbom = text(dist, 'sbom.cdx.json');
  expect(await validator.validate(sbom)).toBeNull();
  expect(await validator.validate(sbom.replace('"library"', '"libary"'))).not.toBeNull();
  expect(components.filter(({ version, licenses }) => !version || licenses.length === 0)).toEqual([]);
  expect(sorted(components.map(({ purl }) => purl))).toHaveLength(components.length);
  // A package is built in a `dist.<pid>` folder of its checkout.
  for (const folder of [dist, join(root, 'dist')]) expect(sbom).not.toContain(folder);
});

test('the SBOM lists every package that a source map names, with its version and bundle', () => {
  const listed = new Set(
    components.flatMap(({ name, version, evidence }) =>
      evidence.occurrences.map(({ location }) => `${name} ${version} ${location}`),
    ),
  );
  /** Lock file keys for code that a library has compiled into its own files. */
  const inlined: Readonly<Record<string, string>> = {
    'node_modules/@modelcontextprotocol/core-internal': 'node_modules/@modelcontextprotocol/server',
    'node_modules/@dagrejs/dagre/node_modules/@dagrejs/graphlib': 'node_modules/@dagrejs/graphlib',
  };
  const contained = inDist('**/*.map').flatMap((map) =>
    (JSON.parse(text(dist, map)).sources as string[]).flatMap((source) => {
      const [key] = /node_modules\/(?:.*node_modules\/)?(?:@[^/]+\/)?[^/]+/.exec(source) ?? [];
      if (key === undefined) return [];
      const [, vendored] = /\/\.pnpm\/@?[^@]+@([^_/]+)/.exec(source) ?? [];
      const known = inlined[key] ?? key;
      return `${known.split('node_modules/').at(-1)} ${vendored ?? lock[known]?.version} ${join('dist', map, '..')}`;
    }),
  );
  expect(contained).toContain(`preact ${manifest.devDependencies.preact} dist/cli/ui`);
  expect(sorted(contained).filter((entry) => !listed.has(entry))).toEqual([]);
});

test('the SBOM names the host and the version of a vendored package', () => {
  const hostsOf = (purl: string) =>
    components.find((found) => found.purl === purl)?.properties.map(({ value }) => value);
  const jsonpath = text(root, 'node_modules/jsonpath-plus/dist/index-node-esm.js');
  const [, jsep] = /static get version\(\)[^']*'([\d.]+)'/.exec(jsonpath) ?? [];
  expect(hostsOf(`pkg:npm/jsep@${jsep}`)).toEqual(['jsonpath-plus']);
  expect(hostsOf('pkg:npm/content-type@1.0.5')).toEqual(['@modelcontextprotocol/server']);
  expect(hostsOf(`pkg:npm/yaml@${manifest.devDependencies.yaml}`)).toEqual([]);
});

test('a dependency of a bundled package is in the SBOM, or is known to leave no code in a bundle', () => {
  const names = new Set(components.map(({ name }) => name));
  const declared = Object.entries(lock)
    .filter(([key, { version }]) => components.some((c) => key.endsWith(`/${c.name}`) && c.version === version))
    .flatMap(([, { dependencies = {} }]) => Object.keys(dependencies));
  // If its dependent has compiled a new one in, add it to `inlinedDependencies` in bundled-packages.ts.
  expect(sorted(declared).filter((name) => !names.has(name))).toEqual([
    '@aws-sdk/types',
    '@middy/util',
    '@octokit/oauth-authorization-url',
    '@octokit/types',
    '@smithy/fetch-http-handler',
    '@standard-schema/spec',
    '@types/node',
    'require-from-string',
    'tslib',
  ]);
});

test('every bundled package has a license notice', () => {
  const notices = text(dist, 'THIRD-PARTY-NOTICES.txt');
  expect(components.filter(({ name, version }) => !notices.includes(`\n${name} ${version} (`))).toEqual([]);
  for (const name of ['preact', '@dagrejs/graphlib', 'jsep'])
    expect(notices).toContain(text(root, 'node_modules', name, 'LICENSE').trim());
});

test('the package depends on what its bundles import, and on nothing else', async () => {
  const scripts = inDist('**/*.{mjs,js}');
  const resolved = scripts.flatMap((file) =>
    [...text(dist, file).matchAll(/import\.meta\.resolve\("([\w@][^"]*)"\)/g)].map(([, path = '']) => packageOf(path)),
  );
  const imported = await importedPackages({ absWorkingDir: dist, entryPoints: scripts });
  const provided = [...Object.keys(manifest.peerDependencies), 'lockkeeper-custom-adapters'];
  expect(sorted([...imported, ...resolved]).filter((name) => !provided.includes(name))).toEqual(
    Object.keys(manifest.dependencies),
  );
});

test('the Action installs the packages that its sources import, and no others', async () => {
  const imported = await importedPackages({
    absWorkingDir: root,
    entryPoints: ['functions/cli/action/start.ts'],
    bundle: true,
    packages: 'external',
  });
  const added = Object.keys(manifest.devDependencies).filter((name) => runtimePackages.some((kept) => kept.test(name)));
  expect(sorted([...added, ...Object.keys(manifest.dependencies)])).toEqual(imported);
});

test('the archive in the package has every file of the functions, byte for byte', () => {
  const archived = Object.entries(readFunctionArchive(dist)).flatMap(([entry, files]) =>
    Object.entries(files).map(([name, content]) => ({ path: join('functions', entry, name), content })),
  );
  expect(sorted(archived.map(({ path }) => path))).toEqual(sorted(inDist('functions/*/*')));
  const changed = archived.filter(({ path, content }) => !readFileSync(join(dist, path)).equals(Buffer.from(content)));
  expect(changed.map(({ path }) => path)).toEqual([]);
});
