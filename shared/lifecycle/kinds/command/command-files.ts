import { digestScripts } from '../../../engine/commands/databases/seed-scripts.ts';
import { scriptsIn } from '../../../engine/commands/records/destroy-scripts.ts';
import { ignoredErrorsWarning } from '../../../engine/migrations/checks/command.ts';
import { undeclaredFolderWarnings } from '../../../engine/migrations/checks/undeclared.ts';
import { findLoaded } from '../../../engine/migrations/watch/loaded-files.ts';
import type { Problem } from '../../../errors/error.ts';
import { matchAcrossFolders } from '../../../iac/checkout/globs.ts';
import { digestFiles, expand, foldersUp, resolvePath, type SourceTree } from '../../../iac/checkout/tree.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import type { CommandLineSpec, LineSpec } from '../../../model/run/lines/line-spec.ts';
import { foreignText } from '../../../text/quoted.ts';

/** The list of files shares the ledger item with that of the previous run. */
const maxListBytes = 48 * 1024;

/**
 * Adds the file digests that decide whether a command runs again.
 * @param whole the digest of the whole commit.
 * @param outside further files for a line with `migrations` to watch.
 */
export function withCommandFiles(
  tree: SourceTree,
  whole: string,
  line: CommandLineSpec,
  command: CommandLine,
  outside: readonly string[] = [],
): LineSpec {
  const { path, destroy } = command;
  const scripts = destroy === undefined ? [] : [...scriptsIn(tree, { path, text: destroy })];
  const named = scripts.length > 0 && { destroyFiles: sha256(JSON.stringify(scripts)).slice(0, 16) };
  const seed = command.once && { scripts: digestScripts(tree, command, literalVariables(line)) };
  const warning = ignoredErrorsWarning(line.id, tree, command);
  const warned = warning && { warnings: [...(line.warnings ?? []), warning] };
  const spec = { ...line, ...warned, settings: { ...line.settings, tree: whole, ...named, ...seed } };
  if (!command.watches) return spec;
  const tracked = { ...tree, followed: new Set<string>() };
  return command.migrations ? watchLoaded(tracked, spec, command, outside) : watchFiles(tracked, spec, command, []);
}

export const literalVariables = (spec: Pick<LineSpec, 'params'>): string[] =>
  ['env', 'setup_env']
    .flatMap((key) => Object.entries(spec.params[key] ?? {}))
    .flatMap(([name, value]) => (typeof value === 'string' ? `${name}=${value}` : []));

/** For each of the line's patterns, the files and folders that it matches. */
export const matchesOf = (tree: SourceTree, { path, watches = [] }: CommandLine): string[][] =>
  watches.map((pattern) =>
    matchAcrossFolders(tree, resolvePath(tree, '.', path) ?? path, pattern).flatMap((match) => expand(tree, match)),
  );

type TrackedTree = Required<SourceTree>;

/** A line with `migrations` also watches what its command loads. */
function watchLoaded(
  tree: TrackedTree,
  spec: CommandLineSpec,
  command: CommandLine,
  outside: readonly string[],
): LineSpec {
  const loaded = findLoaded(tree, command, literalVariables(spec));
  if (!loaded) return unwatched(spec, 'the command loads too many files');
  const warnings = [...(spec.warnings ?? []), ...undeclaredFolderWarnings(spec.id, loaded.undeclared)];
  return watchFiles(tree, { ...spec, ...(warnings.length > 0 && { warnings }) }, command, [
    ...loaded.files,
    ...outside,
  ]);
}

/** Adds the digests of the files under `when_changed`. If they cannot be compared, every new commit runs the command. */
function watchFiles(
  tree: TrackedTree,
  spec: CommandLineSpec,
  command: CommandLine,
  loaded: readonly string[],
): LineSpec {
  const { path, watches = [] } = command;
  const matches = matchesOf(tree, command);
  const paths = [...new Set([...matches.flat(), ...loaded])].filter((file) => !tree.folders.has(file));
  const unmatched = watches.find((_pattern, at) => matches[at]?.length === 0);
  const gap = paths.find((file) => tree.gaps.has(file));
  if (unmatched !== undefined)
    return unwatched(
      spec,
      `\`${unmatched}\` matches no file. Patterns are relative to ${path === '.' ? 'the repository root' : path}`,
    );
  if (gap !== undefined) return unwatched(spec, `the content of ${foreignText(gap.slice(0, 200))} is unavailable`);
  const isListed = paths.reduce((size, file) => size + Buffer.byteLength(file) + 14, 0) <= maxListBytes;
  const files = isListed && {
    files: Object.fromEntries(paths.map((file) => [file, digestFiles(tree, [file]).slice(0, 7)])),
  };
  return {
    ...spec,
    settings: {
      ...spec.settings,
      watched: digestFiles(tree, paths),
      links: digestLinks(tree, paths),
      ...files,
    },
  };
}

/** A wildcard also follows links that lead to no watched file. Those do not count. */
function digestLinks({ followed, ...tree }: TrackedTree, watched: readonly string[]): string {
  const targets = new Set(watched.flatMap(foldersUp));
  const links = [...followed].filter((path) => targets.has(resolvePath(tree, '.', path) ?? path));
  return digestFiles(tree, links).slice(0, 16);
}

function unwatched(spec: LineSpec, why: string): LineSpec {
  const keys = ['when_changed', 'migrations'].filter((key) => key in spec.params).map((key) => `\`${key}\``);
  const warning: Problem = {
    code: 'TOOL_WARNING',
    message: `Line ${spec.id}: every new commit runs the command, because ${keys.join(' and ')} cannot be checked: ${why}.`,
  };
  return { ...spec, warnings: [...(spec.warnings ?? []), warning] };
}
