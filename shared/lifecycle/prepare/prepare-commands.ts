import { scriptsIn } from '../../engine/commands/destroy-scripts.ts';
import { readKeptCheckout } from '../../engine/commands/kept-checkout.ts';
import { digestScripts } from '../../engine/commands/seed-scripts.ts';
import { ignoredErrorsWarning } from '../../engine/migrations/ignored-errors.ts';
import { findLoaded } from '../../engine/migrations/loaded-files.ts';
import { undeclaredFolderWarnings } from '../../engine/migrations/skipped.ts';
import type { Problem } from '../../errors/error.ts';
import { digestFiles, expand } from '../../iac/checkout/file-sets.ts';
import { matchAcrossFolders } from '../../iac/checkout/possible-paths.ts';
import { foldersUp, resolvePath, type SourceTree } from '../../iac/checkout/tree.ts';
import { sha256 } from '../../json/sha256.ts';
import type { CommandsPolicy, Policy } from '../../model/config/policy.ts';
import type { Teardown } from '../../model/ledger/command-entry.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { possibleTeardowns } from '../../model/ledger/teardown.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import type { EncryptedArtifact, LineSpec } from '../../model/run/run-line.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { foreignText } from '../../text/foreign-text.ts';

/** Adds the policy's settings to command lines. */
export function withCommands(
  { registry }: Pick<Ports, 'registry'>,
  run: Pick<Run, 'environment'>,
  lines: readonly PhaseLine[],
  policy: Policy,
): PhaseLine[] {
  const { commands } = environmentPolicy(policy, run.environment);
  return withCommandSettings(lines, commands, ({ adapter, op }) => registry.find(adapter, op)?.command !== undefined);
}

export const withCommandSettings = (
  lines: readonly PhaseLine[],
  command: CommandsPolicy | undefined,
  isCommand: (spec: LineSpec) => boolean,
): PhaseLine[] =>
  lines.map((line) => (command && isCommand(line.spec) ? { ...line, spec: { ...line.spec, command } } : line));

/** The teardowns that a removal of the line may run. */
export const teardownsIn = ({ entries }: LedgerLine): Teardown[] =>
  entries.flatMap(({ command }) => possibleTeardowns(command));

export const declaresDestroy = (
  { registry }: Pick<Ports, 'registry'>,
  { adapter, op, params, deferred }: LineSpec,
): boolean => deferred === undefined && registry.find(adapter, op)?.command?.of(params).destroy !== undefined;

/** The kept files of these teardowns that can still be read, by object name. */
export async function readableCheckouts(
  ports: Pick<Ports, 'objects' | 'keys' | 'mode'>,
  teardowns: readonly Teardown[],
): Promise<{ readonly kept: Record<string, EncryptedArtifact>; readonly archives: ReadonlyMap<string, Uint8Array> }> {
  const named = new Map(teardowns.flatMap(({ checkout }) => (checkout ? [[checkout.object, checkout] as const] : [])));
  const kept: Record<string, EncryptedArtifact> = {};
  const archives = new Map<string, Uint8Array>();
  for (const [name, checkout] of named) {
    const archive = await readKeptCheckout(ports, checkout);
    if (archive) kept[name] = checkout;
    // Only a local one can be a working tree, and a function's memory is limited.
    if (archive && modeOf(ports).readsCheckout) archives.set(name, archive);
  }
  return { kept, archives };
}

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
  line: LineSpec,
  command: CommandLine,
  outside: readonly string[] = [],
): LineSpec {
  const { path, destroy } = command;
  const scripts = destroy === undefined ? [] : [...scriptsIn(tree, { path, text: destroy })];
  const named = scripts.length > 0 && { destroyFiles: sha256(JSON.stringify(scripts)).slice(0, 16) };
  const seed = command.once && { scripts: digestScripts(tree, command, literalVariables(line)) };
  const warning = ignoredErrorsWarning(line.id, tree, command);
  const warned = warning && { warnings: [...(line.warnings ?? []), warning] };
  const spec = { ...line, ...warned, command: { ...(line.command as CommandsPolicy), tree: whole, ...named, ...seed } };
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
    matchAcrossFolders(tree, resolvePath(tree, '.', path) ?? path, pattern).flatMap((one) => expand(tree, one)),
  );

type TrackedTree = Required<SourceTree>;

/** A line with `migrations` also watches what its command loads. */
function watchLoaded(tree: TrackedTree, spec: LineSpec, command: CommandLine, outside: readonly string[]): LineSpec {
  const loaded = findLoaded(tree, command, literalVariables(spec));
  if (!loaded) return unwatched(spec, 'the command loads too many files');
  const warnings = [...(spec.warnings ?? []), ...undeclaredFolderWarnings(spec.id, loaded.undeclared)];
  return watchFiles(tree, { ...spec, ...(warnings.length > 0 && { warnings }) }, command, [
    ...loaded.files,
    ...outside,
  ]);
}

/** Adds the digests of the files under `when_changed`. If they cannot be compared, every new commit runs the command. */
function watchFiles(tree: TrackedTree, spec: LineSpec, command: CommandLine, loaded: readonly string[]): LineSpec {
  const { path, watches = [] } = command;
  const matches = matchesOf(tree, command);
  const paths = [...new Set([...matches.flat(), ...loaded])].filter((one) => !tree.folders.has(one));
  const unmatched = watches.find((_pattern, at) => matches[at]?.length === 0);
  const gap = paths.find((one) => tree.gaps.has(one));
  if (unmatched !== undefined)
    return unwatched(
      spec,
      `\`${unmatched}\` matches no file. Patterns are relative to ${path === '.' ? 'the repository root' : path}`,
    );
  if (gap !== undefined) return unwatched(spec, `the content of ${foreignText(gap.slice(0, 200))} is unavailable`);
  const isListed = paths.reduce((size, one) => size + Buffer.byteLength(one) + 14, 0) <= maxListBytes;
  const files = isListed && {
    files: Object.fromEntries(paths.map((one) => [one, digestFiles(tree, [one]).slice(0, 7)])),
  };
  return {
    ...spec,
    command: {
      ...(spec.command as CommandsPolicy),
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
