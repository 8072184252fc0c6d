import { orUndefined } from '../../../../shared/errors/error.ts';
import { parseRun } from '../../../../shared/model/run/run-codec.ts';
import { openDatabase } from '../../../../shared/platform/sqlite/database.ts';
import type { Sender } from '../../../../shared/platform/sqlite/queues.ts';
import { count } from '../../../../shared/render/text/labels.ts';
import { runKey } from '../../../../shared/table/keys.ts';
import type { Context } from '../../model/context.ts';
import { isReadingRun } from '../../model/read-only.ts';
import { databaseFile } from './migration/migrate.ts';
import { handshake, lockFolder, releaseOnFailure, unlockFolder } from './state/folder-lock.ts';
import { createLocalStore, type LocalStore } from './state/store.ts';
import { startWorkers, type WorkerOptions, type Workers } from './workers/workers.ts';

/** This process's use of a state folder for writing. Every process writes to the database, but only the lock holder runs workers. */
export interface Connection {
  readonly store: LocalStore;
  /** When this process started its workers, in epoch ms. Undefined while another process runs them. @throws if the workers or a takeover failed. */
  workingSince(): number | undefined;
  /** When the current workers started, here or in another process, in epoch ms. Jobs that were running before then are lost. */
  workersSince(): number;
  /** Set once the database has failed because of the disk. */
  diskFailure(): Error | undefined;
  /** Lets the workers also process what earlier commands left unfinished. */
  resumeBacklog(): void;
  /** `drain` first waits for attached commands and queued control steps. After `abandon`, an attached command takes over. */
  close(how: 'drain' | 'abandon'): Promise<void>;
}

/** @throws LockkeeperError STATE_FOLDER; Interrupted */
export async function connect(
  options: WorkerOptions & { readonly command: string },
  context: Context,
): Promise<Connection> {
  const { folder, command } = options;
  const { note } = context.reporter;
  let lock = await lockFolder(folder, command, context);
  const database = await releaseOnFailure(lock, () => openDatabase(databaseFile(folder)));
  const store = createLocalStore(database, context);
  let workers: Workers | undefined;
  let takeover: Promise<void> | undefined;
  let failure: unknown;
  let closing = false;
  let readOnly = context.readOnly === true;
  const skipsBacklog = (): boolean => readOnly;
  function resumeBacklog(): void {
    readOnly = false;
    store.queues.admitOnly(undefined);
  }
  /** Another process queues work for a run that writes only if its command writes, and that may wait for any unfinished run. */
  async function admits(id: string, sender: Sender): Promise<boolean> {
    const item = await store.table.get(runKey(id));
    const run = item?.['item'] === 'run' ? orUndefined(() => parseRun(item)) : undefined;
    if (run && isReadingRun(run)) return true;
    if (sender === 'other') resumeBacklog();
    return false;
  }
  const fail = (error: unknown): void => {
    failure ??= error;
  };

  async function join(): Promise<void> {
    if (lock.held) {
      if (readOnly) store.queues.admitOnly(admits);
      workers = await startWorkers(store, options, context, { onError: fail, skipsBacklog });
      return lock.share(handshake());
    }
    // In backticks, the other process's command would get this one's flags.
    note(
      `Using the workers of ${lock.holder.command} (process ${lock.holder.pid}), with the credentials of that process.`,
    );
    void lock.closed.then(() => {
      if (!closing) takeover = takeOver().catch(fail);
    });
  }

  async function takeOver(): Promise<void> {
    lock = await lockFolder(folder, command, context);
    if (lock.held)
      note(
        'The command that ran the workers has ended. Taking over. If its run is unfinished, the next apply resumes it.',
      );
    await join();
  }

  async function close(how: 'drain' | 'abandon'): Promise<void> {
    closing = true;
    await takeover;
    try {
      if (how === 'drain' && lock.held && workers) {
        if (lock.attached() > 0)
          note(`Waiting for ${count(lock.attached(), 'other command')} in this folder to finish.`);
        await lock.alone();
        await workers.drain();
      }
      await workers?.stop();
    } finally {
      database.close();
      await unlockFolder(lock);
    }
  }

  await join().catch((error: unknown) => close('abandon').then(() => Promise.reject(database.diskFailure() ?? error)));
  return {
    store,
    close,
    diskFailure: database.diskFailure,
    workersSince: () => (lock.held ? (workers?.since ?? 0) : Date.parse(lock.holder.startedAt)),
    resumeBacklog,
    workingSince() {
      const error = database.diskFailure() ?? failure;
      if (error !== undefined) throw error;
      return workers?.since;
    },
  };
}
