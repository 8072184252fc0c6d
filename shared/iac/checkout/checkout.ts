/**
 * The stored source of a job: a gzipped tar whose pax global comment is JSON with the commit, the gaps and what is not committed.
 * Sources stored by earlier versions have no comment, or the commit id that `git archive` puts there.
 */
import { gzipSync } from 'node:zlib';
import { z } from 'zod';
import { submodulesIn } from './gitmodules.ts';
import { maxSourceBytes, sourceTooLarge } from './source-size.ts';
import { maxEntries, packedFiles, readTar, type TarFile } from './tar-file.ts';

/** A path that exists in a git checkout but cannot be supplied to a tool job. It blocks only the stacks that use it. */
export interface Gap {
  readonly path: string;
  /** Completes "<path> is …", and says what to do. */
  readonly reason: string;
  /** The gap also covers all paths under it, as for a submodule. */
  readonly folder?: boolean | undefined;
}

/** A path at which the working tree differs from its commit. `.` stands for the rest of a long list. */
export interface UncommittedFile {
  readonly path: string;
  readonly change: 'untracked' | 'edited' | 'deleted';
}

export interface Checkout {
  readonly files: readonly TarFile[];
  readonly gaps: readonly Gap[];
  readonly commit?: string | undefined;
  readonly uncommitted?: readonly UncommittedFile[] | undefined;
}

const manifest = z.object({
  commit: z.string().optional(),
  gaps: z.array(z.object({ path: z.string(), reason: z.string(), folder: z.boolean().optional() })),
  uncommitted: z.array(z.object({ path: z.string(), change: z.enum(['untracked', 'edited', 'deleted']) })).optional(),
});

/** Total size of the files that are held in memory to be packed. */
export const maxCheckoutBytes = 7 * maxSourceBytes;

export const onlyGap = (gap: Gap): Checkout => ({ files: [], gaps: [gap] });
export const submoduleGap = (path: string, why: string): Gap => ({
  path,
  folder: true,
  reason: `a git submodule ${why}`,
});
export const nameGap = (path: string): Gap => ({
  path,
  reason: 'a name that is too long, not UTF-8, or different from another only in case. Rename it.',
});
export const sizeGap = (path: string): Gap => ({
  path,
  reason: `left out because the repository is larger than ${maxSourceBytes / 1024 / 1024} MB, packed. Move large files out of the repository.`,
});

export const mergeCheckouts = (parts: readonly Checkout[]): Checkout => ({
  files: parts.flatMap(({ files }) => files),
  gaps: parts.flatMap(({ gaps }) => gaps),
});

/** A submodule's checkout, with paths from the top of its parent. */
export function mountedAt(folder: string, { files, gaps }: Checkout): Checkout {
  const moved = <T extends { readonly path: string }>(entry: T): T => ({ ...entry, path: `${folder}/${entry.path}` });
  return { files: files.map(moved), gaps: gaps.map(moved) };
}

/** Packs a checkout. Above the size limit its largest files become gaps. @throws LockkeeperError SOURCE_TOO_LARGE */
export function packCheckout({ files, gaps, commit, uncommitted }: Checkout, limit = maxSourceBytes): Uint8Array {
  if (files.length > maxEntries) throw sourceTooLarge();
  const packed = packedFiles(
    files,
    'source',
    files.length === 0 ? undefined : JSON.stringify({ commit, gaps, uncommitted }),
  );
  if (packed.length <= limit) return packed;
  const dropped = new Set<string>();
  let size = packed.length;
  for (const { path, body } of files.toSorted((a, b) => b.body.length - a.body.length)) {
    if (size <= 0.9 * limit) break;
    dropped.add(path);
    size -= gzipSync(body, { level: 1 }).length;
  }
  if (dropped.size === files.length) throw sourceTooLarge();
  return packCheckout(
    {
      files: files.filter(({ path }) => !dropped.has(path)),
      gaps: [...gaps, ...[...dropped].map(sizeGap)],
      commit,
      uncommitted,
    },
    limit,
  );
}

/** @throws TarError */
export function openCheckout(packed: Uint8Array): Checkout {
  const { files, comment } = readTar(packed);
  if (comment?.startsWith('{')) return { files, ...manifest.parse(JSON.parse(comment)) };
  const empty = [...submodulesIn(files).keys()].filter(
    (folder) => !files.some(({ path }) => `${path}/`.startsWith(`${folder}/`)),
  );
  return {
    files,
    commit: comment,
    gaps: empty.map((path) =>
      submoduleGap(path, 'that an earlier version of Lockkeeper did not store. Start a new run.'),
    ),
  };
}
