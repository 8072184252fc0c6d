import { setTimeout } from 'node:timers/promises';
import { type Attached, acquireOrAttach, type Held } from '../../../../../infra/local/lock-file.ts';
import { type LocalStack, startLocalStack } from '../../../../../infra/local/stack.ts';
import { LockkeeperError } from '../../../../../shared/errors/error.ts';
import type { Session } from '../../../model/session.ts';
import { createStore } from '../../store.ts';
import { fakeVariables, startFakeCloud } from '../fake-cloud.ts';
import { handlers } from './handlers.ts';
import { programs } from './programs.ts';
import { packagedTemplate, withConcurrency, withoutWorkers } from './template.ts';

export interface SessionOptions {
  /** The state folder, which must exist. */
  readonly folder: string;
  /** Shown to other processes that find the folder in use. */
  readonly command: string;
  /** Workers run only in a `write` session. */
  readonly purpose: 'write' | 'read';
  readonly sim: boolean;
  readonly gitFolder: string;
  readonly concurrency?: number;
  readonly note: (text: string) => void;
  /** Receives the emulator's debug log. */
  readonly log: (message: string, error?: unknown) => void;
}

/** Tells attached processes that this emulator has no workers. */
const readOnlyMarker = 'LOCKKEEPER_LOOKING_ONLY';

/** How long a writing command waits for a read-only command to release the folder. */
const readerTimeoutMs = 30_000;

/**
 * Locks the state folder and starts the emulator, or attaches to the process that holds the lock.
 * @throws LockkeeperError STATE_FOLDER, TEMPLATE_UNSUPPORTED
 */
export async function openSession(options: SessionOptions): Promise<Session> {
  const end = Date.now() + readerTimeoutMs;
  for (;;) {
    const lock = await acquireOrAttach(options.folder, { command: options.command });
    if (lock.held) return serve(lock, options);
    if (options.purpose === 'read' || lock.environment[readOnlyMarker] === undefined) return attach(lock, options);
    lock.detach();
    if (Date.now() > end) throw new LockkeeperError({ code: 'STATE_FOLDER', message: `${options.folder} is still in use by \`${lock.holder.command}\`.` });
    await setTimeout(50);
  }
}

async function serve(held: Held, options: SessionOptions): Promise<Session> {
  const since = Date.now();
  let emulator: Emulator | undefined;
  try {
    emulator = await startEmulator(options);
  } catch (error) {
    await held.release();
    throw error;
  }
  const { stack, stop } = emulator;
  const shared = { ...stack.functionEnvironment('run-controller'), ...(options.purpose === 'read' ? { [readOnlyMarker]: '1' } : {}) };
  held.share(shared);
  const abandon = async () => {
    await stop();
    await held.release();
  };
  return {
    holds: true,
    store: createStore(shared),
    since,
    async close() {
      if (held.attached() > 0)
        options.note(`Waiting for ${held.attached() === 1 ? 'another command' : `${held.attached()} other commands`} to finish using the local emulator.`);
      await held.alone();
      await abandon();
    },
    abandon,
  };
}

function attach(attached: Attached, { purpose, note }: SessionOptions): Session {
  const { holder, environment } = attached;
  if (purpose === 'write') {
    note(`Using the local emulator started by \`${holder.command}\` (process ${holder.pid}), with the credentials of that process.`);
  }
  const detach = async () => attached.detach();
  return { holds: false, store: createStore(environment), since: 0, close: detach, abandon: detach };
}

interface Emulator {
  readonly stack: LocalStack;
  readonly stop: () => Promise<void>;
}

async function startEmulator(options: SessionOptions): Promise<Emulator> {
  const { folder, purpose, sim, log } = options;
  const cloud = sim && purpose === 'write' ? await startFakeCloud(folder) : undefined;
  const source = cloud ? fakeVariables(cloud) : { SECRETS_SOURCE: 'environment' };
  try {
    const stack = await startLocalStack({
      template: templateFor(options),
      handlers,
      programs,
      folder,
      schedules: purpose === 'write',
      environment: { ...source, GIT_FOLDER: options.gitFolder },
      log,
    });
    const stop = async () => {
      await stack.stop();
      await cloud?.stop();
    };
    return { stack, stop };
  } catch (error) {
    await cloud?.stop();
    throw error;
  }
}

function templateFor({ purpose, concurrency }: SessionOptions) {
  const template = packagedTemplate();
  if (purpose === 'read') return withoutWorkers(template);
  return concurrency === undefined ? template : withConcurrency(template, concurrency);
}
