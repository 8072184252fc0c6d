/**
 * Caches each provider that the lock file pins. The tool checks a cached one against the lock file before every command that runs it, so
 * `init` need not. If that check fails, `init` runs again and downloads it.
 */
import { existsSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { optionalText } from '../../../../shared/iac/terraform/configuration/module-files.ts';
import type { CacheEntry } from '../../cache/download-cache.ts';
import type { UnpackedCache } from '../../cache/unpacked.ts';
import type { StackContext } from '../../stack/driver.ts';
import { jobFolder } from '../../stack/stack-folder.ts';
import type { Calls } from '../calls/calls.ts';
import {
  canGoWithoutProviders,
  type LockedProvider,
  lockedProviders,
  lockFileOf,
  withHashes,
} from '../calls/locked-providers.ts';
import { runInit } from './prepare.ts';

type CachedProvider = LockedProvider & CacheEntry;

const platform = `${process.platform}_${process.arch === 'x64' ? 'amd64' : process.arch}`;

/**
 * The id is the list of accepted checksums, so an entry serves only lock files that would accept its download. Without any, the tool would
 * verify nothing.
 */
const providersOf = (job: StackContext, { data }: Calls): CachedProvider[] =>
  lockedProviders(job)
    .filter(({ hashes }) => hashes !== '')
    .map((provider) => ({
      ...provider,
      label: `${provider.address} ${provider.version}`,
      id: provider.hashes,
      folder: join(data, 'providers', provider.address, provider.version, platform),
    }));

/** Whether `init` may pass over cached providers. With `-upgrade` it chooses their versions anew. */
const canSkipInstall = (job: StackContext): boolean =>
  canGoWithoutProviders(job) &&
  !['TF_CLI_ARGS', 'TF_CLI_ARGS_init'].some((name) => job.work.environment[name]?.includes('-upgrade'));

/** Restores providers before `init`, and saves the missing ones after it, before any of them has run. */
export async function withCachedProviders<T>(job: StackContext, calls: Calls, init: () => Promise<T>): Promise<T> {
  const { cache } = job;
  if (!cache || existsSync(join(calls.data, 'providers'))) return init();
  const skips = canSkipInstall(job);
  const unpacked = skips ? job.unpacked : undefined;
  // Packing a provider takes longer than a plan, and serves nobody where the unpacked one lasts.
  const packed = unpacked?.lasts === 'days' ? undefined : cache;
  const providers = providersOf(job, calls);
  const release = await unpacked?.claim(providers);

  async function restore(provider: CachedProvider): Promise<CachedProvider[]> {
    const linked = unpacked?.link(provider);
    const hashes = linked ?? (await packed?.restore(provider));
    if (hashes === undefined) return [];
    acceptHashes(job, provider, hashes);
    if (linked === undefined) await unpacked?.keep(provider, hashes, 'copy');
    return [provider];
  }

  async function save(provider: CachedProvider, hashes: string): Promise<void> {
    // Terragrunt links providers from the job's home folder. A link to a mirror outside the job needs no copy.
    const entry = { ...provider, folder: realpathSync(provider.folder) };
    const isOwn = entry.folder.startsWith(`${jobFolder(job)}/`);
    await unpacked?.keep(entry, hashes, isOwn ? 'copy' : 'link');
    if (isOwn) await packed?.save(entry, hashes);
  }

  try {
    const restored = (await Promise.all(providers.map(restore))).flat();
    const missing = providers.filter((provider) => !restored.includes(provider));
    if (missing.length === 0) release?.();
    if (skips && restored.length > 0) skipInstall(job, calls, restored, unpacked);
    const result = await init();
    const installed = new Map(lockedProviders(job).map(({ address, hashes }) => [address, hashes]));
    await Promise.all(
      missing
        .filter(({ folder }) => existsSync(folder))
        .map((provider) => save(provider, installed.get(provider.address) ?? '')),
    );
    return result;
  } finally {
    release?.();
  }
}

/** A lock file from another platform can verify only the zip. Adds the checksum that `init` derived from that zip. */
function acceptHashes(job: StackContext, { block, id }: CachedProvider, hashes: string): void {
  if (hashes === id) return;
  const accepting = withHashes(block, hashes);
  writeFileSync(lockFileOf(job), optionalText(lockFileOf(job)).replace(block, accepting));
}

function skipInstall(
  job: StackContext,
  calls: Calls,
  restored: readonly CachedProvider[],
  unpacked: UnpackedCache | undefined,
): void {
  const lock = optionalText(lockFileOf(job));
  calls.assumeInstalled({
    addresses: restored.map(({ address }) => address),
    async install(errors, init) {
      // A lock file that contradicts the configuration says nothing against the cache.
      const faulty = errors.includes('Inconsistent dependency') ? [] : restored;
      await Promise.all(
        faulty.flatMap((provider) => (errors.includes(provider.address) ? (unpacked?.drop(provider) ?? []) : [])),
      );
      job.log.append('The cached providers cannot be used. Installing them again.');
      // `init` would write through a link, into the cache or a mirror.
      for (const { folder } of restored) rmSync(folder, { recursive: true, force: true });
      writeFileSync(lockFileOf(job), lock);
      await runInit(job, calls, ...init);
    },
  });
}
