import { join } from 'node:path';
import { build } from 'esbuild';
import { type BundledFile, bundledFiles } from './bundled-packages.ts';

/** Bundles the web console, with its libraries, into `outdir`. */
export async function bundleUi(outdir: string): Promise<BundledFile[]> {
  const absWorkingDir = join(import.meta.dirname, '../functions/cli/ui/web');
  const { metafile } = await build({
    absWorkingDir,
    metafile: true,
    entryPoints: ['index.html', 'icon.svg', 'app.tsx', 'app.css'],
    loader: { '.html': 'copy', '.svg': 'copy' },
    bundle: true,
    minify: true,
    format: 'esm',
    sourcemap: 'external',
    sourcesContent: false,
    outdir,
  });
  return bundledFiles(absWorkingDir, metafile.outputs);
}
