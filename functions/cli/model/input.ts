import type { LineCommandRequest } from '../../../events/line-command.ts';
import { parseSelection } from '../../../events/selection.ts';
import type { Engine, Read } from '../../../shared/drift/format/record.ts';
import { usageError } from '../../../shared/errors/error.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import type { HotfixGate } from '../../../shared/model/approval/hotfix.ts';
import { defaultPlanPath } from '../../../shared/model/config/plan.ts';
import type { CommandOptions } from '../../../shared/model/run/purpose/command-purpose.ts';
import { planSpellings } from '../../../shared/plan/plan-path.ts';
import type { SetupFlags } from './setup-flags.ts';

/** The commands that start a run. */
export type RunCommand = 'plan' | 'apply' | 'destroy' | 'prune' | 'forget' | 'move' | 'recover';
export type LineVerb = LineCommandRequest['verb'];
export type VerdictCommand = 'approve' | 'reject';

export type FreezeCommand = 'freeze' | 'unfreeze';

/** The parsed flags and arguments of any command. `command-specs/` describes each one. */
export interface Invocation extends SetupFlags {
  readonly command: string;
  /** A run id or prefix. */
  readonly run?: string;
  /** A plan digest or prefix. */
  readonly digest?: string;
  /** The second argument: the later digest for `diff`, or the line for `tool-output` and `unsaved-state`. */
  readonly other?: string;
  /** For `recipes`: a provider, or `<provider>.<op>`. */
  readonly recipe?: string;
  /** For `simulate`: the name of an edit, and its fields as YAML. */
  readonly edit?: string;
  readonly fields?: string;
  readonly line?: string;
  readonly until?: string;
  /** For `receipt`: the format of the audit trail, and the start of its period. */
  readonly export?: 'jsonl' | 'csv';
  readonly since?: string;
  readonly reason?: string;
  readonly skip?: HotfixGate;
  readonly adopt?: readonly string[];
  /** For `init`: the host to write a workflow for, and where the workflow gets Lockkeeper. */
  readonly ci?: 'github' | 'gitlab';
  readonly ciSource?: string;
  /** For `init`: the answers to its questions. */
  readonly database?: string;
  readonly databaseVariable?: string;
  readonly appHost?: string;
  readonly visibility?: 'private' | 'public';
  readonly addMigrations?: boolean;
  readonly production?: readonly ProductionPart[];
  readonly dryRun?: boolean;
  readonly full?: boolean;
  readonly unmanaged?: boolean;
  readonly restore?: boolean;
  readonly all?: boolean;
  /** For `forget`: only the resources that the plan no longer declares. */
  readonly orphans?: boolean;
  readonly yes?: boolean;
  /** For `retire`: `owner/name` or a numeric id, and whether to leave its resources at the provider. */
  readonly repository?: string;
  readonly forget?: boolean;
  /** The plan file's path, relative to the context's `cwd`. Commands that need no plan file also accept a plan's name. */
  readonly plan: string;
  /** `plan` was chosen, although it may equal the default. */
  readonly planGiven?: true;
  /** The command was typed in a subfolder's project, and runs at the root, where the ledger is. */
  readonly fromSubfolder?: true;
  /** The value of `--plan` in suggested commands, by the path that `plan` would have. */
  readonly planWords?: ReadonlyMap<string, string>;
  /** For `move`: the receiving plan, given like `plan`, and the line's id there. For `rollback`: a commit or run. */
  readonly to?: string;
  readonly as?: string;
  readonly env?: string;
  readonly pr?: number;
  /** From `--pr false`. */
  readonly noPullRequest?: true;
  /** The text of `--pr`, if it is a URL. */
  readonly prUrl?: string;
  readonly branch?: string;
  readonly sha?: string;
  readonly json: boolean;
  readonly stateDir: string;
  /** `--state-dir .lockkeeper` was typed, which means the project folder's own. */
  readonly stateDirGiven?: true;
  readonly sim: boolean;
  /** For `doctor`. */
  readonly sendTest?: boolean;
  /** For `doctor`: the version that the team upgrades from. */
  readonly fromVersion?: string;
  readonly concurrency?: number;
  /** From `--memory`, in bytes. */
  readonly memory?: number;
  readonly reconcile: boolean;
  readonly wait?: boolean;
  readonly waitTimeout?: number;
  readonly recreate?: readonly string[];
  /** For a partial `plan` or `apply`, with `replace`. */
  readonly only?: readonly string[];
  readonly target?: readonly string[];
  /** For `rollback`: the lines that go back in any case, and those that stay. */
  readonly include?: readonly string[];
  readonly exclude?: readonly string[];
  /** For `status`: list the releases, and how many for each environment. */
  readonly history?: boolean;
  readonly limit?: number;
  readonly local: boolean;
  /** From `--installation`: the installation's name, which is that of its CloudFormation stack. */
  readonly installation?: string;
  /** For `exec`: each `--with` as typed, the program with its arguments, and `--log`. */
  readonly with?: readonly string[];
  readonly program?: readonly string[];
  readonly log?: boolean;
  readonly allPlans?: boolean;
  readonly member?: string;
  readonly read?: Read;
  readonly resource?: string;
  readonly components?: boolean;
  /** The input file of `drift ingest`, or `-` for stdin. */
  readonly ingest?: string;
  readonly beside?: string;
  /** The drift document or stream that `ui` opens. */
  readonly driftFile?: string;
  readonly port?: number;
  /** Replaces the working directory, which some MCP clients cannot set. */
  readonly folder?: string;
  readonly shell?: 'bash' | 'zsh' | 'fish';
  readonly schemaOf?: 'plan' | 'policy';
  readonly engine?: Engine;
  readonly show?: readonly string[];
  readonly stream?: boolean;
  readonly text?: boolean;
  readonly output?: string;
  readonly failOnDrift?: boolean;
  /** `markdown`, or whose schema the drift document or stream follows. */
  readonly format?: 'lockkeeper' | 'chant' | 'markdown';
  /** For CI jobs: whether to keep the pull request's comment, and where to write the digest that awaits approval. */
  readonly comment?: boolean;
  readonly digestFile?: string;
  readonly ifUnplanned?: boolean;
  /** For `dispatch`: the command as a user typed it, and whether the job has waited for the environment's reviewers. */
  readonly typed?: string;
  readonly reviewed?: boolean;
  /** For `merge-preview`: plan nothing, and only say in the comment that a plan will follow. */
  readonly announce?: boolean;
}

