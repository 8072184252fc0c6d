import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Plugin } from 'esbuild';
import { describe, expect, it, onTestFinished } from 'vitest';
import { bundleFunctions, entries } from '../../infra/bundle.ts';
import { demoMutants } from '../mutation/demo-mutants.ts';
import { mutate } from '../mutation/mutate.ts';
import { packedBuild } from '../support/package.ts';

const root = join(import.meta.dirname, '..', '..');

/** The mutants are in the code that runs plans. The other functions come from the package, if there is one. */
const reused = packedBuild ? entries.filter((entry) => entry !== 'run-controller' && entry !== 'line-worker') : [];

describe('mutants', () => {
  it.each(demoMutants)('$name: fails the demo in chapter $chapter', async ({ edits, chapter, code }) => {
    const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-mutant-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    await bundleFunctions(root, folder, 'error', [replaceSources(mutate(edits)), unpolished, withoutReused]);
    for (const entry of reused)
      symlinkSync(join(packedBuild ?? '', 'functions', entry), join(folder, 'functions', entry));

    const args = [join(root, 'functions/demo/start.ts'), '--json', '--chapter', chapter, '--bundles', folder];
    const demo = promisify(execFile)(process.execPath, args, { env: { ...process.env, TMPDIR: folder } });

    await expect(demo).rejects.toMatchObject({ code: 1, stderr: expect.stringContaining(code) });
  });
});

const replaceSources = (sources: ReadonlyMap<string, string>): Plugin => ({
  name: 'mutant',
  setup: (build) =>
    build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const contents = sources.get(path);
      return contents === undefined ? undefined : { contents, loader: 'ts' };
    }),
});

/** Each bundle runs once, so it is not worth minifying or mapping. */
const unpolished: Plugin = {
  name: 'unpolished',
  setup: ({ initialOptions }) =>
    void Object.assign(initialOptions, { sourcemap: false, minifySyntax: false, minifyWhitespace: false }),
};

const withoutReused: Plugin = {
  name: 'without-reused',
  setup({ initialOptions }) {
    const all = initialOptions.entryPoints as { in: string; out: string }[];
    initialOptions.entryPoints = all.filter(({ out }) => !reused.some((entry) => out.includes(entry)));
  },
};
