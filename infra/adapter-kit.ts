/** Builds `lockkeeper/adapter`, the contract test suite and the example adapter, with type declarations. */
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { type BundledFile, bundledFiles } from './bundled-packages.ts';

const entryPoints = {
  kit: 'shared/adapters/kit.ts',
  contract: 'infra/adapter-testing/kit.ts',
  example: 'infra/adapter-testing/memory/note.ts',
};

/**
 * Writes `outdir`/*.js and `outdir`/types. The entry points share chunks so that `instanceof LockkeeperError` works across them. The adapter
 * author installs zod and vitest.
 * @throws if a source file does not compile.
 */
export async function buildAdapterKit(root: string, outdir: string): Promise<BundledFile[]> {
  const { metafile } = await build({
    metafile: true,
    bundle: true,
    splitting: true,
    platform: 'node',
    target: 'node22',
    format: 'esm',
    logLevel: 'warning',
    absWorkingDir: root,
    entryPoints,
    outdir,
    external: ['zod', 'vitest'],
    alias: { 'lockkeeper/adapter': join(root, 'shared/adapters/kit.ts') },
  });
  emitDeclarations(join(root, 'tsconfig.adapter.json'), join(outdir, 'types'));
  return bundledFiles(root, metafile.outputs);
}

/** Runs the TypeScript compiler. @throws if it fails. */
export function emitDeclarations(project: string, outdir: string): void {
  const compiler = join(dirname(createRequire(import.meta.url).resolve('typescript/package.json')), 'bin', 'tsc');
  execFileSync(process.execPath, [compiler, '-p', project, '--outDir', outdir], {
    stdio: ['ignore', 'inherit', 'inherit'],
  });
}
