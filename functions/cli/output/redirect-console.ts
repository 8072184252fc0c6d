import { Console } from 'node:console';
import { Writable } from 'node:stream';

/** Sends `console.log` and the like to `log`. Custom adapters run in this process, and their unmasked output would corrupt `--json` and MCP. */
export function redirectConsole(log: (text: string) => void): void {
  const stdout = new Writable({
    write(chunk: Buffer, _encoding, done) {
      log(chunk.toString().replace(/\n$/, ''));
      done();
    },
  });
  Object.assign(console, new Console({ stdout, stderr: process.stderr }));
}
