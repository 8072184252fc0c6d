/** What the player needs from a place where Lockkeeper runs, and what it learns from there. */
import type { ConsoleAction } from '../../../../events/console-request.ts';
import type { DriftRecord } from '../../../../shared/drift/format/record.ts';
import type { Problem } from '../../../../shared/errors/error.ts';
import type { PurposeName } from '../../../../shared/model/run/purpose/purpose.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import type { EnvironmentStatus } from '../../../../shared/model/run/status/environment-status.ts';
import type { Random } from '../../interleaving/random.ts';
import type { CiReport, HandEdit, RepositoryEvent, Trouble } from '../model/move.ts';
import type { Person } from '../model/people.ts';
import type { Branch, Commit, Repository } from '../model/repository.ts';

/** A live resource. Deleting and recreating it changes `id`. */
export interface Resource {
  readonly id: string;
  readonly value: string;
}

export type Resources = ReadonlyMap<string, Resource>;

/** The run at work, and what was asked of it. */
export interface Actor {
  readonly run: string;
  readonly repository: Repository;
  readonly environment: string;
  readonly scope: string;
  readonly plan: string;
  /** Only on an installation. */
  readonly commit?: Commit | undefined;
  readonly purpose?: PurposeName;
  readonly startedBy?: string | undefined;
  /** It has failed, and is taking back its own writes. */
  readonly rollsBack?: boolean;
  /**
   * `close` is the removal of a closed pull request or deleted branch; `destroy` is the command. `withhold` is the
   * removal of a preview that the policy no longer allows. `repair` is a line's `reconcile` after a rollback.
   */
  readonly does:
    | 'apply'
    | 'rollback'
    | 'repair'
    | 'close'
    | 'withhold'
    | 'destroy'
    | 'prune'
    | 'undo'
    | 'forget'
    | 'move'
    | 'read';
  /** The line that a `forget` is limited to. */
  readonly only?: string | undefined;
  readonly recreates: readonly string[];
  /** The lines of a rollback's `--include`. */
  readonly includes?: readonly string[] | undefined;
  readonly adopts: boolean;
  /** It has passed its checks and its approval. */
  readonly writing: boolean;
}

export interface Result {
  readonly actor: Actor;
  readonly commit: Commit | undefined;
  readonly report: RunReport;
  /** What the CLI prints for it. */
  text(): string;
}

/** The drift report of a scan. */
export interface Scan {
  readonly run: string;
  readonly plan: string;
  readonly environment: string;
  /** The lines that it tried to read. Default: all. */
  readonly lines?: readonly string[];
  readonly records: readonly DriftRecord[];
}

export interface Watcher {
  /** Called after each piece of work, with the resources as they are then. */
  worked(actor: Actor | undefined, resources: Resources): void;
  /** A run has ended or paused. */
  reported(result: Result): void;
  scanned(scan: Scan): void;
  /** Lockkeeper has written the dashboard's body. */
  shown(body: string): void;
  /** A step's trouble has met an apply or a scan. */
  struck(trouble: Trouble, actor: Actor | undefined): void;
  /** A run with this purpose has begun. The CLI tells only of plans and clean-ups, which have purposes of their own there. */
  started(purpose: PurposeName): void;
  /** A command ended without a run, or a function logged an error. */
  refused(problem: Pick<Problem, 'code' | 'message'>): void;
}

/** The other ways into an installation, for its first repository. Webhooks wait for `work`. */
export interface Channels {
  shaOf(commit: Commit): string;
  /** Comments `/lockkeeper` and the words. */
  comment(pullRequest: number, words: readonly string[], user: Person, delivered?: () => void): void;
  /** Presses a button whose check or value names `about`, if there is one. */
  press(channel: 'check' | 'slack', label: string, about: string, user: Person): Promise<boolean>;
  /** Presses a button in the console. */
  console(action: ConsoleAction, user: Person): Promise<void>;
  /** Presses Re-run. @returns the check's name, if the commit has one that has ended. */
  rerun(commit: Commit, environment: string, pick: number, user: Person): string | undefined;
  /** Selects a checkbox of the dashboard. @returns its kind, if there is one. */
  tick(environment: string, pick: number, user: Person): string | undefined;
  /** Edits a variable at the provider. */
  setVariable(id: string, value: string): void;
  /** What `lockkeeper status --json` prints. */
  status(): Promise<readonly EnvironmentStatus[]>;
}

export interface Host {
  readonly channels?: Channels;
  resources(): Resources;
  /** @returns whether the target has changed. */
  editByHand(edit: HandEdit): boolean;
  /** Makes the change at the code host. Its webhook or CI job waits for `work`. */
  publish(repository: Repository, event: RepositoryEvent, user?: Person): void;
  /** Runs a command line, without the program's name, in a checkout of the branch. An installation calls `accepted` unless it refuses. */
  command(
    repository: Repository,
    branch: Branch,
    words: readonly string[],
    user: Person,
    accepted?: () => void,
  ): Promise<void>;
  /** Delivers up to `count` webhooks, messages or jobs: in order, or shuffled. */
  work(count: number, random: Random | undefined): Promise<void>;
  /** Queues an earlier webhook or job again. */
  redeliver(pick: number): void;
  /** Queues the clean-up of closed pull requests and deleted branches. */
  night(): Promise<void>;
  /** Only on an installation: deletes the repository at the code host. @returns its id. */
  remove?(repository: Repository): string;
  /** Only on a host with a sweep: finishes its work, lets the idle period of previews pass and queues a sweep. */
  idle?(): Promise<void>;
  /** Only on a host with a clock of its own, in epoch ms. */
  now?(): number;
  /** Lets time pass, with its deliveries and sweeps. */
  pass?(minutes: number): Promise<void>;
  /** Only on a host with webhooks: loses those that `act` causes. */
  losing?(act: () => Promise<void>): Promise<void>;
  /** Only for the CLI: the providers refuse every write of `act`. */
  refusing?(act: () => Promise<void>): Promise<void>;
  /** Only on an installation: reports a check of the first repository. Its webhook waits for `work`. */
  reportCi?(report: CiReport): void;
  /** Only on a host with fake tools: sets the trouble of the work that follows. */
  trouble?(trouble: Trouble | undefined): void;
  /** If a webhook was lost, runs two sweeps and checks that every branch has its run. */
  converge?(random: Random | undefined): Promise<void>;
  close(): Promise<void>;
}

export type OpenHost = (repositories: readonly Repository[], watcher: Watcher) => Promise<Host>;
