import { appendFileSync } from 'node:fs';

/** Keeps the functions' logs in a file, separate from the demo's output. */
export interface FunctionLog {
  readonly file: string;
  /** Writes to the real stdout. */
  print(text: string): void;
  note(message: string, error?: unknown): void;
  restore(): void;
}

/** Redirects this process's stdout, where the emulated functions log, to `file`. */
export function divertOutput(file: string): FunctionLog {
  const original = process.stdout.write;
  const print = original.bind(process.stdout);
  appendFileSync(file, '');
  process.stdout.write = ((chunk: string | Uint8Array) => {
    appendFileSync(file, chunk);
    return true;
  }) as typeof process.stdout.write;
  return {
    file,
    print: (text) => void print(text),
    note(message, error) {
      const cause = error === undefined ? '' : ` ${error instanceof Error ? error.stack : String(error)}`;
      appendFileSync(file, `${message}${cause}\n`);
    },
    restore: () => {
      process.stdout.write = original;
    },
  };
}
