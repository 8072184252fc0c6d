import { gunzipSync, gzipSync } from 'node:zlib';
import { createSync, entriesSync, Pax, type ReadEntrySync, WriteEntry } from 'tar';

/** One file of a tar, or a symbolic link: then `link` is its target, and `body` is empty. */
export interface TarFile {
  /** Relative, with `/`. */
  readonly path: string;
  readonly body: Uint8Array;
  readonly executable?: boolean;
  readonly link?: string | undefined;
}

export const maxUnpackedBytes = 512 * 1024 * 1024;
export const maxEntries = 100_000;
const memberBytes = 8 * 1024 * 1024;

/** An archive that cannot be read. The message never names a file. */
export class TarError extends Error {}
export class TarTooLargeError extends TarError {}

/**
 * Packs files as a gzipped tar below one folder, as code hosts do. The same files give the same bytes.
 *
 * @param comment stored in a pax global header, which no tar program extracts.
 */
export function packedFiles(files: readonly TarFile[], top = 'source', comment?: string): Buffer {
  const entries = files.map(({ path, body, executable, link }) => {
    const header = { path: `${top}/${path}`, mode: executable ? 0o755 : 0o644, uid: 0, gid: 0, mtime: new Date(0) };
    return link === undefined
      ? new WriteEntry(header, body)
      : new WriteEntry({ ...header, type: 'SymbolicLink', linkpath: link });
  });
  // Compressed as several gzip members, so that the whole tar is never in memory beside the files.
  const members: Buffer[] = [];
  const pending: Uint8Array[] = comment === undefined ? [] : [new Pax({ comment }, true).encode()];
  let size = 0;
  for (const chunk of createSync({ preservePaths: true, strict: true }, [entries])) {
    if (size >= memberBytes) {
      members.push(gzipSync(Buffer.concat(pending.splice(0))));
      size = 0;
    }
    pending.push(chunk);
    size += chunk.length;
  }
  return Buffer.concat([...members, gzipSync(Buffer.concat(pending))]);
}

/** Reads the files and links of a gzipped tar, without its top folder, and the comment of its pax global header. @throws TarError */
export function readTar(
  packed: Uint8Array,
  maxBytes = maxUnpackedBytes,
): { readonly files: TarFile[]; readonly comment: string | undefined } {
  const tar = decompressed(packed, maxBytes);
  // The library accepts an archive that ends between two entries.
  if (tar.length < 1024 || tar.subarray(-1024).some((byte) => byte !== 0))
    throw new TarError('the archive is truncated');
  const files: TarFile[] = [];
  let comment: string | undefined;
  if (tar.every((byte) => byte === 0)) return { files, comment };
  try {
    for (const entry of entriesSync(tar, { strict: true, maxMetaEntrySize: maxBytes, maxDecompressionRatio: 1 })) {
      comment ??= entry.globalExtended?.comment;
      const file = fileOf(entry);
      if (file !== undefined && files.push(file) > maxEntries)
        throw new TarTooLargeError(`the archive has more than ${maxEntries} files`);
    }
  } catch (error) {
    throw error instanceof TarError ? error : new TarError('the archive is damaged');
  }
  return { files, comment };
}

function fileOf(entry: ReadEntrySync): TarFile | undefined {
  const steps = entry.path.split('/').filter((step) => step !== '' && step !== '.');
  if (entry.path.startsWith('/') || steps.includes('..'))
    throw new TarError('a file would be written outside the repository');
  const path = steps.slice(1).join('/');
  if (path === '' || entry.type === 'Directory') return undefined;
  if (entry.type === 'SymbolicLink') return { path, body: new Uint8Array(), link: entry.linkpath ?? '' };
  if (entry.type !== 'File' && entry.type !== 'OldFile')
    throw new TarError('an entry is not a file, a folder or a symbolic link');
  const [first = new Uint8Array(), ...rest] = entry.body;
  return {
    path,
    body: rest.length === 0 ? first : Buffer.concat([first, ...rest]),
    executable: ((entry.mode ?? 0) & 0o100) !== 0,
  };
}

function decompressed(packed: Uint8Array, maxBytes: number): Buffer {
  try {
    // A gzip ends with its size. One buffer of that size halves the peak memory.
    const chunkSize = Math.min(Buffer.from(packed.subarray(-4)).readUInt32LE(), maxBytes) + 65_536;
    return gunzipSync(packed, { maxOutputLength: maxBytes, chunkSize });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_BUFFER_TOO_LARGE')
      throw new TarError('the archive is not a gzipped tar');
    throw new TarTooLargeError(`the archive is larger than ${Math.round(maxBytes / 1024 / 1024)} MB, unpacked`);
  }
}
