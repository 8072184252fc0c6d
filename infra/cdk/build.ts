/** Builds `lockkeeper/cdk` into `dist/cdk`. Runs during `npm pack`. */
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { emitDeclarations } from '../adapter-kit.ts';
import { entries } from '../bundle.ts';
import { bundleOptions } from '../bundle-options.ts';
import { adaptersImport } from './link-adapters.ts';

const root = join(import.meta.dirname, '../..');
const outdir = join(root, 'dist/cdk');

/** The webhook functions load no adapters. */
const withAdapters = entries.filter((entry) => entry !== 'github-webhook' && entry !== 'slack-interaction');

const leaveAdaptersOut: Plugin = {
  name: 'leave-adapters-out',
  setup: (bundler) =>
    bundler.onResolve({ filter: /\/adapters\.ts$/ }, ({ path, resolveDir }) =>
      join(resolveDir, path) === join(root, 'adapters.ts') ? { path: adaptersImport, external: true } : undefined,
    ),
};

const options = { ...bundleOptions, absWorkingDir: root, banner: {}, sourcemap: false };
await build({
  ...options,
  target: 'node20',
  minifyWhitespace: false,
  packages: 'external',
  entryPoints: ['infra/cdk/index.ts'],
  outdir,
});
await build({
  ...options,
  splitting: true,
  external: ['zod'],
  plugins: [leaveAdaptersOut],
  entryPoints: [
    ...withAdapters.map((entry) => ({ in: `functions/${entry}/handler.ts`, out: `functions/${entry}/index` })),
    { in: 'shared/adapters/kit.ts', out: 'kit' },
    { in: 'infra/cdk/check-adapters.ts', out: 'check' },
  ],
  outdir: join(outdir, 'unlinked'),
});
emitDeclarations(join(import.meta.dirname, 'tsconfig.types.json'), join(outdir, 'types'));
