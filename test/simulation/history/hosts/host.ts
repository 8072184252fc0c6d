/** What the player needs from a place where Lockkeeper runs, and what it learns from there. */
import type { Problem } from '../../../../shared/errors/error.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import type { Random } from '../../interleaving/random.ts';
import type { RepositoryEvent, Trouble } from '../model/moves.ts';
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
  readonly rollsBack?: boolean;
  /**
   * `close` is the removal of a closed pull request or deleted branch; `destroy` is the command. `withhold` is the
   * removal of a preview that the policy no longer allows.
   */
  readonly does: 'apply' | 'close' | 'withhold' | 'destroy' | 'prune' | 'undo' | 'forget' | 'move' | 'read';
  /** The line that a `forget` is limited to. */
  readonly only?: string | undefined;
  readonly recreates: readonly string[];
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

export interface Watcher {
  /** Called after each piece of work, with the resources as they are then. */
  worked(actor: Actor | undefined, resources: Resources): void;
  /** A run has ended or paused. */
  reported(result: Result): void;
  /** A step's trouble has met an apply. */
  struck(trouble: Trouble): void;
  /** A command ended without a run, or a function logged an error. */
  refused(problem: Pick<Problem, 'code' | 'message'>): void;
}

export interface Host {
  resources(): Resources;
  /** Makes the change at the code host. Its webhook or CI job waits for `work`. */
  publish(repository: Repository, event: RepositoryEvent): void;
  /** Runs a command line, without the program's name, in a checkout of the branch. */
  command(repository: Repository, branch: Branch, words: readonly string[], user: 'kim' | 'robin'): Promise<void>;
  /** Delivers up to `count` webhooks, messages or jobs: in order, or shuffled. */
  work(count: number, random: Random | undefined): Promise<void>;
  /** Queues an earlier webhook or job again. */
  redeliver(pick: number): void;
  /** Queues the clean-up of closed pull requests and deleted branches. */
  night(): Promise<void>;
  /** Only on a host with a sweep: finishes its work, lets the idle period of previews pass and queues a sweep. */
  idle?(): Promise<void>;
  /** Only on a host with a clock of its own, in epoch ms. */
  now?(): number;
  /** Lets time pass, with its deliveries and sweeps. */
  pass?(minutes: number): Promise<void>;
  /** Only on a host with webhooks: loses those that `act` causes. */
  losing?(act: () => Promise<void>): Promise<void>;
  /** Only on a host with fake tools: sets the trouble of the work that follows. */
  trouble?(trouble: Trouble | undefined): void;
  /** If a webhook was lost, runs two sweeps and checks that every branch has its run. */
  converge?(random: Random | undefined): Promise<void>;
  close(): Promise<void>;
}

export type OpenHost = (repositories: readonly Repository[], watcher: Watcher) => Promise<Host>;
