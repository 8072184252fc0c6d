import { fstatSync, writeFileSync } from 'node:fs';
import { diskFault, orUndefined, type Problem } from '../../../shared/errors/error.ts';
import type { Invocation } from '../model/input.ts';
import type { OutputStream } from './console.ts';

/** stdout or stderr. After a failed write it drops all further text, so that the command goes on and its exit code stays true. */
export interface GuardedStream extends OutputStream {
  /** Resolves at the first failed write: to its problem, or to undefined if the reader only stopped reading, as `head` does. */
  readonly failed: Promise<Problem | undefined>;
  /** Waits until everything is written or dropped. Resolves like `failed` if a write failed. */
  flush(): Promise<Problem | undefined>;
}

export function guardStream(stream: NodeJS.WriteStream & { readonly fd: number }, name: string): GuardedStream {
  const failed = Promise.withResolvers<Problem | undefined>();
  let hasFailed = false;
  let written: Promise<void> = Promise.resolve();
  const fail = (error: NodeJS.ErrnoException): void => {
    hasFailed = true;
    const message = `Cannot write to ${name}: ${diskFault(error) ?? error.code}. The output is incomplete.`;
    failed.resolve(
      error.code === 'EPIPE' || error.code === 'ECONNRESET' ? undefined : { code: 'WRITE_FAILED', message },
    );
  };
  stream.on('error', fail);

  /** Node's own stream for a file ignores a short write, which is how a disk that fills up first shows. */
  function writeToFile(text: string): void {
    try {
      writeFileSync(stream.fd, text);
    } catch (error) {
      fail(error as NodeJS.ErrnoException);
    }
  }

  function writeToStream(text: string): void {
    written = new Promise((resolve) => stream.write(text, (error) => resolve(error ? fail(error) : undefined)));
  }

  const write = isFile(stream.fd) ? writeToFile : writeToStream;
  return {
    write: (text) => hasFailed || text === '' || write(text),
    isTTY: stream.isTTY,
    get columns() {
      return stream.columns;
    },
    failed: failed.promise,
    async flush() {
      await written;
      return hasFailed ? failed.promise : undefined;
    },
  };
}

const isFile = (descriptor: number): boolean => orUndefined(() => fstatSync(descriptor).isFile()) ?? false;

/** Their output is all that these commands produce. */
const reportingCommands: ReadonlySet<string> = new Set(
  'completion diff doctor drift log mcp plan receipt recipes runs schema show tool-output ui validate words'.split(' '),
);

/** Whether a command has failed if its output is lost. For one that changes something, the exit code is that of the change. */
export const needsOutput = ({ command, dryRun }: Pick<Invocation, 'command' | 'dryRun'>): boolean =>
  dryRun === true || reportingCommands.has(command);
