import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { emitDeclarations } from './adapter-kit.ts';
import { allEntries, withoutCliParts } from './bundle.ts';
import { adaptersImport, bundleOptions } from './bundle-options.ts';
import { inlineUi } from './bundle-ui.ts';
import { type BundledFile, bundledFiles } from './bundled-packages.ts';

/** The webhook functions load no adapters. */
const withAdapters = allEntries.filter((entry) => entry !== 'github-webhook' && entry !== 'slack-interaction');

const leaveAdaptersOut = (root: string): Plugin => ({
  name: 'leave-adapters-out',
  setup: (bundler) =>
    bundler.onResolve({ filter: /\/adapters\.ts$/ }, ({ path, resolveDir }) =>
      join(resolveDir, path) === join(root, 'adapters.ts') ? { path: adaptersImport, external: true } : undefined,
    ),
});

/** Builds `lockkeeper/cdk` into `outdir`, with its types and the functions that it links with the user's adapters. */
export async function bundleCdk(root: string, outdir: string): Promise<BundledFile[]> {
  const options = { ...bundleOptions, absWorkingDir: root, banner: {}, sourcemap: false };
  const construct = await build({
    ...options,
    target: 'node20',
    minifyWhitespace: false,
    packages: 'external',
    entryPoints: ['infra/cdk/index.ts'],
    outdir,
  });
  const unlinked = await build({
    ...options,
    splitting: true,
    external: ['zod'],
    plugins: [leaveAdaptersOut(root), inlineUi, withoutCliParts],
    entryPoints: [
      ...withAdapters.map((entry) => ({ in: `functions/${entry}/handler.ts`, out: `functions/${entry}/index` })),
      { in: 'shared/adapters/kit.ts', out: 'kit' },
      { in: 'infra/cdk/check-adapters.ts', out: 'check' },
    ],
    outdir: join(outdir, 'unlinked'),
  });
  emitDeclarations(join(root, 'infra/cdk/tsconfig.types.json'), join(outdir, 'types'));
  return bundledFiles(root, { ...construct.metafile.outputs, ...unlinked.metafile.outputs });
}
