import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { Stage } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import type { BuildFailure, BuildOptions } from 'esbuild';
import { bundleOptions } from '../bundle-options.ts';
import { bundles } from '../constructs/entry-function.ts';

/** The import that stands for the user's module in the unlinked functions. */
export const adaptersImport = 'lockkeeper-custom-adapters';

const unlinked = join(bundles, '../cdk/unlinked');

/**
 * Bundles the functions with the user's ops and returns a folder laid out like `dist/functions`.
 * @throws Error if the module is missing, does not compile or registers an invalid op.
 */
export function linkAdapters(scope: Construct, module: string): string {
  if (typeof module !== 'string' || !existsSync(module))
    throw new Error(`adapters must be the path of a module, and ${String(module)} does not exist.`);
  const outdir = resolve(Stage.of(scope)?.outdir ?? 'cdk.out', `lockkeeper-${scope.node.addr}`);
  const functions = readdirSync(join(unlinked, 'functions')).map((entry) => `functions/${entry}/index`);
  cpSync(bundles, join(outdir, 'functions'), { recursive: true });
  build(module, {
    ...bundleOptions,
    logLevel: 'silent',
    // The ops must share the functions' copy of the kit, or their errors would not be recognized.
    alias: { [adaptersImport]: resolve(module), 'lockkeeper/adapter': join(unlinked, 'kit.mjs') },
    entryPoints: [...functions, 'check'].map((out) => ({ in: join(unlinked, `${out}.mjs`), out })),
    outdir,
  });
  const { status, stderr } = spawnSync(process.execPath, [join(outdir, 'check.mjs')], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`The adapters in ${module} cannot be loaded: ${stderr.trim().slice(-500)}`);
  return join(outdir, 'functions');
}

/** esbuild reports a missing export once per function, and locates it in Lockkeeper's own files. */
function build(module: string, options: BuildOptions): void {
  try {
    loadEsbuild().buildSync(options);
  } catch (error) {
    const missingExport = (error as Partial<BuildFailure>).errors?.some(({ text }) =>
      /^No matching export .* for import "adapters"$/.test(text),
    );
    throw missingExport ? new Error(`${module} must export \`adapters\`, an array of ops.`) : error;
  }
}

function loadEsbuild(): typeof import('esbuild') {
  try {
    return createRequire(import.meta.url)('esbuild');
  } catch (cause) {
    throw new Error('The adapters prop needs esbuild. Run `npm install --save-dev esbuild`.', { cause });
  }
}
