import type { Said } from '../../../events/line-command.ts';
import type { Engine, Read } from '../../../shared/drift/format/record.ts';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import type { RunOptions } from '../../../shared/model/run/run.ts';

/** The commands that start a run. */
export type RunCommand = 'plan' | 'apply' | 'destroy' | 'prune' | 'recover';
/** The commands that say something about one line, and apply. */
export type LineCommand = Said['verb'];
/** The commands that answer a question. */
export type VerdictCommand = 'approve' | 'reject';

/** The commands that say something of an environment. */
export type FreezeCommand = 'freeze' | 'unfreeze';

/** What was typed, parsed: absent flags are absent, and nothing is looked up yet. */
export interface Invocation {
  readonly command: string;
  /** The run `receipt`, `log`, `words`, `retry`, `cancel` and `undo` are asked about: an id, or its beginning. */
  readonly run?: string;
  /** The plan `approve`, `reject` and `withdraw` speak of, and `show` and `diff` look at: a digest, or its beginning. */
  readonly digest?: string;
  /** The second plan of `diff`, or the line of `words`. */
  readonly other?: string;
  /** The line `adopt`, `accept`, `reconcile`, `absorb`, `recreate` and `confirm` speak of. */
  readonly line?: string;
  /** Until when `accept` leaves it, or `freeze` holds, as it was typed, and why. */
  readonly until?: string;
  readonly reason?: string;
  /** Resources `init` takes over, by key, label or id; none: all of them. */
  readonly adopt?: readonly string[];
  /** `init` is to show what it would write. */
  readonly dryRun?: boolean;
  /** `show` is to print the complete diff of a plan. */
  readonly full?: boolean;
  /** `undo` also restores updated values. */
  readonly restore?: boolean;
  /** All orphans of `prune`. */
  readonly all?: boolean;
  /** `recover` is to do what it shows. */
  readonly yes?: boolean;
  /** Path of the plan file, relative to the folder of the caller. */
  readonly plan: string;
  readonly env?: string;
  readonly pr?: number;
  readonly branch?: string;
  readonly sha?: string;
  readonly json: boolean;
  readonly stateDir: string;
  readonly sim: boolean;
  /** Lines worked on at a time. */
  readonly concurrency?: number;
  readonly reconcile: boolean;
  /** Stay until what the run waits for has happened, for so many seconds at most. */
  readonly wait?: boolean;
  readonly waitTimeout?: number;
  /** Lines whose resources are deleted and made anew. */
  readonly recreate?: readonly string[];
  /** Run it on this machine although the repository names a stack. */
  readonly local: boolean;
  /** The deployed stack a command speaks of, by its CloudFormation name. */
  readonly stack?: string;
  /** What `drift` reads: the plan by its name, how, and one address of it alone. */
  readonly member?: string;
  readonly read?: Read;
  readonly resource?: string;
  /** Asked of `drift`, and of other engines alone. */
  readonly components?: boolean;
  /** What `drift ingest` reads: a file or `-`, and another one that belongs to it; of which engine; and what of it may be shown. */
  readonly ingest?: string;
  readonly beside?: string;
  readonly engine?: Engine;
  readonly show?: readonly string[];
  /** How `drift` prints: as lines, as a list for people, to a file; and whether drift makes its exit code 1. */
  readonly stream?: boolean;
  readonly text?: boolean;
  readonly output?: string;
  readonly failOnDrift?: boolean;
}

/** What a command says about its line. */
export const saidOf = ({ line = '', until, reason }: Pick<Invocation, 'line' | 'until' | 'reason'>, verb: LineCommand): Said => ({
  verb,
  line,
  ...(until === undefined ? {} : { until }),
  ...(reason === undefined ? {} : { reason }),
});

/** Selects the backend: local state, the simulator, or a deployed installation. */
export type Target = Pick<Invocation, 'stack' | 'local' | 'sim' | 'stateDir' | 'concurrency'>;

/** Selects the plan file, environment and scope. Missing fields come from `LOCKKEEPER_CTX_*`, CI variables or git. */
export type Selector = Pick<Invocation, 'plan' | 'env' | 'pr' | 'branch' | 'sha'>;

/** A command's input: the global flags, plus its own required and optional fields. */
export type Input<Needed extends keyof Invocation = never, Optional extends keyof Invocation = never> = Target &
  Selector &
  Required<Pick<Invocation, Needed>> &
  Partial<Pick<Invocation, Optional>>;

/** Commands that work from the ledger and its receipts alone: they read no plan file, and no commit need be pushed for them. */
export const worksFromLedger = (command: RunCommand): boolean => command === 'destroy' || command === 'prune' || command === 'recover';

/**
 * What `prune` and `recover` were told to do: nothing of it written is the usual, since both show first.
 *
 * @throws LockkeeperError USAGE for a prune of one line and of all.
 */
export function ledgerOptions({ command, line, all, yes }: Pick<Invocation, 'command' | 'line' | 'all' | 'yes'>): Pick<RunOptions, 'only' | 'confirmed'> {
  if (command === 'recover') return yes ? { confirmed: true } : {};
  if (command !== 'prune') return {};
  if (line !== undefined && all)
    throw new LockkeeperError({ code: 'USAGE', message: 'A line and --all are two different things.', hint: 'Leave one of the two out.' });
  if (line !== undefined) return { only: line, confirmed: true };
  return all ? { confirmed: true } : {};
}

export type DriftInput = Input<never, 'member' | 'read' | 'resource' | 'components' | 'show' | 'json' | 'text' | 'stream' | 'output' | 'failOnDrift'>;
