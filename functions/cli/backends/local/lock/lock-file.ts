import { randomBytes } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { codedError, type LockkeeperError } from '../../../../../shared/errors/error.ts';
import { isAlive, listens, processStart } from '../../../../../shared/platform/process-start.ts';
import { type Attachment, attach } from './attach.ts';
import { type HolderEndpoint, openHolderEndpoint } from './holder-endpoint.ts';
import { type Lock, type LockRecord, placeLock, readLock, releaseLock } from './lock-record.ts';

/** This process holds the state folder's lock. */
export interface Held extends Omit<HolderEndpoint, 'close'> {
  readonly held: true;
  /** Releases the lock, even if commands are attached. Call it after stopping the workers. */
  release(): Promise<void>;
}

/** Another process holds the lock, and this one uses its workers. */
export interface Attached extends Attachment, HeldByOther {}

export interface HeldByOther {
  readonly held: false;
  readonly holder: LockRecord;
}

/**
 * Locks the folder unless a live process holds it. The file `lock.<n>` records the holder and its port. If the holder has died, exactly one
 * contender takes over.
 */
export async function acquireFolder(folder: string, { command }: { command: string }): Promise<Held | HeldByOther> {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const found = readLock(folder);
  if (found && (await isHeld(found.record))) return { held: false, holder: found.record };

  const token = randomBytes(16).toString('hex');
  const endpoint = await openHolderEndpoint(token);
  const start = processStart(process.pid);
  const record: LockRecord = {
    pid: process.pid,
    startedAt: new Date().toISOString(),
    command,
    port: endpoint.port,
    token,
    ...(start === undefined ? {} : { processStart: start }),
    released: false,
  };
  for (;;) {
    const current = readLock(folder);
    if (current && (await isHeld(current.record))) {
      await endpoint.close();
      return { held: false, holder: current.record };
    }
    const own: Lock = { number: (current?.number ?? 0) + 1, record };
    if (placeLock(folder, own)) {
      return { held: true, ...endpoint, release: () => releaseFolder(folder, own, endpoint) };
    }
  }
}

async function releaseFolder(folder: string, own: Lock, endpoint: HolderEndpoint): Promise<void> {
  releaseLock(folder, own);
  await endpoint.close();
}

/**
 * Locks the folder or attaches to its holder, waiting if the holder is shutting down.
 * @throws LockkeeperError STATE_FOLDER if the holder neither responds nor exits within `withinMs`.
 */
export async function acquireOrAttach(
  folder: string,
  options: { command: string; withinMs?: number },
): Promise<Held | Attached> {
  const end = Date.now() + (options.withinMs ?? 30_000);
  for (;;) {
    const answer = await acquireFolder(folder, options);
    if (answer.held) return answer;
    const attachment = await attach(answer.holder);
    if (attachment) return { held: false, holder: answer.holder, ...attachment };
    if (Date.now() > end) throw folderBusyError(folder, answer.holder);
    await setTimeout(20);
  }
}

/** Whether a live process holds the folder's lock. Takes no lock itself. */
export async function isFolderHeld(folder: string): Promise<boolean> {
  const lock = readLock(folder);
  return lock !== undefined && isHeld(lock.record);
}

/** Without a process start time to detect pid reuse, checks whether the holder's port is listening. */
async function isHeld(record: LockRecord): Promise<boolean> {
  if (record.released || !isAlive(record.pid, record.processStart)) return false;
  return record.processStart !== undefined || (await listens(record.port));
}

function folderBusyError(folder: string, { pid, startedAt, command }: LockRecord): LockkeeperError {
  const message = `${folder} is in use by process ${pid} (${command}, since ${startedAt}), which is not responding`;
  return codedError('STATE_FOLDER', message, 'Stop that process, or use another folder with --state-dir.');
}
