import { join } from 'node:path';
import { build } from 'esbuild';
import { bundleOptions } from '../../../infra/bundle-options.ts';
import { builtOnce } from '../built-once.ts';

/** Returns the path of a tool job program with short polling intervals. It is a bundle, which starts faster than the sources. */
export async function hastyJob(): Promise<string> {
  const entryPoints = [{ in: join(import.meta.dirname, '../../contract/iam/hasty-job.fixture.ts'), out: 'index' }];
  const folder = await builtOnce('hasty-job', (outdir) =>
    build({ ...bundleOptions, sourcemap: false, entryPoints, outdir }),
  );
  return join(folder, 'index.mjs');
}
