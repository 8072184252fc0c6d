import type { Engine, Read } from '../../drift/format/record.ts';
import type { ReportFormat } from '../../drift/readers/detect-input.ts';
import type { StackRoot, Tool } from '../../model/iac/tool-work.ts';
import type { Op } from '../../model/op/op.ts';
import type { StackPrograms } from '../../model/run/lines/stack-job.ts';
import type { SourceTree } from '../checkout/tree.ts';
import type { Walk } from '../file-search/file-search.ts';
import type { Detection, LinkFinder } from './detection.ts';
import type { DriftReader } from './drift-reader.ts';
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

/**
 * Imports a module from the `cli` folder beside the description. Only the CLI's bundle contains those modules. A tool
 * that lacks the part says so with `null`.
 */
export type InCli<Part> = (() => Promise<Part>) | null;

/** Everything about a tool that plans and applies stacks, except how a job runs it. That is its driver. */
export interface StackTool extends Program {
  /** The op of its lines. Tools that share one also share `reference`, and the first in the registry is the default. */
  readonly op: Op;
  readonly minimumVersion: string;
  /** The file from which its version manager reads the version. */
  readonly versionFile: string;
  /** The parameter of a line that pins the tool's version. Default: `version`. */
  readonly versionParam?: string;
  /** Prints the version on the first line, without checking for updates. */
  readonly versionCall: { readonly args: readonly string[]; readonly env: Readonly<Record<string, string>> };
  /** The other tools that it may run. */
  readonly engines?: readonly Tool[];
  /** For a wrapper that runs only one of its `engines`: which. */
  chooseEngine?(environment: Readonly<Record<string, string>>, hasVersionFile: (tool: Tool) => boolean): Tool;
  /** The parameter of a line that selects one of a folder's stacks. Default: `workspace`. */
  readonly stackParam?: string;
  /** The environment variable that selects another stack in the same folder. */
  readonly stackVariable?: string;
  /** Whether the policy's `TF_CLI_ARGS_init` can select its backend. */
  readonly takesPolicyBackend: boolean;
  /** Whether a plan names the state that it is based on, so that a plan without one shows an empty state. */
  readonly plansNameState: boolean;
  /** Its jobs can plan with other stacks' planned outputs, and with unknown `variables`. */
  readonly takesAssumptions?: true;
  /** A stack's configuration can switch it off. Its jobs then end with the cause `excluded`. */
  readonly canExclude?: true;
  /** What `--target` and `--replace` accept. Absent if the tool has neither. */
  readonly address?: { readonly pattern: RegExp; readonly example: string };
  /** If its addresses are not dotted, as in `aws_eip.pool`: the types that rules match. Undefined for another tool's address. */
  typesOf?(address: string): string[] | undefined;
  /** What a stack's jobs load, if its files tell. Stacks that load the same share an estimate of their memory. */
  readonly programsOf?: ((tree: SourceTree, root: string) => StackPrograms) | undefined;
  /** How `init` finds its stacks. */
  readonly detection: InCli<Detection>;
  /** Tells a run which other stacks a line reads. Absent if its files cannot name one. */
  readonly findLinks?: LinkFinder;
  readonly drift: {
    readonly engine: Engine;
    /** What `drift --read` accepts, the default first. */
    readonly reads: readonly Read[];
    readonly scanRead: Read;
    /** Whether its drift records name the line as their graph's root. */
    readonly hasRoot: boolean;
    /** Reads one stack in the working tree for `drift --member`. Without it, a scan of the plan reads the line. */
    readonly reader: InCli<DriftReader>;
    /** Its outputs that `drift ingest` recognizes. */
    readonly reports: InCli<readonly ReportFormat[]>;
  };
  readonly source: ToolFiles;
  /** Its texts in the generated reference. `summary` describes the op, and the others make its row in the provider table. */
  readonly reference: {
    readonly title: string;
    readonly summary: string;
    readonly testedAgainst: `${'Real server' | 'Real tool' | 'Recorded output'}${string}`;
    readonly verified: string;
  };
}

/** The files that a tool reads and writes. */
interface ToolFiles {
  /** Finds the files that a stack uses. */
  useRoot(walk: Walk, root: StackRoot): void;
  /** Adds what the files found so far may read in turn. */
  useIndirect?(walk: Walk): void;
  /** The files that are inputs of this stack, without those that the tool writes itself. */
  inputsAmong(found: Found): string[];
  /** Adds files that only `when_changed` needs. */
  addWatched?(tree: SourceTree, root: string, paths: Set<string>): void;
  /** Matches the paths of its configuration. A checkout fetches these first if GitHub's archive lacks them. */
  readonly configuration?: RegExp;
  /** Names of the folders that it generates in a working tree. Neither jobs nor `init` read them. */
  readonly generated?: readonly string[];
  /** Matches the names that it leaves in a working tree. If git ignores one, no input is missing. */
  readonly leftovers?: RegExp;
  /** Its download folders under `HOME`, which jobs cache. They must hold no credentials or settings. */
  readonly downloads?: readonly string[];
  /** Whether a stack takes any downloaded version. Its jobs use no cache, or a plan and its apply could get different ones. */
  takesAnyDownload?(tree: SourceTree, root: string): boolean;
}
