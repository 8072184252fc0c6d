/**
 * Guesses from a stack's source which files it reads. This is the only file of its folder that other code may import.
 *
 * The result is more than a reason to skip a plan. An `allow` rule compares the digest of these files, so finding more asks for an
 * approval that was not needed, and finding fewer lets a change through. A missing file among them blocks the stack. Add no further
 * guess: a line can list what the search misses in `when_changed`.
 */
import type { Expression } from '../hcl/syntax.ts';
import { referencesInExpressions } from './references.ts';
import { referencesInText, withoutComments } from './text-references.ts';
import {
  follow,
  followCommand,
  followReferences,
  isGap,
  read,
  type Scope,
  type Usage,
  useListedFolders,
  useModule,
  usePath,
  type WalkState,
} from './walk.ts';

export { runsPrograms, type Usage } from './walk.ts';

/** A search under way. Each stack tool tells it where to start. `bases` are the folders in which relative paths may start. */
export interface Walk extends Usage, Scope {
  /** Follows the configuration files in a folder. */
  useModule(folder: string): void;
  /** Reads a file that the tool loads, and follows its paths if it has `bases`. */
  useFile(folder: string, name: string, bases?: readonly string[]): void;
  useExpressions(expressions: readonly Expression[], bases: readonly string[]): void;
  /** Marks a file, or a folder and all its contents, as used. */
  usePath(path: string): void;
}

/** What can name a path, besides the stack's own files. */
export interface Inputs {
  /** JSON, such as the line's variables. */
  readonly values?: unknown;
  /** They count as if the root contained them. */
  readonly expressions?: readonly Expression[];
  readonly setup?: { readonly command: string; readonly folder: string } | undefined;
}

export function searchFiles(
  scope: Scope,
  start: (walk: Walk) => void,
  { values, expressions = [], setup }: Inputs = {},
): Walk {
  const state: WalkState = {
    ...scope,
    gaps: new Set(),
    texts: new Map(),
    modules: new Set(),
    used: new Set(),
    whyIncomplete: new Set(),
    named: new Set(),
  };
  const walk: Walk = {
    ...state,
    useModule: (folder) => useModule(state, folder),
    useFile(folder, name, bases) {
      const file = read(state, folder, name);
      if (bases) follow(state, [file], bases);
    },
    useExpressions: (found, bases) => followReferences(state, referencesInExpressions(found), bases),
    usePath: (path) => usePath(state, path),
  };
  if (isGap(state, scope.root)) return walk;
  start(walk);
  if (values) follow(state, [{ text: JSON.stringify(values, undefined, 1) }], [scope.root]);
  walk.useExpressions(expressions, [scope.root]);
  if (setup) followCommand(state, 'setup', setup.command, setup.folder);
  useListedFolders(state);
  return walk;
}

/** Globs for the paths that a program or data file mentions. */
export const globsInText = (text: string): string[] =>
  referencesInText(withoutComments(text)).map(({ pattern }) => pattern);

/** Globs for the values of expressions that are known to be paths. */
export const globsOfPaths = (paths: readonly Expression[]): string[] =>
  referencesInExpressions(paths, 'path').map(({ pattern }) => pattern);
