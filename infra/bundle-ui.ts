import { join } from 'node:path';
import { build } from 'esbuild';

/** Bundles the web console, with its libraries, into `outdir`. */
export async function bundleUi(outdir: string): Promise<void> {
  await build({
    absWorkingDir: join(import.meta.dirname, '../functions/cli/ui/web'),
    entryPoints: ['index.html', 'icon.svg', 'app.tsx', 'app.css'],
    loader: { '.html': 'copy', '.svg': 'copy' },
    bundle: true,
    minify: true,
    format: 'esm',
    sourcemap: 'external',
    sourcesContent: false,
    outdir,
  });
}