export const buildLineCommand = (
  { line = '', until, reason }: Pick<Invocation, 'line' | 'until' | 'reason'>,
  verb: LineVerb,
): LineCommandRequest => ({ verb, line, ...definedFields({ until, reason }) });

/** Selects the backend: local state, the simulator, or a deployed installation. */
export type Target = Pick<Invocation, 'installation' | 'local' | 'sim' | 'stateDir' | 'concurrency' | 'memory'>;

/** Selects the plan file, environment and scope. Missing fields come from `LOCKKEEPER_CTX_*`, CI variables or git. */
export type Selector = Pick<
  Invocation,
  'plan' | 'planGiven' | 'fromSubfolder' | 'env' | 'pr' | 'noPullRequest' | 'branch' | 'sha'
>;

/** A command's input: the global flags, plus its own required and optional fields. */
export type Input<Needed extends keyof Invocation = never, Optional extends keyof Invocation = never> = Target &
  Selector &
  Required<Pick<Invocation, Needed>> &
  Partial<Pick<Invocation, Optional>>;

/** These commands use only the ledger and receipts, so they need no plan file or pushed commit. */
export const worksFromLedger = (command: RunCommand): boolean => command !== 'plan' && command !== 'apply';

type LedgerOptions = Pick<CommandOptions, 'only' | 'orphans' | 'confirmed'>;

/** `prune` and `recover` only preview their changes unless `confirmed` is set. @throws LockkeeperError USAGE */
export function ledgerOptions(flags: Pick<Invocation, 'command' | 'line' | 'all' | 'orphans' | 'yes'>): LedgerOptions {
  const { command, line, all, orphans, yes } = flags;
  if (command === 'recover') return yes ? { confirmed: true } : {};
  if (command !== 'prune' && command !== 'forget' && command !== 'move') return {};
  if (line !== undefined && all) throw usageError('A line and --all cannot be combined.', 'Remove one of the two.');
  if (line !== undefined || all)
    return { ...definedFields({ only: line }), ...(orphans && { orphans }), confirmed: true };
  if (command === 'prune') return {};
  throw usageError(`Name the line to ${command}, or pass --all.`, { verb: 'list-resources', to: 'list the lines' });
}

/** Makes a `plan` or `apply` partial. @throws LockkeeperError USAGE */
export function selectionOptions(
  flags: Pick<Invocation, 'only' | 'target' | 'replace'>,
): Pick<CommandOptions, 'selection'> {
  const { only, target, replace } = flags;
  if ((only ?? target ?? replace) === undefined) return {};
  const parsed = parseSelection({ only, target, replace: typeof replace === 'object' ? replace : undefined });
  if ('fault' in parsed) throw usageError(parsed.fault);
  return parsed;
}

/** Where `move` transfers to. @throws LockkeeperError USAGE */
export function moveTarget({ line, to, as }: Pick<Invocation, 'line' | 'to' | 'as'>): Pick<Invocation, 'to' | 'as'> {
  if (as !== undefined && line === undefined)
    throw usageError('--as renames one line and cannot be combined with --all.', 'Name the line, or remove --as.');
  if (to === '' || as === '')
    throw usageError(`${to === '' ? '--to' : '--as'} is empty.`, { verb: 'help', name: 'move' });
  return definedFields({ to, as });
}

type DriftReadFlag = 'allPlans' | 'member' | 'read' | 'resource' | 'components' | 'show';
type DriftOutputFlag = 'json' | 'text' | 'stream' | 'output' | 'failOnDrift' | 'format';
export type DriftInput = Input<never, DriftReadFlag | DriftOutputFlag>;

/** `--plan`, for a command that does not assume the default plan. */
export const chosenPlan = ({ plan, planGiven }: Pick<Selector, 'plan' | 'planGiven'>): string | undefined =>
  planGiven || !planSpellings(defaultPlanPath).includes(plan) ? plan : undefined;

/** For `init`: what it can add for production. */
export const productionParts = ['migrate', 'promote', 'rehearse', 'none'] as const;
export type ProductionPart = (typeof productionParts)[number];
