import type { BuildOptions } from 'esbuild';

/** The import that stands for the user's adapters in the functions that `lockkeeper/cdk` links. */
export const adaptersImport = 'lockkeeper-custom-adapters';

/**
 * Each function is one file that includes the AWS SDK, which speeds up cold starts and pins versions. Identifiers are not minified, so stack
 * traces are readable without source maps. The banner defines `require` for CommonJS dependencies.
 */
export const bundleOptions = {
  bundle: true,
  platform: 'node',
  target: 'node26',
  format: 'esm',
  mainFields: ['module', 'main'],
  banner: {
    js: "import { createRequire as lockkeeperRequire } from 'node:module'; const require = lockkeeperRequire(import.meta.url);",
  },
  outExtension: { '.js': '.mjs' },
  minifyWhitespace: true,
  minifySyntax: true,
  sourcemap: 'linked',
  sourcesContent: false,
  legalComments: 'none',
  metafile: true,
} as const satisfies BuildOptions;
