import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build, type LogLevel, type Metafile, type Plugin } from 'esbuild';
import { bundleOptions } from './bundle-options.ts';
import { bundleUi, inlineUi } from './bundle-ui.ts';
import { type BundledFile, bundledFiles } from './bundled-packages.ts';

/** Folders under `functions/` that every installation deploys as Lambda functions. */
export const entries = [
  'github-webhook',
  'slack-interaction',
  'cli-api',
  'schedule',
  'run-controller',
  'line-worker',
  'dead-letter',
] as const;

/** With the function that an installation may opt into. */
export const allEntries = [...entries, 'console'] as const;

export interface Bundle {
  /** `functions/<entry>` or `cli`. */
  readonly name: string;
  readonly bytes: number;
  readonly files: readonly BundledFile[];
}

export interface BundleResult {
  readonly bundles: readonly Bundle[];
  /** Source files of entries that do not exist, relative to the root. */
  readonly missing: readonly string[];
}

/** Packages left out of the bundle: native code, emulators and build tools. */
const externalPackages = [
  'dynalite',
  'fauxqs',
  'classic-level',
  'aws-cdk-lib',
  'aws-cdk-lib/*',
  'constructs',
  'cdk-nag',
  'esbuild',
];

/** The esbuild options for bundling the sources in `root`. */
export const options = (root: string, outdir: string, logLevel: LogLevel) => ({
  ...bundleOptions,
  // Resolves to the sources, so that custom adapters share our LockkeeperError class.
  alias: { 'lockkeeper/adapter': join(root, 'shared/adapters/kit.ts') },
  absWorkingDir: root,
  outdir,
  logLevel,
});

/** A stack tool's description imports its `cli` folder lazily. Without chunks, esbuild would inline that into each function. */
export const withoutCliParts: Plugin = {
  name: 'without-cli-parts',
  setup({ onLoad }) {
    onLoad({ filter: /shared.iac.+[\\/]cli[\\/]/ }, () => ({
      contents: 'throw new Error("Only the CLI has this module.");',
    }));
  },
};

/** Bundles each function into `outdir`/functions/<entry>/index.mjs and the CLI into `outdir`/cli, replacing earlier output. @throws if esbuild fails. */
export async function bundle(root: string, outdir: string, logLevel: LogLevel = 'warning'): Promise<BundleResult> {
  const { bundles, missing } = await bundleFunctions(root, outdir, logLevel);
  return { bundles: [...bundles, ...(await bundleCli(root, outdir, logLevel))], missing };
}

/** Bundles the deployed code into `outdir`/functions. */
export async function bundleFunctions(
  root: string,
  outdir: string,
  logLevel: LogLevel = 'warning',
): Promise<BundleResult> {
  const sources = allEntries.map((entry) => ({ entry, file: `functions/${entry}/handler.ts` }));
  const existing = sources.filter(({ file }) => existsSync(join(root, file)));
  rmSync(join(outdir, 'functions'), { recursive: true, force: true });
  const functions = await build({
    ...options(root, outdir, logLevel),
    plugins: [inlineUi, withoutCliParts],
    entryPoints: existing.map(({ entry, file }) => ({ in: file, out: `functions/${entry}/index` })),
  });
  const bundles = [...describe(root, functions.metafile), ...(await bundleToolJob(root, outdir, logLevel))];
  return { bundles, missing: sources.filter((source) => !existing.includes(source)).map(({ file }) => file) };
}

/** Tool job entry point. It targets the CodeBuild image's Node.js, which is older than the Lambda runtime. */
const toolJob = 'functions/tool-job/main.ts';

async function bundleToolJob(root: string, outdir: string, logLevel: LogLevel): Promise<Bundle[]> {
  if (!existsSync(join(root, toolJob))) return [];
  const entryPoints = [{ in: toolJob, out: 'functions/tool-job/index' }];
  const plugins = [withoutCliParts];
  const { metafile } = await build({ ...options(root, outdir, logLevel), target: 'node22', plugins, entryPoints });
  return describe(root, metafile);
}

/** The CLI and the Action, plus the tool job that they start and the kit that their plugins import, in the same directory. */
const cliSources = [
  { in: 'functions/cli/start.ts', out: 'cli/main' },
  { in: 'functions/cli/action/prebuilt.ts', out: 'cli/action' },
  { in: 'functions/cli/backends/local/workers/tool-job.ts', out: 'cli/tool-job' },
  { in: 'functions/cli/plugins/kit.ts', out: 'cli/kit' },
];

/** Importing a built-in module as ESM evaluates all its lazy exports. For `node:http` that loads the whole of undici. */
const lazyBuiltins: Plugin = {
  name: 'lazy-builtins',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^node:(https?|fs|util)$/ }, ({ path }) => ({ path, namespace: 'builtin' }));
    onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = process.getBuiltinModule('${path}');`,
    }));
  },
};

/** Bundles the CLI into `outdir`/cli for the oldest supported Node.js. Each dynamic import becomes a chunk, so a command loads only its own code. */
export async function bundleCli(
  root: string,
  outdir: string,
  logLevel: LogLevel = 'warning',
  plugins: Plugin[] = [],
): Promise<Bundle[]> {
  rmSync(join(outdir, 'cli'), { recursive: true, force: true });
  const entryPoints = cliSources.filter((source) => existsSync(join(root, source.in)));
  if (entryPoints.length === 0) return [];
  const result = await build({
    ...options(root, outdir, logLevel),
    target: 'node22',
    external: externalPackages,
    plugins: [lazyBuiltins, ...plugins],
    splitting: true,
    // Beside main.mjs, because modules find files relative to `import.meta.url`.
    chunkNames: 'cli/[name]-[hash]',
    entryPoints,
  });
  const files = [...bundledFiles(root, result.metafile.outputs), ...(await bundleUi(join(outdir, 'cli', 'ui')))];
  const scripts = Object.entries(result.metafile.outputs).filter(([path]) => path.endsWith('.mjs'));
  return [{ name: 'functions/cli', bytes: scripts.reduce((sum, [, { bytes }]) => sum + bytes, 0), files }];
}

/** One bundle for each entry point. */
const describe = (root: string, { outputs }: Metafile): Bundle[] =>
  Object.entries(outputs).flatMap(([path, output]) => {
    const name = output.entryPoint?.replace(/\/(handler|main)\.ts$/, '');
    return name === undefined ? [] : [{ name, bytes: output.bytes, files: bundledFiles(root, { [path]: output }) }];
  });
