import type { Problem } from '../../../../../shared/errors/error.ts';
import type { Run } from '../../../../../shared/model/run/run.ts';
import type { Item } from '../../../../../shared/ports/table.ts';
import type { Store } from '../../../../queries/reader.ts';
import type { Names } from '../../../checkout/git/repository.ts';
import type { Target } from '../../../model/input.ts';
import type { RecoverableSession } from '../../../model/session.ts';

export interface StorageOptions extends Target {
  /** The command's name, shown to other processes that find the state folder in use. */
  readonly command: string;
  /** From `--wait`. */
  readonly wait?: boolean | undefined;
  /** The run that the command names. */
  readonly run?: string | undefined;
  /** For a state folder: the variables that give the repository the id that it has there. */
  readonly identity?: Readonly<Record<string, string | undefined>>;
  /** Set for a state in PostgreSQL. */
  readonly stored?: StoredRepository;
}

export interface StoredRepository {
  /** The id that its state is stored under. */
  readonly id: string;
  /** A command that writes records these. */
  readonly names?: Names;
  /** The host's id of this repository, if the state was first used by another. */
  readonly newHost?: string;
  /** Why this checkout may only read. */
  readonly refusal?: Error;
  /** The database has no state of it. */
  readonly warning?: Problem;
  /** With the review role: all that it reads of the state. */
  readonly copy?: readonly Item[];
}

/** The local backend's only access to its storage. Calls may overlap, in one process or several. */
export interface LocalStorage {
  /** Opens the state without workers. Takes the lock only to migrate, and creates no state folder. */
  read<T>(use: (store: Store) => Promise<T>): Promise<T>;
  /** Whether a live process executes an active run. `store` comes from `read`. */
  isAttended(store: Store, run: Run): Promise<boolean>;
  /** Opens the state, and executes queued work until `use` returns. `gitFolder` is the root of the repository. */
  write<T>(gitFolder: string, use: (sessions: RecoverableSession) => Promise<T>): Promise<T>;
}
