/** The messages between a test process and the helpers that start git for it. */
import type { ExecFileSyncOptions } from 'node:child_process';
import { readSync, writeFileSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';

export type Options = ExecFileSyncOptions;

export interface Call {
  readonly program: string;
  readonly args: readonly string[];
  readonly options: Options;
}

export interface Answer {
  readonly stdout?: string | Buffer;
  readonly stderr?: string | Buffer;
  /** A plain object, because a serialized Error loses fields such as `code`. */
  readonly failure: { readonly message: string } | null;
}

export const failureOf = (error: Error | null): Answer['failure'] => error && { ...error, message: error.message };

export const errorOf = ({ failure }: Answer): Error | null =>
  failure && Object.assign(new Error(failure.message), failure);

export function writeMessage(descriptor: number, message: Call | Answer): void {
  const body = serialize(message);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length);
  writeFileSync(descriptor, Buffer.concat([length, body]));
}

/** Blocks until a message arrives. Returns undefined if the other process has ended. */
export function readMessage<Message>(descriptor: number): Message | undefined {
  const length = readBytes(descriptor, 4);
  const body = length && readBytes(descriptor, length.readUInt32BE());
  return body && deserialize(body);
}

function readBytes(descriptor: number, length: number): Buffer | undefined {
  const bytes = Buffer.alloc(length);
  for (let offset = 0; offset < length; ) {
    const count = readSync(descriptor, bytes, { offset });
    if (count === 0) return undefined;
    offset += count;
  }
  return bytes;
}
