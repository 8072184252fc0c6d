/** Imports a plugin, and reports each module that it brings in before that module runs. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createRequire, type ResolveHookSync, registerHooks } from 'node:module';
import { isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { siblingScript } from '../../../infra/local/process/program.ts';
import { hasCode, orUndefined } from '../../../shared/errors/error.ts';
import { foreignText } from '../../../shared/text/quoted.ts';
import { invalidPlugin } from './exports.ts';
// Makes this process recognize the errors of a kit that a plugin has bundled.
import './kit.ts';

/** A file that a plugin is about to load. */
export interface PluginFile {
  /** Without symbolic links. */
  readonly path: string;
  /** The path that the import named. For a package, the file that imports it. */
  readonly from: string;
  readonly isPackage: boolean;
}

/** Throws to keep a file from loading. */
export type FileCheck = (file: PluginFile) => void;

interface Import {
  readonly specifier: string;
  readonly parentURL: string;
  readonly check: FileCheck;
}

/** The entry points, by the placeholder under which they are imported. */
const entries = new Map<string, Import>();
/** The modules of plugins, by URL. A plugin may import more at any time, so the hook stays. */
const checks = new Map<string, FileCheck>();

/**
 * @param folders where a relative path is looked up, in order. A package is resolved from the first.
 * @throws LockkeeperError PLUGIN_INVALID; what `check` throws
 */
export async function importPlugin(
  entry: string,
  folders: readonly [string, ...string[]],
  check: FileCheck,
): Promise<Record<string, unknown>> {
  if (entries.size === 0) registerHooks({ resolve: resolveHook });
  // The hook replaces it. Bundlers and test runners leave a `data:` URL to Node.js.
  const placeholder = `data:text/javascript,plugin${entries.size}`;
  let timer: NodeJS.Timeout | undefined;
  const tooSlow = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(reject, 30_000, new Error('it did not finish within 30 s'));
  });
  try {
    entries.set(placeholder, { ...locate(entry, folders), check });
    return await Promise.race([import(placeholder), tooSlow]);
  } catch (error) {
    if (hasCode(error, 'PLUGIN_INVALID', 'PLUGIN_UNMERGED')) throw error;
    const [reason = ''] = String(error).split('\n');
    const isMissing = /MODULE_NOT_FOUND$/.test(String((error as NodeJS.ErrnoException | undefined)?.code));
    const hint = isMissing ? 'Install the project’s packages first, or correct the name.' : undefined;
    throw invalidPlugin(entry, `could not be loaded: ${foreignText(reason).replace(/\.$/, '')}`, hint);
  } finally {
    clearTimeout(timer);
  }
}

const urlOf = (path: string): string => pathToFileURL(path).href;
const isPath = (specifier: string): boolean => /^(\.\.?([/\\]|$)|file:)/.test(specifier) || isAbsolute(specifier);

function locate(entry: string, folders: readonly [string, ...string[]]): Omit<Import, 'check'> {
  const parentURL = urlOf(join(folders[0], 'package.json'));
  const named = entry.startsWith('file:') ? fileURLToPath(entry) : entry;
  const isFile = isPath(entry) || /\.[cm]?[jt]s$/.test(entry);
  const path = isFile ? folders.map((folder) => resolve(folder, named)).find(existsSync) : undefined;
  if (path !== undefined) return statSync(path).isDirectory() ? packageIn(path) : { specifier: urlOf(path), parentURL };
  if (isPath(entry)) throw invalidPlugin(entry, `was not found at ${resolve(folders[0], named)}`);
  if (!/^@?\w[^:]*$/.test(entry)) throw invalidPlugin(entry, 'is neither a file nor a package');
  return { specifier: entry, parentURL };
}

/** Only an import by name follows a package's `exports`. */
function packageIn(folder: string): Omit<Import, 'check'> {
  const manifest = join(folder, 'package.json');
  const { name, exports } = orUndefined(() => JSON.parse(readFileSync(manifest, 'utf8'))) ?? {};
  const specifier = name && exports ? String(name) : urlOf(createRequire(manifest).resolve('./'));
  return { specifier, parentURL: urlOf(manifest) };
}

const resolveHook: ResolveHookSync = (given, context, next) => {
  const { parentURL: importer = '' } = context;
  const { specifier, parentURL, check } = entries.get(given) ?? {
    specifier: given,
    parentURL: importer,
    check: checks.get(importer),
  };
  if (!check) return next(given, context);
  // The running version's kit, so that a plugin needs no installed copy and cannot bring an outdated one.
  if (specifier === 'lockkeeper/adapter')
    return { url: siblingScript(import.meta.url, 'kit.ts', 'kit.mjs').href, shortCircuit: true };
  if (/^zod(\/|$)/.test(specifier) && !hasZod(parentURL))
    return { url: import.meta.resolve(specifier), shortCircuit: true };
  const found = next(specifier, { ...context, parentURL });
  if (!found.url.startsWith('file:')) return found;
  const isPackage = !isPath(specifier);
  const named = isAbsolute(specifier) ? urlOf(specifier) : specifier;
  check({ path: fileURLToPath(found.url), from: fileURLToPath(new URL(isPackage ? '' : named, parentURL)), isPackage });
  checks.set(found.url, check);
  return found;
};

const hasZod = (parentURL: string): boolean =>
  (createRequire(parentURL).resolve.paths('zod') ?? []).some((folder) => existsSync(join(folder, 'zod')));
