import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Plugin } from 'esbuild';
import { describe, expect, it, onTestFinished } from 'vitest';
import { bundleFunctions } from '../../infra/bundle.ts';
import { demoMutants } from '../mutation/demo-mutants.ts';
import { mutate } from '../mutation/mutate.ts';

const root = join(import.meta.dirname, '..', '..');

describe('mutants', () => {
  it.each(demoMutants)('$name: fails the demo in chapter $chapter', async ({ edits, chapter, code }) => {
    const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-mutant-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    await bundleFunctions(root, folder, 'error', [replaceSources(mutate(edits)), unpolished]);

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

/** Each bundle runs once, so minifying and mapping it would only double the time to build. */
const unpolished: Plugin = {
  name: 'unpolished',
  setup: ({ initialOptions }) =>
    void Object.assign(initialOptions, { sourcemap: false, minifySyntax: false, minifyWhitespace: false }),
};
