import { basename, join } from 'node:path';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { type BundledFile, bundledFiles } from './bundled-packages.ts';

const options = {
  absWorkingDir: join(import.meta.dirname, '../functions/web-app/browser'),
  entryPoints: ['index.html', 'icon.svg', 'app.tsx', 'app.css'],
  loader: { '.html': 'copy', '.svg': 'copy' },
  bundle: true,
  minify: true,
  format: 'esm',
} satisfies BuildOptions;

/** Bundles the web console, with its libraries, into `outdir`. */
export async function bundleUi(outdir: string): Promise<BundledFile[]> {
  const { metafile } = await build({
    ...options,
    metafile: true,
    sourcemap: 'external',
    sourcesContent: false,
    outdir,
  });
  return bundledFiles(options.absWorkingDir, metafile.outputs);
}

/** Bundles the web console in memory, and returns the text of each file by name. */
export async function uiFiles(): Promise<Readonly<Record<string, string>>> {
  const { outputFiles } = await build({ ...options, write: false, outdir: 'ui' });
  return Object.fromEntries(outputFiles.map(({ path, text }) => [basename(path), text]));
}

/**
 * Replaces `infra/bundle-ui.ts`, which `functions/console/assets.ts` imports, with a module whose `uiFiles` returns the
 * built files. The console function is then one file and needs no esbuild.
 */
export const inlineUi: Plugin = {
  name: 'inline-ui',
  setup: (bundler) =>
    bundler.onLoad({ filter: /[\\/]infra[\\/]bundle-ui\.ts$/ }, async () => ({
      contents: `export const uiFiles = async () => (${JSON.stringify(await uiFiles())});`,
    })),
};
