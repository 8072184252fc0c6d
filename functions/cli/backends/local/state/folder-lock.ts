import { setTimeout } from 'node:timers/promises';
import { spelled } from '../../../../../events/command-spelling.ts';
import { codedError, diskFault, LockkeeperError } from '../../../../../shared/errors/error.ts';
import { definedFields } from '../../../../../shared/json/defined-fields.ts';
import { throwIfInterrupted } from '../../../../queries/interrupted.ts';
import type { Context } from '../../../model/context.ts';
import { loadedPlugins } from '../../loaded-plugins.ts';
import { type Attached, acquireOrAttach, type Held } from '../lock/lock-file.ts';
import { migrate } from '../migration/migrate.ts';
import { stateFolderError } from './state-folder.ts';

/** What a holder tells attached commands once its workers run. An older CLI sends its emulator's endpoints instead. */
export const handshake = (): Readonly<Record<string, string>> => ({
  LOCKKEEPER_STORAGE: 'sqlite',
  ...definedFields({ LOCKKEEPER_PLUGINS: loadedPlugins.digest }),
});

const olderCliTimeoutMs = 30_000;

/**
 * Locks the state folder or attaches to its holder, after waiting for one that is older or has other plugins to exit.
 * Either way the database then exists.
 * @throws LockkeeperError STATE_FOLDER; Interrupted
 */
export async function lockFolder(
  folder: string,
  command: string,
  { reporter, signal }: Pick<Context, 'reporter' | 'signal'>,
): Promise<Held | Attached> {
  const end = Date.now() + olderCliTimeoutMs;
  for (;;) {
    const lock = await acquireOrAttach(folder, { command: `lockkeeper ${spelled(command)}` }).catch(
      (error: unknown) => {
        throw error instanceof LockkeeperError ? error : stateFolderError(folder, error);
      },
    );
    if (lock.held) {
      await releaseOnFailure(lock, () => migrate(folder, reporter.note));
      return lock;
    }
    const differs = (name: string): boolean => lock.environment[name] !== handshake()[name];
    const isOlder = differs('LOCKKEEPER_STORAGE');
    // The holder's workers would run this command's lines with the holder's plugins.
    // mutation-point: plugins.shared-workers
    if (!isOlder && !differs('LOCKKEEPER_PLUGINS')) return lock;
    lock.detach();
    const kind = isOlder ? 'of another Lockkeeper version' : 'with other plugins in LOCKKEEPER_PLUGINS';
    const holder = `${lock.holder.command} (process ${lock.holder.pid}) ${kind}`;
    if (Date.now() > end)
      throw codedError('STATE_FOLDER', `${folder} is in use by ${holder}.`, 'Try again when it has finished.');
    reporter.progress.show(`Waiting for ${holder}`);
    throwIfInterrupted(signal);
    await setTimeout(200);
  }
}

/** A lock that the disk does not let go ends with this process. That must not hide the command's result. */
export async function unlockFolder(lock: Held | Attached): Promise<void> {
  if (!lock.held) return lock.detach();
  await lock.release().catch((error: unknown) => (diskFault(error) ? undefined : Promise.reject(error)));
}

export async function releaseOnFailure<T>(lock: Held | Attached, work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    await unlockFolder(lock);
    throw error;
  }
}
