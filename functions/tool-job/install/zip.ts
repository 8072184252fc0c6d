import { unzipSync } from 'fflate';

/** Extracts one file from a zip archive. @throws Error if the archive is unreadable, or the file is missing or larger than `maxBytes`. */
export function fileInZip(archive: Buffer, name: string, maxBytes: number): Buffer {
  let size = 0;
  let body: Uint8Array | undefined;
  try {
    body = unzipSync(archive, {
      filter(file) {
        if (file.name === name) size = file.originalSize;
        return file.name === name && size <= maxBytes;
      },
    })[name];
  } catch (cause) {
    throw new Error('the file is not a valid zip archive', { cause });
  }
  if (body === undefined)
    throw new Error(size > maxBytes ? `${name} is too large` : `the archive does not contain ${name}`);
  return Buffer.from(body.buffer, body.byteOffset, body.length);
}
