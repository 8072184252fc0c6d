import { randomUUID } from 'node:crypto';
import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Objects } from '../../../shared/ports/objects.ts';
import type { ToolPurpose } from '../../../shared/ports/tool-runner.ts';

/** Untrusted storage: other jobs can write to it, and objects expire. */
export interface CacheStore {
  get(name: string): Promise<string | undefined>;
  put(name: string, body: string): Promise<void>;
}

/** Shares the mailboxes' prefix, and with it their permissions and expiry. */
export function bucketStore(objects: Pick<Objects, 'get' | 'put'>, purpose: ToolPurpose): CacheStore {
  const prefix = `tools/${purpose}/cache/`;
  return {
    get: async (name) => (await objects.get(prefix + name))?.body,
    async put(name, body) {
      const found = await objects.get(prefix + name);
      await objects.put(prefix + name, body, found ? { ifMatch: found.etag } : { ifAbsent: true });
    },
  };
}

export const lifetimeMs = 2 * 24 * 3_600_000;

/** For local runs, whose bucket is the state database. Each write removes expired files. */
export function folderStore(folder: string): CacheStore {
  async function removeIfExpired(file: string): Promise<void> {
    if ((await stat(file)).mtimeMs < Date.now() - lifetimeMs) await rm(file);
  }
  return {
    get: (name) => readFile(join(folder, name), 'latin1').catch(() => undefined),
    async put(name, body) {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await Promise.allSettled((await readdir(folder)).map((one) => removeIfExpired(join(folder, one))));
      const partial = join(folder, randomUUID());
      await writeFile(partial, body, { encoding: 'latin1', mode: 0o600 });
      await rename(partial, join(folder, name));
    },
  };
}
