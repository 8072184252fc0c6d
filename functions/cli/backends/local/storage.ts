import { join } from 'node:path';
import type { Context } from '../../model/context.ts';
import type { Target } from '../../model/input.ts';
import type { RecoverableSession, Session, Store } from '../../model/session.ts';
import { createStateFolder, folderToRead } from './state-folder.ts';

export interface StorageOptions extends Target {
  /** The command's name, shown to other processes that find the state folder in use. */
  readonly command: string;
}

/** The local backend's only access to its storage. `gitFolder` is the root of the repository. */
export interface LocalStorage {
  /** Opens the state with no workers running. Creates no state folder. */
  read<T>(gitFolder: string, use: (store: Store) => Promise<T>): Promise<T>;
  /** Opens the state, and executes queued work until `use` returns. */
  write<T>(gitFolder: string, use: (sessions: RecoverableSession) => Promise<T>): Promise<T>;
}

/** Storage in a state folder, served by the local emulator. No other module imports `emulator/`. */
export function createStorage({ command, stateDir, sim, concurrency }: StorageOptions, { cwd, reporter: { note, progress }, log }: Context): LocalStorage {
  const open = async (purpose: 'read' | 'write', folder: string, gitFolder: string): Promise<Session> => {
    const { openSession } = await import('./emulator/session.ts');
    return openSession({ purpose, folder, gitFolder, command: `lockkeeper ${command}`, sim, note, log, ...(concurrency === undefined ? {} : { concurrency }) });
  };
  return {
    async read(gitFolder, use) {
      const { folder, leave } = folderToRead(cwd, stateDir, sim);
      let session: Session | undefined;
      try {
        session = await open('read', folder, gitFolder);
        return await use(session.store);
      } finally {
        await session?.close();
        leave();
      }
    },
    async write(gitFolder, use) {
      progress.show(`Starting the local emulator in ${sim ? join(stateDir, 'sim') : stateDir}`);
      const folder = createStateFolder(cwd, stateDir, sim);
      let session = await open('write', folder, gitFolder);
      const recover = async (): Promise<boolean> => {
        if (session.holds) return false;
        await session.abandon();
        note('The process that ran the local emulator has exited. Restarting the emulator.');
        session = await open('write', folder, gitFolder);
        return true;
      };
      try {
        const result = await use({ current: () => session, recover }).finally(() => progress.clear());
        await session.close();
        return result;
      } catch (error) {
        await session.abandon();
        throw error;
      }
    },
  };
}
