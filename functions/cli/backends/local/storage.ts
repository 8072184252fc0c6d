import { named } from '../../../../events/command-spelling.ts';
import { codedError } from '../../../../shared/errors/error.ts';
import { createDatabase, openDatabase } from '../../../../shared/platform/sqlite/database.ts';
import { inCi } from '../../checkout/git/ci-variables.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import type { Context } from '../../model/context.ts';
import { isReadingCommand } from '../../model/read-only.ts';
import type { RecoverableSession, Session } from '../../model/session.ts';
import type { Connection } from './connection.ts';
import { isFolderHeld } from './lock/lock-file.ts';
import { readLock } from './lock/lock-record.ts';
import { databaseFile, hasState, isMigrated } from './migration/migrate.ts';
import { lockFolder, unlockFolder } from './state/folder-lock.ts';
import type { LocalStorage, StorageOptions } from './state/local-storage.ts';
import { createStateFolder, findStateFolder } from './state/state-folder.ts';
import { createLocalStore } from './state/store.ts';

export type { LocalStorage, StorageOptions };

/** How often a command checks its run. Local reads cost microseconds. */
export const localPollMs = 20;

/** By state folder. Overlapping calls share a connection and the last one closes it, so none waits for another's run. */
const connections = new Map<string, { readonly opening: Promise<Connection>; users: number }>();

/** The state in PostgreSQL if `LOCKKEEPER_STATE_URL` is set, and otherwise the state folder. */
export function createStorage(options: StorageOptions, context: Context): LocalStorage {
  const url = stateUrlOf(options, context.environment);
  if (url === undefined) {
    if (!options.sim) assertUrlNotLost(context.environment);
    return createFolderStorage(options, context);
  }
  let storage: Promise<LocalStorage> | undefined;
  const load = (): Promise<LocalStorage> => {
    const copy = options.stored?.copy;
    storage ??= copy
      ? import('./review/storage.ts').then((one) => one.createReviewStorage(url, copy, options, context))
      : import('./postgres/storage.ts').then((one) => one.createPostgresStorage(url, options, context));
    return storage;
  };
  return {
    read: async (use) => (await load()).read(use),
    isAttended: async (store, run) => (await load()).isAttended(store, run),
    write: async (gitFolder, use) => (await load()).write(gitFolder, use),
  };
}

/** A CI host passes a secret that the job may not read as an empty variable. The job must not go on without its state. */
export function assertUrlNotLost(environment: Context['environment']): void {
  const isExpected =
    (environment['LOCKKEEPER_STATE'] ?? environment['LOCKKEEPER_STATE_URL']) !== undefined ||
    Boolean(environment['LOCKKEEPER_STATE_KEY']);
  if (!isExpected || !inCi(environment)) return;
  throw codedError(
    'STATE_DATABASE',
    `LOCKKEEPER_STATE${environment['LOCKKEEPER_STATE'] === undefined ? '_URL' : ''} is empty or missing in this CI job.`,
    'Check the secret’s name, and that this job may read it: jobs of forks and bots usually may not. To use a state folder, unset LOCKKEEPER_STATE, LOCKKEEPER_STATE_URL and LOCKKEEPER_STATE_KEY.',
  );
}

function createFolderStorage(options: StorageOptions, context: Context): LocalStorage {
  const { command, stateDir, sim } = options;
  return {
    async read(use) {
      const folder = findStateFolder(context.cwd, stateDir, sim);
      const exists = folder !== undefined && hasState(folder);
      if (exists && !isMigrated(folder)) await unlockFolder(await lockFolder(folder, command, context));
      const database = exists ? openDatabase(databaseFile(folder)) : createDatabase(':memory:');
      try {
        return await use(createLocalStore(database, context));
      } finally {
        database.close();
      }
    },
    async isAttended(_store, run) {
      const folder = findStateFolder(context.cwd, stateDir, sim);
      if (folder === undefined || !(await isFolderHeld(folder))) return false;
      const holder = readLock(folder)?.record;
      // A command that only reads serves the runs of those that attach to it, but none from before.
      const isReader = isReadingCommand(named(holder?.command.replace('lockkeeper ', '') ?? ''), {
        all: true,
        yes: true,
      });
      return !isReader || Date.parse(run.request.startedAt) >= Date.parse(holder?.startedAt ?? '');
    },
    async write(gitFolder, use) {
      const { connect } = await import('./connection.ts');
      const folder = createStateFolder(context.cwd, stateDir, sim);
      const shared = connections.get(folder) ?? {
        opening: connect({ ...options, folder, gitFolder }, context),
        users: 0,
      };
      connections.set(folder, shared);
      const isFirst = ++shared.users === 1;
      let connection: Connection | undefined;
      let ending: 'drain' | 'abandon' = 'abandon';
      try {
        connection = await shared.opening;
        if (!context.readOnly) connection.resumeBacklog();
        const result = await use(sessionsOn(connection, isFirst));
        ending = 'drain';
        return result;
      } catch (error) {
        throw connection?.diskFailure() ?? error;
      } finally {
        context.reporter.progress.clear();
        if (--shared.users === 0) {
          connections.delete(folder);
          await connection?.close(ending);
        }
      }
    },
  };
}

/** A call that joins running workers is like an attached command: the active runs that it finds were not interrupted. */
function sessionsOn({ store, workingSince, workersSince }: Connection, isFirst: boolean): RecoverableSession {
  const joinedWorkers = !isFirst && workingSince() !== undefined;
  return {
    current(): Session {
      return { store, holds: workingSince() !== undefined && !joinedWorkers, since: workersSince() };
    },
  };
}
