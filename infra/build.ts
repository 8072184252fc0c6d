import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { copyBuild, removeUnusedCopies } from './build-copies.ts';
import { type BundleResult, bundle } from './bundle.ts';
import { thirdPartyNotices } from './notices.ts';
import { synthesizeSetupPackage } from './setup-package.ts';

const root = join(import.meta.dirname, '..');

/**
 * Builds `dist/`: the function bundles, the CLI, license notices and the template for `setup`. Builds in a temporary directory and renames it,
 * so a concurrent command never sees a partial build.
 * @throws Error if `strict` is set and an entry point has no handler.
 */
export async function buildAll({ strict }: { readonly strict: boolean }): Promise<BundleResult> {
  const staging = join(root, `dist.${process.pid}`);
  try {
    const bundled = await bundle(root, staging);
    if (strict && bundled.missing.length > 0)
      throw new Error(`These entry points have no handler: ${bundled.missing.join(', ')}`);
    mkdirSync(staging, { recursive: true });
    if (bundled.missing.length === 0)
      writeFileSync(join(staging, 'setup.json'), JSON.stringify(synthesizeSetupPackage(join(staging, 'functions'))));
    writeFileSync(join(staging, 'THIRD-PARTY-NOTICES.txt'), thirdPartyNotices(root));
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
  const { values } = parseArgs({ options: { strict: { type: 'boolean', default: false } } });
  await buildAll(values).then((bundled) => console.log(sizeTable(bundled)), fail);
}
