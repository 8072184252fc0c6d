import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { Stage } from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import type { BuildFailure, BuildOptions } from 'esbuild';
import { readFunctionArchive } from '../../shared/platform/aws/function-archive.ts';
import { adaptersImport, bundleOptions } from '../bundle-options.ts';

const dist = join(import.meta.dirname, '../../dist');
const unlinked = join(dist, 'cdk/unlinked');

/**
 * Unpacks the functions, adds the ops of the module `adapters`, and returns a folder laid out like `dist/functions`.
 * @throws Error if the module is missing, does not compile or registers an invalid op.
 */
export function prepareFunctions(scope: Construct, adapters: string | undefined): string {
  const outdir = resolve(Stage.of(scope)?.outdir ?? 'cdk.out', `lockkeeper-${scope.node.addr}`);
  for (const [entry, files] of Object.entries(readFunctionArchive(dist))) {
    const folder = join(outdir, 'functions', entry);
    mkdirSync(folder, { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  }
  if (adapters !== undefined) linkAdapters(adapters, outdir);
  return join(outdir, 'functions');
}

function linkAdapters(module: string, outdir: string): void {
  if (typeof module !== 'string' || !existsSync(module))
    throw new Error(`adapters must be the path of a module, and ${String(module)} does not exist.`);
  const functions = readdirSync(join(unlinked, 'functions')).map((entry) => `functions/${entry}/index`);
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
