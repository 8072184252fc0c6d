import type { Engine, Read } from '../../drift/format/record.ts';
import type { StackRoot, Tool } from '../../model/iac/tool-work.ts';
import type { SourceTree } from '../checkout/tree.ts';
import type { Walk } from '../file-search/file-search.ts';
import type { Program } from './program.ts';

/** Files that a job's checkout lacks. The tree that goes with them has them. */
export interface Missing {
  readonly files: ReadonlySet<string>;
  /** Those of them that are in a folder that is missing as a whole, such as a build's output. */
  readonly inFolders: ReadonlySet<string>;
}

/** What a walk has found in such a tree. */
export interface Found extends Pick<Walk, 'tree' | 'texts'> {
  readonly root: StackRoot;
  /** The files that the code names, and those in the folders that it names. */
  readonly named: readonly string[];
  readonly missing: Missing;
}

/** What code outside a job must know about a tool that plans and applies stacks. */
export interface StackTool extends Program {
  /** The adapter whose lines use it. */
  readonly adapter: string;
  readonly minimumVersion: string;
  /** The file from which its version manager reads the version. */
  readonly versionFile: string;
  /** The parameter of a line that pins the tool's version. Default: `version`. */
  readonly versionParam?: string;
  /** Prints the version on the first line, without checking for updates. */
  readonly versionCall: { readonly args: readonly string[]; readonly env: Readonly<Record<string, string>> };
  /** The tools that a wrapper may run. */
  readonly engines?: readonly Tool[];
  /** The environment variable that selects another stack in the same folder. */
  readonly stackVariable?: string;
  /** Whether the policy's `TF_CLI_ARGS_init` can select its backend. */
  readonly takesPolicyBackend: boolean;
  /** Whether a plan names the state that it is based on, so that a plan without one shows an empty state. */
  readonly plansNameState: boolean;
  /** A stack's configuration can switch it off. Its jobs then end with the cause `excluded`. */
  readonly canExclude?: true;
  /** What `--target` and `--replace` accept. Absent if the tool has neither. */
  readonly address?: { readonly pattern: RegExp; readonly example: string };
  /** `reads` are those of the `drift` command, the default first. A scan uses `scanRead`. */
  readonly drift: {
    readonly engine: Engine;
    readonly reads: readonly Read[];
    readonly scanRead: Read;
    /** Whether its drift records name the line as their graph's root. */
    readonly hasRoot: boolean;
  };
  /** Finds the files that a stack uses. */
  readonly source: {
    useRoot(walk: Walk, root: StackRoot): void;
    /** Adds what the files found so far may read in turn. */
    useIndirect?(walk: Walk): void;
    /** The files that are inputs of this stack, without those that the tool writes itself. */
    inputsAmong(found: Found): string[];
    /** Adds files that only `when_changed` needs. */
    addWatched?(tree: SourceTree, root: string, paths: Set<string>): void;
  };
}
