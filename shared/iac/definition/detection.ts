import type { PlanValue } from '../../model/config/plan.ts';
import type { ToolWork } from '../../model/iac/tool-work.ts';

/** How `init` finds a tool's stacks in and below the folder that it runs in. */
export interface Detection {
  find(files: Repository, context: DetectionContext): FoundStacks;
  /** Whether these file names make a folder its project, in which another tool's files are no stack. */
  isProject?(names: readonly string[]): boolean;
}

export interface DetectionContext {
  /** Whether any tool's `isProject` accepts the names. */
  isProject(names: readonly string[]): boolean;
  /** Shell commands for a `setup`: one installs the folder's Node.js packages, if any, and one starts a package's program. */
  nodeCommands(folder: string, program: string, from: string): { readonly install?: string; readonly start: string };
}

/** A file's text, or why it cannot be read, as in "is larger than 1 MiB". Undefined if there is no such file. */
export type ProjectFile = { readonly text: string } | { readonly fault: string; readonly ascii?: string } | undefined;

/** The files that `init` scans. Paths are relative to the repository root, like a line's `path`. */
export interface Repository {
  /** The folder that the command runs in. */
  readonly start: string;
  /** The file names of that folder and each one below it. */
  readonly folders: ReadonlyMap<string, readonly string[]>;
  /** Undefined if there is no such file. One that cannot be read is empty, and gets a note. */
  read(...path: string[]): string | undefined;
  /** The file names of any folder of the repository, also outside `folders`. */
  namesIn(folder: string): readonly string[];
  exists(path: string): boolean;
  /** Whether `.gitignore` names a file in one of `folders`. */
  isIgnored(path: string): boolean;
  /** Whether a path with `*` and `**` names a file or a folder in `folders`. */
  matchesAny(pattern: string): boolean;
  /** For a file whose values are copied, and which must therefore be read exactly. */
  readExactly(path: string, limit: number): ProjectFile;
}

export interface FoundStacks {
  readonly stacks: readonly FoundStack[];
  /** On stacks that get no line. */
  readonly notes: readonly string[];
}

/** A stack to write a line for. */
export interface FoundStack {
  /** The basis for the line's id, with `/` between its parts. */
  readonly name: string;
  readonly adapter: string;
  readonly params: { readonly path: string } & Readonly<Record<string, PlanValue>>;
  /** The line's parameters, if they depend on its environment. Default: `params`. */
  paramsIn?(environment: string): Readonly<Record<string, PlanValue>>;
  /** What its `when_changed` lists. Default: it is `true`, unless the line may miss a change in a stack it reads. */
  readonly watches?: readonly string[] | 'everything';
  /** The names by which other stacks refer to it, each with its kind, as in `folder:infra/net`. */
  readonly keys: readonly string[];
  readonly dependencies: readonly Dependency[];
  /** It runs after the stacks of lower groups. */
  readonly group?: number;
  /** Equal for stacks that declare the same things, as the environments of one system do. */
  readonly outline?: string;
  /** Why it may be no stack of its own, as the end of a sentence. */
  readonly doubt?: string;
  /** For a wrapper: the engine that it is known to run. */
  readonly engine?: string | undefined;
  /** Things that the user must check or add. Stacks with the same note share one warning. */
  readonly notes: readonly string[];
}

/** Reads the files of a commit, which has no ignored ones. */
export type CommittedFiles = Omit<Repository, 'isIgnored' | 'matchesAny'>;

/** Finds the keys and dependencies of stacks that have lines. */
export type LinkFinder = (
  files: CommittedFiles,
) => (
  line: Pick<ToolWork, 'root' | 'variables' | 'backendConfig'>,
) => Pick<FoundStack, 'params' | 'keys' | 'dependencies'>;

/** The key that every stack has. */
export const anyStack = 'any';

export interface Dependency {
  /** How a note names it. */
  readonly label: string;
  /** The key of the other stack. Absent if it is computed. */
  readonly key?: string | undefined;
  /** Selects among the stacks with that key. Default: all of them. */
  select?(candidates: readonly PlacedStack[], reader: PlacedStack): readonly PlacedStack[];
  /** The user declared this order, so it is the last to go from a cycle. */
  readonly declared?: boolean;
  /** Its block may have no instance, so it is the first to go from a cycle. */
  readonly conditional?: boolean;
  /** It may belong to another repository, so that finding no stack is normal. */
  readonly optional?: boolean;
}

/** A stack with the id and the environment of its line. */
export interface PlacedStack extends FoundStack {
  readonly id: string;
  readonly environment: string;
}

/** Matches the folders whose stacks are probably not released, and so must not affect the others. */
export const samples = /(?:^|\/)(?:examples?|fixtures?|testdata|tests)(?:\/|$)/;

export const isBelow = (path: string, folder: string): boolean => folder === '.' || `${path}/`.startsWith(`${folder}/`);
