/**
 * Caches folders between jobs. An entry is a gzipped tar in encrypted parts, and an index that is written last. The job's cache key names and
 * authenticates the index, which holds the keys of the parts. Without that key, an entry can be neither found nor forged.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { createHmac, randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { lstatSync, mkdirSync, mkdtempSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { decryptObject, encryptObject } from '../../../shared/iac/jobs/encrypted-object.ts';
import type { EncryptedObjectRef } from '../../../shared/model/iac/tool-work.ts';
import { decrypt, encrypt } from '../../../shared/secrets/encryption.ts';
import { encryptionKey } from '../../../shared/secrets/keys.ts';
import type { ToolLog } from '../diagnostics/tool-log.ts';
import type { CacheStore } from './store.ts';

export interface CacheEntry {
  /** Shown in the tool output. */
  readonly label: string;
  /** Everything else that determines the folder's contents. */
  readonly id: string;
  readonly folder: string;
}

/** Neither method throws: without the cache, the tool downloads what it needs. */
export interface DownloadCache {
  /** Creates the folder whole or not at all. Returns the entry's metadata, or undefined on a miss. */
  restore(entry: CacheEntry): Promise<string | undefined>;
  /** Ignores a missing folder. */
  save(entry: CacheEntry, metadata?: string): Promise<void>;
}

export interface CacheOptions {
  readonly store: CacheStore;
  readonly key: string;
  /** A private folder on the same file system as the entries. */
  readonly staging: string;
  readonly log: Pick<ToolLog, 'append'>;
  readonly signal: AbortSignal;
}

interface Index {
  readonly parts: readonly EncryptedObjectRef[];
  readonly metadata: string;
}

const partBytes = 8 * 1024 * 1024;
const maxParts = 128;
const chunkSize = 1024 * 1024;
/** How long a job's claim to upload an entry keeps other jobs from uploading it too. */
const uploadMs = 2 * 60_000;

export const entryName = (key: string, { label, id }: CacheEntry): string =>
  createHmac('sha256', key)
    .update(JSON.stringify([process.platform, process.arch, label, id]))
    .digest('hex');

export function openDownloadCache({ store, key, staging, log, signal }: CacheOptions): DownloadCache {
  const indexKey = encryptionKey(key, randomBytes);

  async function restore(entry: CacheEntry): Promise<string | undefined> {
    const name = entryName(key, entry);
    const body = await store.get(name);
    if (body === undefined) return undefined;
    const { parts, metadata } = JSON.parse(decrypt(indexKey, body, name)) as Index;
    const unpacked = mkdtempSync(join(staging, 'cache-'));
    // Without --ignore-zeros, tar can exit at the end-of-archive marker before its input is closed, which fails the pipeline.
    await withTar(['--ignore-zeros', '-xf', '-'], unpacked, ({ stdin }) =>
      pipeline(readParts(store, parts), createGunzip({ chunkSize }), stdin, { signal }),
    );
    mkdirSync(dirname(entry.folder), { recursive: true });
    renameSync(unpacked, entry.folder);
    log.append(`Restored ${entry.label} from the cache.`);
    return metadata;
  }

  async function save(entry: CacheEntry, metadata = ''): Promise<void> {
    const name = entryName(key, entry);
    if (!lstatSync(entry.folder, { throwIfNoEntry: false })?.isDirectory()) return;
    // The stacks of one run miss the same providers together. A lost race only repeats the upload.
    if (Number(await store.get(`${name}.upload`)) > Date.now()) return;
    await store.put(`${name}.upload`, String(Date.now() + uploadMs));
    const upload = (archive: AsyncIterable<Buffer>): Promise<EncryptedObjectRef[]> => writeParts(store, archive);
    const parts = await withTar(['-cf', '-', '.'], entry.folder, ({ stdout }) =>
      pipeline(stdout, createGzip({ level: 1, chunkSize }), upload, { signal }),
    );
    await store.put(name, encrypt(indexKey, JSON.stringify({ parts, metadata } satisfies Index), name));
  }

  return {
    restore: (entry) =>
      restore(entry).catch(
        () => void log.append(`Ignored the cached ${entry.label}: it is unavailable or was altered.`),
      ),
    save: (entry, metadata) => save(entry, metadata).catch(() => log.append(`Could not cache ${entry.label}.`)),
  };
}

async function withTar<T>(
  args: readonly string[],
  cwd: string,
  use: (tar: ChildProcessWithoutNullStreams) => Promise<T>,
): Promise<T> {
  const tar = spawn('tar', args, { cwd, env: { PATH: '/usr/bin:/bin' } });
  tar.stderr.resume();
  const [[exit], result] = await Promise.all([once(tar, 'close'), use(tar)]).finally(() => tar.kill());
  if (exit !== 0) throw new Error(`tar exited with ${exit}`);
  return result;
}

async function* readParts(store: CacheStore, parts: readonly EncryptedObjectRef[]): AsyncGenerator<Buffer> {
  for (const part of parts) yield decryptObject((await store.get(part.object)) ?? '', part);
}

async function writeParts(store: CacheStore, archive: AsyncIterable<Buffer>): Promise<EncryptedObjectRef[]> {
  const parts: EncryptedObjectRef[] = [];
  for await (const bytes of inParts(archive)) {
    if (parts.length === maxParts) throw new Error('the folder is too large to cache');
    const { body, opens } = encryptObject(randomUUID(), bytes, randomBytes);
    await store.put(opens.object, body);
    parts.push(opens);
  }
  return parts;
}

async function* inParts(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const pending: Buffer[] = [];
  let size = 0;
  for await (const chunk of chunks) {
    pending.push(chunk);
    size += chunk.length;
    if (size < partBytes) continue;
    yield Buffer.concat(pending.splice(0));
    size = 0;
  }
  if (size > 0) yield Buffer.concat(pending);
}
