import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { writeFunctionArchive } from '../shared/platform/aws/function-archive.ts';
import { buildAdapterKit } from './adapter-kit.ts';
import { copyBuild, removeUnusedCopies } from './build-copies.ts';
import { type BundleResult, bundle } from './bundle.ts';
import { bundleCdk } from './bundle-cdk.ts';
import { bundledPackages } from './bundled-packages.ts';
import { writeNotices } from './notices.ts';
import { synthesizeSetupPackage } from './setup-package.ts';

const root = join(import.meta.dirname, '..');

interface BuildOptions {
  /** Fails if an entry point has no handler. */
  readonly strict: boolean;
  /** Also builds `lockkeeper/adapter` and `lockkeeper/cdk`, which only the package needs. */
  readonly exports?: boolean;
}

/** Builds the function bundles, the CLI, the template for `setup`, the license notices and the SBOM into `dist`. */
export async function buildInto(dist: string, { strict, exports }: BuildOptions): Promise<BundleResult> {
  const bundled = await bundle(root, dist);
  if (bundled.missing.length === 0) {
    writeFileSync(join(dist, 'setup.json'), JSON.stringify(synthesizeSetupPackage(join(dist, 'functions'))));
    writeFunctionArchive(dist);
  } else if (strict) throw new Error(`These entry points have no handler: ${bundled.missing.join(', ')}`);
  const files = bundled.bundles.flatMap(({ files }) => files);
  if (exports)
    files.push(...(await buildAdapterKit(root, join(dist, 'adapter'))), ...(await bundleCdk(root, join(dist, 'cdk'))));
  writeNotices(dist, bundledPackages(root, files));
  return bundled;
}

/** Builds `dist/` in a temporary directory and renames it, so a concurrent command never sees a partial build. */
export async function buildAll(options: BuildOptions): Promise<BundleResult> {
  const staging = join(root, `dist.${process.pid}`);
  try {
    const bundled = await buildInto(staging, options);
    copyBuild(root, staging);
    replaceDirectory(staging, join(root, 'dist'));
    removeUnusedCopies(root);
    return bundled;
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

/** Retries if a concurrent build creates `dist` between the two renames. */
function replaceDirectory(staging: string, dist: string): void {
  const old = `${staging}.old`;
  for (;;) {
    try {
      renameSync(dist, old);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
    try {
      renameSync(staging, dist);
      return;
    } catch (error) {
      if (!['ENOTEMPTY', 'EEXIST'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
    } finally {
      // Last, because no command can start while `dist` is missing.
      rmSync(old, { recursive: true, force: true });
    }
  }
}

export function sizeTable({ bundles, missing }: BundleResult): string {
  const width = Math.max(0, ...bundles.map(({ name }) => name.length));
  const lines = bundles.map(({ name, bytes }) => `${name.padEnd(width)}  ${(bytes / 1024).toFixed(0).padStart(6)} KiB`);
  return [...lines, ...missing.map((file) => `Skipped ${file}: file not found`)].join('\n');
}

/** Prints the error without a stack trace and sets exit code 1. */
export function fail(error: unknown): void {
  console.error(error instanceof Error ? error.message : String(error));
  process.exitCode = 1;
}

if (import.meta.main) {
  const flag = { type: 'boolean', default: false } as const;
  const { values } = parseArgs({ options: { strict: flag, exports: flag } });
  await buildAll(values).then((bundled) => console.log(sizeTable(bundled)), fail);
}
