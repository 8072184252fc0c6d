/**
 * Keeps downloads unpacked on the job's machine, for jobs to use in place. The job's cache key names and authenticates an entry's
 * index, which is written last, but not its files: only a download that the tool verifies before each use belongs here.
 */
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { constants, existsSync, mkdirSync, readFileSync, symlinkSync, utimesSync } from 'node:fs';
import { access, cp, mkdir, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { orUndefined } from '../../../shared/errors/error.ts';
import { decrypt, encrypt } from '../../../shared/secrets/encryption.ts';
import { encryptionKey } from '../../../shared/secrets/keys.ts';
import { type CacheEntry, type CacheOptions, entryName } from './download-cache.ts';
import { lifetimeMs } from './store.ts';

/** Where the entries are: in the local cache folder, or in a folder that ends with a shared build. */
export interface UnpackedFolder {
  readonly lasts: 'days' | 'build';
  folder(): string;
}

/** No method throws: without the cache, the tool downloads what it needs. */
export interface UnpackedCache extends Pick<UnpackedFolder, 'lasts'> {
  /** Makes the entry's folder a link to the cached one. Returns the entry's metadata, or undefined on a miss. */
  link(entry: CacheEntry): string | undefined;
  /** Caches the entry's folder whole or not at all. @param how `link` refers to a folder that outlives the job. */
  keep(entry: CacheEntry, metadata: string, how: 'copy' | 'link'): Promise<void>;
  /** Makes the entry a miss. Its files stay until they expire, because other jobs may be running them. */
  drop(entry: CacheEntry): Promise<void>;
  /**
   * Waits for the other jobs of this process that are fetching one of the entries. Later jobs then wait for those that are still missing.
   * @returns the function that ends their wait.
   */
  claim(entries: readonly CacheEntry[]): Promise<() => void>;
}

interface Index {
  /** A folder beside the index, or an absolute path. */
  readonly files: string;
  readonly metadata: string;
}

const copying = { recursive: true, verbatimSymlinks: true, mode: constants.COPYFILE_FICLONE };

/** By entry name. Settles when the job that fetches the entry has cached it or given up. */
const fetching = new Map<string, Promise<void>>();

/** The job that fetches may be stuck on something else, such as its backend. */
const longestWaitMs = 60_000;

const remove = (path: string): Promise<void> => rm(path, { recursive: true, force: true }).catch(() => undefined);

export function openUnpackedCache(
  { lasts, folder }: UnpackedFolder,
  { key, log, signal }: Pick<CacheOptions, 'key' | 'log' | 'signal'>,
): UnpackedCache {
  const indexKey = encryptionKey(key, randomBytes);
  const indexOf = (entry: CacheEntry): string => join(folder(), entryName(key, entry));

  function find(entry: CacheEntry): Index | undefined {
    const index = orUndefined(
      (): Index => JSON.parse(decrypt(indexKey, readFileSync(indexOf(entry), 'utf8'), entryName(key, entry))),
    );
    return index && existsSync(resolve(folder(), index.files)) ? index : undefined;
  }

  function link(entry: CacheEntry): string | undefined {
    const index = find(entry);
    if (index === undefined) return undefined;
    const files = resolve(folder(), index.files);
    // An entry expires two days after its last use, so never under a running job.
    for (const path of [indexOf(entry), ...(isAbsolute(index.files) ? [] : [files])])
      utimesSync(path, new Date(), new Date());
    mkdirSync(dirname(entry.folder), { recursive: true });
    symlinkSync(files, entry.folder);
    log.append(`Linked ${entry.label} from the cache.`);
    return index.metadata;
  }

  async function keep(entry: CacheEntry, metadata: string, how: 'copy' | 'link'): Promise<void> {
    await mkdir(folder(), { recursive: true, mode: 0o700 });
    await removeExpired(folder());
    if (find(entry) !== undefined) return;
    const files = how === 'link' ? entry.folder : randomUUID();
    const partial = join(folder(), randomUUID());
    try {
      if (how === 'copy') {
        // On a `noexec` mount, every job would drop the copy and make another.
        await writeFile(partial, '', { mode: 0o700 });
        await access(partial, constants.X_OK);
        await cp(entry.folder, join(folder(), files), copying);
      }
      const index = JSON.stringify({ files, metadata } satisfies Index);
      await writeFile(partial, encrypt(indexKey, index, entryName(key, entry)));
      await rename(partial, indexOf(entry));
    } catch (error) {
      await Promise.all([partial, ...(how === 'copy' ? [join(folder(), files)] : [])].map(remove));
      throw error;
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
    const { promise, resolve: release } = Promise.withResolvers<void>();
    for (const name of own) fetching.set(name, promise);
    return () => {
      for (const name of own) if (fetching.get(name) === promise) fetching.delete(name);
      release();
    };
  }

  return {
    lasts,
    claim,
    link: (entry) => orUndefined(() => link(entry)),
    keep: (entry, metadata, how) =>
      keep(entry, metadata, how).catch(() => log.append(`Could not cache ${entry.label}.`)),
    drop: (entry) => remove(indexOf(entry)),
  };
}

/** Also removes what a crash left of a copy. */
async function removeExpired(folder: string): Promise<void> {
  async function removeIfExpired(path: string): Promise<void> {
    if ((await stat(path)).mtimeMs < Date.now() - lifetimeMs) await remove(path);
  }
  await Promise.allSettled((await readdir(folder)).map((name) => removeIfExpired(join(folder, name))));
}
