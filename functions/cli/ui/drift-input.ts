import { constants, createReadStream, openSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { Socket } from 'node:net';
import { basename, resolve } from 'node:path';
import { usageError } from '../../../shared/errors/error.ts';
import { readStreamUpTo } from '../../../shared/input/read-bytes.ts';
import { maxInputBytes } from '../../../shared/json/input-bytes.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { DriftView } from '../../web-app/model/views.ts';
import type { DriftInput } from '../../web-app/views/drift-file.ts';
import { driftFileHint, parseDriftFile, parseUnfinishedDrift } from '../../web-app/views/drift-file.ts';
import type { Context } from '../model/context.ts';

/** Opens a file, a named pipe, or stdin for `-`. A file is checked at once. @throws LockkeeperError USAGE, DRIFT_INPUT_INVALID */
export async function openDriftInput(
  argument: string,
  { cwd, stdin }: Pick<Context, 'cwd' | 'stdin'>,
): Promise<DriftInput> {
  if (argument === '-') return followPipe('Standard input', requirePipe(stdin?.()));
  const path = resolve(cwd, argument);
  const name = basename(path);
  const isPipe = (await stat(path).catch(throwUnreadable(path))).isFIFO();
  // A blocking read would keep the process from exiting.
  if (isPipe)
    return followPipe(
      name,
      new Socket({ fd: openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), writable: false }),
    );
  const read = async (): Promise<DriftView> =>
    parseDriftFile(name, await readStreamUpTo(createReadStream(path), maxInputBytes).catch(throwUnreadable(path)));
  await read();
  return { name, read };
}

function requirePipe(stream: (NodeJS.ReadableStream & { isTTY?: boolean }) | undefined): NodeJS.ReadableStream {
  if (stream && !stream.isTTY) return stream;
  throw usageError('Nothing is piped to stdin.', 'Pipe a drift document or stream to this command, or name a file.');
}

/** A pipe can be read only once, so its bytes are kept. Reading stops just past the size that the parser refuses. */
function followPipe(name: string, stream: NodeJS.ReadableStream): DriftInput {
  const chunks: Buffer[] = [];
  async function readAll(): Promise<Buffer> {
    let size = 0;
    for await (const chunk of stream) {
      chunks.push(Buffer.from(chunk));
      size += chunk.length;
      if (size > maxInputBytes) break;
    }
    return Buffer.concat(chunks);
  }
  let hasEnded = false;
  const whole = readAll().then((bytes) => parseDriftFile(name, bytes), throwUnreadable(name));
  void Promise.allSettled([whole]).then(() => {
    hasEnded = true;
  });
  return { name, read: async () => (hasEnded ? whole : parseUnfinishedDrift(name, Buffer.concat(chunks))) };
}

function throwUnreadable(path: string): (error: NodeJS.ErrnoException) => never {
  return ({ code }) => {
    throw usageError(`${quoted(path)} cannot be read: ${code}.`, driftFileHint);
  };
}
