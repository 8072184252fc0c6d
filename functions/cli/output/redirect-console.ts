import { Console } from 'node:console';
import { Writable } from 'node:stream';
import type { Context } from '../model/context.ts';

/** Masks the global `console` and keeps it off stdout. Custom adapters run in this process, and their output would corrupt `--json` and MCP. */
export function redirectConsole({ log, reporter }: Pick<Context, 'log' | 'reporter'>): void {
  Object.assign(console, new Console({ stdout: streamTo(log), stderr: streamTo(reporter.note) }));
}

const streamTo = (print: (text: string) => void): Writable =>
  new Writable({
    write(chunk: Buffer, _encoding, done) {
      print(chunk.toString().replace(/\n$/, ''));
      done();
    },
  });
