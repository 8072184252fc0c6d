/** Builds a third-party adapter against the package. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildAdapterKit } from '../../infra/adapter-kit.ts';
import { bundleCli } from '../../infra/bundle.ts';
import { packedBuild } from '../support/package.ts';

const root = join(import.meta.dirname, '..', '..');
const page = readFileSync(join(root, 'docs/guides/adapters.md'), 'utf8');
const [adapter = '', suite = ''] = [...page.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(([, text = '']) => text);
const [, list = ''] = /^ {3}```ts\n([\s\S]*?)^ {3}```$/m.exec(page) ?? [];
const [, plan = ''] = /^```yml\n([\s\S]*?)^```$/m.exec(page) ?? [];

let place = '';
beforeAll(async () => {
  place = mkdtempSync(join(tmpdir(), 'lockkeeper-adapter-'));
  const modules = join(place, 'author', 'node_modules');
  mkdirSync(join(modules, 'lockkeeper'), { recursive: true });
  cpSync(join(root, 'package.json'), join(modules, 'lockkeeper', 'package.json'));
  const kit = join(modules, 'lockkeeper', 'dist', 'adapter');
  if (packedBuild) cpSync(join(packedBuild, 'adapter'), kit, { recursive: true });
  else await buildAdapterKit(root, kit);
  for (const name of ['zod', 'vitest', 'typescript', '@types'])
    symlinkSync(join(root, 'node_modules', name), join(modules, name));
  writeFileSync(
    join(place, 'author', 'package.json'),
    '{"name":"lockkeeper-notes","type":"module","exports":"./note.js"}',
  );
  writeFileSync(join(place, 'author', 'note.ts'), adapter);
  writeFileSync(join(place, 'author', 'note.test.ts'), suite);
});
afterAll(() => rmSync(place, { recursive: true, force: true }));

const run = (file: string, ...args: string[]): string =>
  execFileSync(process.execPath, [join(root, 'node_modules', file), ...args], {
    cwd: join(place, 'author'),
    encoding: 'utf8',
    env: { ...process.env, NO_COLOR: '1' },
  });

describe('the adapter package', () => {
  it('type-checks the documented example', () => {
    const options = {
      strict: true,
      noEmit: true,
      module: 'nodenext',
      target: 'es2024',
      types: ['node'],
      allowImportingTsExtensions: true,
      skipLibCheck: true,
    };
    writeFileSync(
      join(place, 'author', 'tsconfig.json'),
      JSON.stringify({ compilerOptions: options, files: ['note.ts', 'note.test.ts'] }),
    );
    expect(run('typescript/bin/tsc', '-p', '.')).toBe('');
    // The adapter itself needs no Node.js types, even if the package's declarations are checked.
    const withoutNode = { ...options, types: [], skipLibCheck: false };
    writeFileSync(
      join(place, 'author', 'tsconfig.json'),
      JSON.stringify({ compilerOptions: withoutNode, files: ['note.ts'] }),
    );
    expect(run('typescript/bin/tsc', '-p', '.')).toBe('');
    writeFileSync(
      join(place, 'author', 'wrong.ts'),
      "import type { Op } from 'lockkeeper/adapter';\nexport const wrong: Op = { adapter: 1 };\n",
    );
    writeFileSync(
      join(place, 'author', 'tsconfig.json'),
      JSON.stringify({ compilerOptions: options, files: ['wrong.ts'] }),
    );
    expect(() => run('typescript/bin/tsc', '-p', '.')).toThrow(/Command failed/);
  });

  it('compiles code for 0.3.0 that narrows a PlanValue and uses null as one', () => {
    const code = `
      import type { Op, Params, PlanValue } from 'lockkeeper/adapter';
      function describe(value: PlanValue): string {
        if (typeof value !== 'object' || value === null) return String(value);
        return 'from' in value ? String(value.from) : Object.keys(value).join();
      }
      export const describeAll = (params: Params): string[] => Object.values(params).map(describe);
      export const title = (params: Params): string => describe(params['title'] ?? null);
      export const op: Pick<Op, 'defaults' | 'writesEnvironment'> = {
        defaults: (params) => ({ ...params, title: params['title'] ?? describeAll(params).join() }),
        writesEnvironment: ({ target }) => (typeof target === 'object' ? describe(target) : target?.toString()),
      };
    `;
    const compilerOptions = { strict: true, noEmit: true, module: 'nodenext', target: 'es2024', types: [] };
    writeFileSync(join(place, 'author', 'narrow.ts'), code);
    writeFileSync(join(place, 'author', 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['narrow.ts'] }));
    expect(run('typescript/bin/tsc', '-p', '.')).toBe('');
  });

  it('provides the contract suite and an in-memory provider', () => {
    expect(run('vitest/vitest.mjs', 'run', '--root', '.')).toMatch(/Tests\s+\d{2} passed/);
  });
});

describe('a checkout that lists the adapter in adapters.ts', () => {
  it('builds a CLI with the new op and a single error class', async () => {
    const checkout = join(place, 'checkout');
    for (const folder of ['functions', 'shared', 'events', 'infra', 'infra/simulator']) {
      cpSync(join(root, folder), join(checkout, folder), {
        recursive: true,
        filter: (source) => !source.endsWith('.test.ts'),
      });
    }
    cpSync(join(root, 'package.json'), join(checkout, 'package.json'));
    symlinkSync(join(root, 'node_modules'), join(checkout, 'node_modules'));
    // As the author publishes it: JavaScript, which imports the package.
    const published = join(checkout, 'notes');
    await build({
      entryPoints: [join(place, 'author', 'note.ts')],
      outfile: join(published, 'note.js'),
      format: 'esm',
      logLevel: 'silent',
    });
    cpSync(join(place, 'author', 'package.json'), join(published, 'package.json'));
    writeFileSync(
      join(checkout, 'adapters.ts'),
      list.replaceAll(/^ {3}/gm, '').replace('lockkeeper-notes', './notes/note.js'),
    );
    writeFileSync(join(checkout, 'release.plan.yaml'), plan);

    appendFileSync(
      join(published, 'note.js'),
      'for (const level of ["log", "error"]) console[level](level, process.env.NOTES_TOKEN);',
    );
    await bundleCli(checkout, join(checkout, 'dist'), 'silent');
    const main = join(checkout, 'dist', 'cli', 'main.mjs');
    const said = execFileSync(process.execPath, [main, 'validate'], { cwd: checkout, encoding: 'utf8' });
    expect(said).toContain('release.plan.yaml is valid: preview (1 line), production (1 line).');
    const env = { ...process.env, LOCKKEEPER_DEBUG: '1', NOTES_TOKEN: 'canary-notes-token' };
    const { stdout, stderr } = spawnSync(process.execPath, [main, 'validate', '--json'], {
      cwd: checkout,
      encoding: 'utf8',
      env,
    });
    expect(JSON.parse(stdout)).toMatchObject({ command: 'validate' });
    expect(stderr).toContain('log [REDACTED]\nerror [REDACTED]');
    const chunks = globSync(join(checkout, 'dist', 'cli', '*.mjs')).map((file) => readFileSync(file, 'utf8'));
    expect(chunks.join('').match(/name\s*=\s*"LockkeeperError"/g)).toHaveLength(1);
  });
});
