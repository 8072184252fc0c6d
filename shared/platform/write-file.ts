/** File writes that take effect completely or not at all, also on a full disk. They throw the system's error. */
import {
  closeSync,
  fchmodSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  lstatSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { diskFault, LockkeeperError } from '../errors/error.ts';

/** Text, bytes, or text in pieces. */
type Content = Uint8Array | Iterable<string>;

function writeTo(descriptor: number, content: Content): void {
  for (const piece of typeof content === 'string' || content instanceof Uint8Array ? [content] : content)
    writeFileSync(descriptor, piece);
}

function withFile(file: string, flags: string, mode: number | undefined, use: (descriptor: number) => void): void {
  const descriptor = openSync(file, flags, mode);
  try {
    use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Fails with EEXIST if the file exists. @param mode exact permissions, instead of those that the umask leaves. */
export function createFile(file: string, content: Content, mode?: number): void {
  withFile(file, 'wx', mode, (descriptor) => {
    try {
      if (mode !== undefined) fchmodSync(descriptor, mode);
      writeTo(descriptor, content);
      // A network file system or a quota may report the failure only now.
      fsyncSync(descriptor);
    } catch (error) {
      rmSync(file, { force: true });
      throw error;
    }
  });
}

/** Creates a file or replaces it atomically. Follows a symbolic link, and keeps the permissions unless `mode` is given. */
export function replaceFile(file: string, content: Content, mode?: number): void {
  const existing = statSync(file, { throwIfNoEntry: false });
  // A device or pipe cannot be renamed over, and /dev/stdout must stay the file that the shell opened.
  const isInPlace = existing
    ? !existing.isFile() || /^\/(?:dev\/(?:std|fd\/)|proc\/)/.test(file)
    : lstatSync(file, { throwIfNoEntry: false }) !== undefined;
  if (isInPlace) {
    withFile(file, 'w', mode, (descriptor) => writeTo(descriptor, content));
    return;
  }
  // A rename would also replace a file that is write-protected.
  if (existing && mode === undefined) closeSync(openSync(file, 'r+'));
  const target = existing ? realpathSync(file) : file;
  const draft = `${target}.${process.pid}`;
  rmSync(draft, { force: true });
  createFile(draft, content, mode ?? (existing && existing.mode & 0o777));
  try {
    renameSync(draft, target);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  }
}

/** Creates the file if it is missing. */
export function appendToFile(file: string, text: string): void {
  const isNew = lstatSync(file, { throwIfNoEntry: false }) === undefined;
  withFile(file, 'a', undefined, (descriptor) => {
    const before = fstatSync(descriptor);
    try {
      writeTo(descriptor, text);
    } catch (error) {
      if (isNew) rmSync(file, { force: true });
      else if (before.isFile()) ftruncateSync(descriptor, before.size);
      throw error;
    }
  });
}

/** WRITE_FAILED if the disk is at fault. Otherwise USAGE with `hint`, because the user chose the path. */
export function writeError(
  name: string,
  cause: unknown,
  hint = 'Check that the folder exists and that you may write there.',
): LockkeeperError {
  const fault = diskFault(cause);
  const message = `${name} cannot be written: ${fault ?? (cause as NodeJS.ErrnoException).code ?? 'unknown error'}.`;
  return new LockkeeperError(fault ? { code: 'WRITE_FAILED', message } : { code: 'USAGE', message, hint }, { cause });
}

/** Runs a write to the file that the user knows as `name`. @throws LockkeeperError WRITE_FAILED, USAGE */
export function writing<T>(name: string, write: () => T): T {
  try {
    return write();
  } catch (error) {
    throw writeError(name, error);
  }
}
