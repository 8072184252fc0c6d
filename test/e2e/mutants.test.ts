import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type BuildContext, context, type Plugin } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bundleFunctions, options } from '../../infra/bundle.ts';
import { demoMutants } from '../mutation/demo-mutants.ts';
import { mutate } from '../mutation/mutate.ts';
import { packedBuild } from '../support/package.ts';

const root = join(import.meta.dirname, '..', '..');

/** The mutants are in the code that runs plans, so only these functions are bundled again. */
const mutated = ['run-controller', 'line-worker'];

let folder: string;
/** An incremental esbuild build, so that only a mutant's own files are parsed again. */
let bundler: BuildContext;
let sources: ReadonlyMap<string, string>;

const replaceSources: Plugin = {
  name: 'mutant',
  setup: (build) =>
    build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const contents = sources.get(path);
      return contents === undefined ? undefined : { contents, loader: 'ts' };
    }),
};

/** Each bundle runs once, so it is not worth minifying or mapping. */
const unpolished = { sourcemap: false, minifySyntax: false, minifyWhitespace: false, metafile: false } as const;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-mutant-'));
  if (packedBuild) cpSync(join(packedBuild, 'functions'), join(folder, 'functions'), { recursive: true });
  else await bundleFunctions(root, folder, 'error');
  bundler = await context({
    ...options(root, folder, 'error'),
    ...unpolished,
    plugins: [replaceSources],
    entryPoints: mutated.map((entry) => ({ in: `functions/${entry}/handler.ts`, out: `functions/${entry}/index` })),
  });
});
afterAll(async () => {
  await bundler?.dispose();
  rmSync(folder, { recursive: true, force: true });
});

describe('mutants', () => {
  it.each(demoMutants)('$name: fails the demo in chapter $chapter', async ({ edits, chapter, code }) => {
    sources = mutate(edits);
    await bundler.rebuild();

    const args = [join(root, 'functions/demo/start.ts'), '--json', '--chapter', chapter, '--bundles', folder];
    const demo = promisify(execFile)(process.execPath, args, { env: { ...process.env, TMPDIR: folder } });

    await expect(demo).rejects.toMatchObject({ code: 1, stderr: expect.stringContaining(code) });
  });
});
