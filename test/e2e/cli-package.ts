/** The command line as it is installed: launcher and bundle in a folder without the sources. */
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';
import { bundleCli } from '../../infra/bundle.ts';
import type { Timing } from '../../infra/constructs/timing.ts';
import { builtOnce } from './built-once.ts';

const root = join(import.meta.dirname, '..', '..');

export interface CliPackage {
  /** The `lockkeeper` executable. */
  readonly launcher: string;
  /** The bundled command line. */
  readonly main: string;
}

/** Packs the CLI with these timings. Built once per test run and shared, so tests must not modify it. */
export async function packCli(timing: Timing): Promise<CliPackage> {
  const name = createHash('sha256').update(JSON.stringify(timing)).digest('hex').slice(0, 12);
  const folder = await builtOnce(`cli-${name}`, async (made) => {
    mkdirSync(join(made, 'functions', 'cli'), { recursive: true });
    for (const file of ['package.json', 'functions/cli/lockkeeper.mjs', 'functions/cli/node-version.mjs'])
      cpSync(join(root, file), join(made, file));
    symlinkSync(join(root, 'node_modules'), join(made, 'node_modules'));
    const bundle = await builtOnce('cli', (dist) => bundleCli(root, dist, 'silent', [withTimingFromFile]));
    cpSync(bundle, join(made, 'dist'), { recursive: true });
    writeFileSync(join(made, 'dist', 'cli', 'timing.json'), JSON.stringify(timing));
  });
  return {
    launcher: join(folder, 'functions', 'cli', 'lockkeeper.mjs'),
    main: join(folder, 'dist', 'cli', 'main.mjs'),
  };
}

/** Reads the timings from a file beside the bundle, so that one build serves them all. */
const withTimingFromFile: Plugin = {
  name: 'local-timing',
  setup: (build) =>
    build.onLoad({ filter: /constructs.timing\.ts$/ }, ({ path }) => ({
      loader: 'ts',
      contents: `${readFileSync(path, 'utf8')}
        import { readFileSync } from 'node:fs';
        Object.assign(localTiming, JSON.parse(readFileSync(new URL('timing.json', import.meta.url), 'utf8')));`,
    })),
};
