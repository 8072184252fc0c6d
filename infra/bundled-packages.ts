/** Finds the packages inside the bundles, including those that a library has compiled into its own files. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Metafile } from 'esbuild';

/** A source file that left code in a bundle. Both paths are absolute. */
export interface BundledFile {
  readonly source: string;
  readonly bundle: string;
}

export interface BundledPackage {
  readonly name: string;
  /** Unknown for a vendored package whose host does not name it. */
  readonly version: string | undefined;
  readonly license: string | undefined;
  /** The installed copy. That of a vendored package may have another version. */
  readonly folder: string | undefined;
  /** The names of the packages that vendor it. */
  readonly vendoredIn: Set<string>;
  /** The folders of the bundles that contain it. */
  readonly locations: Set<string>;
}

/** Packages that compile their dependencies in and publish no source map to show it. */
const inlinedDependencies: Readonly<Record<string, readonly string[]>> = {
  'jsonpath-plus': ['jsep', '@jsep-plugin/assignment', '@jsep-plugin/regex'],
};

/** Matches a path up to the folder of its package, and captures the package's name. */
const packageFolder = /^.*node_modules\/((?:@[^/]+\/)?[^/]+)/;

/** `workingDirectory` is the one that esbuild ran in. */
export const bundledFiles = (workingDirectory: string, outputs: Metafile['outputs']): BundledFile[] =>
  Object.entries(outputs).flatMap(([output, { inputs }]) =>
    Object.entries(inputs)
      .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
      .map(([input]) => ({ source: resolve(workingDirectory, input), bundle: resolve(workingDirectory, output) })),
  );

/** Lists each version of each package once, sorted by name. */
export function bundledPackages(root: string, files: readonly BundledFile[]): BundledPackage[] {
  const found = new Map<string, BundledPackage>();
  for (const [source, uses] of Map.groupBy(files, (file) => file.source)) {
    const [folder, host] = packageFolder.exec(source.replaceAll('\\', '/')) ?? [];
    if (folder === undefined || host === undefined) continue;
    const { version, dependencies, devDependencies } = readManifest(folder);
    const ranges = { ...devDependencies, ...dependencies };
    // Without an exact version, the lowest that the host accepts lets an audit miss no advisory.
    const vendored = [...vendoredPackages(host, source)].map(([name, exact]) => {
      const installed = [folder, root].map((parent) => join(parent, 'node_modules', name)).find(existsSync);
      return describe(name, exact ?? /\d+\.\d+\.\d+/.exec(ranges[name] ?? '')?.[0], installed);
    });
    for (const described of [describe(host, version, folder), ...vendored]) {
      const key = `${described.name} ${described.version}`;
      const known = found.get(key) ?? described;
      found.set(key, known);
      if (known.name !== host) known.vendoredIn.add(host);
      for (const { bundle } of uses) known.locations.add(dirname(bundle));
    }
  }
  return [...found].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, known]) => known);
}

interface Manifest {
  readonly version?: string;
  readonly license?: unknown;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

const readManifest = (folder: string): Manifest => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

function describe(name: string, version: string | undefined, folder: string | undefined): BundledPackage {
  const declared = folder && readManifest(folder).license;
  const license = typeof declared === 'string' ? declared : undefined;
  return { name, version, license, folder, vendoredIn: new Set(), locations: new Set() };
}

/** The packages inside one file of `host`, by name. A source map has their versions only if pnpm installed them. */
function vendoredPackages(host: string, file: string): Map<string, string | undefined> {
  const map = existsSync(`${file}.map`) ? readFileSync(`${file}.map`, 'utf8') : '';
  const sources = /"sources":\s*\[([^\]]*)/.exec(map)?.[1]?.split('"') ?? [];
  const versions = new Map<string, string | undefined>(inlinedDependencies[host]?.map((name) => [name, undefined]));
  for (const source of sources) {
    const [, name = host] = packageFolder.exec(source) ?? [];
    if (name !== host) versions.set(name, /\.pnpm\/@?[^@]+@([^_/]+)/.exec(source)?.[1]);
  }
  return versions;
}
