/**
 * Keeps downloads unpacked on the job's machine, for jobs to use in place. The job's cache key names an entry and authenticates its
 * metadata, but not its files: only a download that the tool verifies before each use belongs here.
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { constants, existsSync, mkdirSync, readFileSync, symlinkSync, utimesSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { orUndefined } from '../../../shared/errors/or-undefined.ts';
import { decrypt, encrypt } from '../../../shared/secrets/encryption.ts';
import { encryptionKey } from '../../../shared/secrets/keys.ts';
import { type CacheEntry, type CacheOptions, entryName } from './download-cache.ts';
import { lifetimeMs } from './store.ts';

/** Where the entries are: in the local cache folder, or in a folder that ends with a shared build. */
export interface UnpackedPlace {
  readonly lasts: 'days' | 'build';
  folder(): string;
}

/** No method throws: without the cache, the tool downloads what it needs. */
export interface UnpackedCache extends Pick<UnpackedPlace, 'lasts'> {
  /** Makes the entry's folder a link to the cached one. Returns the entry's metadata, or undefined on a miss. */
  link(entry: CacheEntry): string | undefined;
  /** Caches the entry's folder whole or not at all. @param how `link` refers to a folder that outlives the job. */
  keep(entry: CacheEntry, metadata: string, how: 'copy' | 'link'): Promise<void>;
  drop(entry: CacheEntry): Promise<void>;
  /**
   * Waits for the other jobs of this process that are fetching one of the entries. Later jobs then wait for those that are still missing.
   * @returns the function that ends their wait.
   */
  claim(entries: readonly CacheEntry[]): Promise<() => void>;
}

/** By entry name. Settles when the job that fetches the entry has cached it or given up. */
const fetching = new Map<string, Promise<void>>();

/** The job that fetches may be stuck on something else, such as its backend. */
const longestWaitMs = 60_000;

const remove = (path: string): Promise<void> => rm(path, { recursive: true, force: true }).catch(() => undefined);

export function openUnpackedCache(
  { lasts, folder }: UnpackedPlace,
  { key, log, signal }: Pick<CacheOptions, 'key' | 'log' | 'signal'>,
): UnpackedCache {
  const indexKey = encryptionKey(key, randomBytes);
  const pathOf = (entry: CacheEntry): string => join(folder(), entryName(key, entry));

  const find = (entry: CacheEntry): string | undefined =>
    orUndefined(() =>
      existsSync(join(pathOf(entry), 'files'))
        ? decrypt(indexKey, readFileSync(join(pathOf(entry), 'index'), 'utf8'), entryName(key, entry))
        : undefined,
    );

  function link(entry: CacheEntry): string | undefined {
    const metadata = find(entry);
    if (metadata === undefined) return undefined;
    // An entry expires two days after its last use, so never under a running job.
    utimesSync(pathOf(entry), new Date(), new Date());
    mkdirSync(dirname(entry.folder), { recursive: true });
    symlinkSync(join(pathOf(entry), 'files'), entry.folder);
    log.append(`Linked ${entry.label} from the cache.`);
    return metadata;
  }

  async function keep(entry: CacheEntry, metadata: string, how: 'copy' | 'link'): Promise<void> {
    await mkdir(folder(), { recursive: true, mode: 0o700 });
    await removeExpired(folder());
    if (find(entry) !== undefined) return;
    const partial = await mkdtemp(join(folder(), 'partial-'));
    try {
      const files = join(partial, 'files');
      if (how === 'link') await symlink(entry.folder, files);
      else await cp(entry.folder, files, { recursive: true, verbatimSymlinks: true, mode: constants.COPYFILE_FICLONE });
      await writeFile(join(partial, 'index'), encrypt(indexKey, metadata, entryName(key, entry)));
      // Another process may have been faster, and its jobs may be running that copy.
      if (find(entry) !== undefined) return;
      if (existsSync(pathOf(entry))) await remove(pathOf(entry));
      await rename(partial, pathOf(entry));
    } finally {
      await remove(partial);
    }
  }

  async function claim(entries: readonly CacheEntry[]): Promise<() => void> {
    const others = entries.flatMap((entry) => fetching.get(entryName(key, entry)) ?? []);
    // A job claims nothing while it waits, so two jobs never wait for each other.
    if (others.length > 0 && !signal.aborted)
      await Promise.race([
        Promise.all(others),
        once(signal, 'abort', { signal: AbortSignal.timeout(longestWaitMs) }).catch(() => undefined),
      ]);
    const missing = entries.filter((entry) => find(entry) === undefined).map((entry) => entryName(key, entry));
    const own = missing.filter((name) => !fetching.has(name));
    const { promise, resolve } = Promise.withResolvers<void>();
    for (const name of own) fetching.set(name, promise);
    return () => {
      for (const name of own) if (fetching.get(name) === promise) fetching.delete(name);
      resolve();
    };
  }

  return {
    lasts,
    claim,
    link: (entry) => orUndefined(() => link(entry)),
    keep: (entry, metadata, how) =>
      keep(entry, metadata, how).catch(() => log.append(`Could not cache ${entry.label}.`)),
    drop: (entry) => remove(pathOf(entry)),
  };
}

/** Also removes what a crash left of a copy. */
async function removeExpired(folder: string): Promise<void> {
  async function removeIfExpired(path: string): Promise<void> {
    if ((await stat(path)).mtimeMs < Date.now() - lifetimeMs) await remove(path);
  }
  await Promise.allSettled((await readdir(folder)).map((name) => removeIfExpired(join(folder, name))));
}
