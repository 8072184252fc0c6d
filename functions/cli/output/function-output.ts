import type { Console } from './console.ts';

/**
 * Keeps the logs of emulated Lambda functions, which run in this process, out of stdout. Sends their errors to stderr, or all their logs in
 * debug mode.
 * @returns the emulator's debug logger.
 */
export function captureFunctionOutput(stdout: NodeJS.WriteStream, console: Pick<Console, 'note'>, debug: boolean): (message: string, error?: unknown) => void {
  const originalWrite = stdout.write.bind(stdout);
  const capture = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const text = typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString('utf8');
    for (const line of text.split('\n').filter((one) => one !== '')) if (debug || isError(line)) console.note(debug ? line : shortened(line));
    const done = rest.find((one) => typeof one === 'function');
    return originalWrite('', ...(done ? [done as () => void] : []));
  };
  stdout.write = capture as typeof stdout.write;
  return (message, error) => {
    if (debug) console.note(error === undefined ? message : `${message}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  };
}

interface LogLine {
  readonly level?: unknown;
  readonly message?: unknown;
  readonly code?: unknown;
}

const parsed = (line: string): LogLine => {
  try {
    return (JSON.parse(line) as LogLine | null) ?? {};
  } catch {
    return {};
  }
};

const isError = (line: string): boolean => parsed(line).level === 'error';

function shortened(line: string): string {
  const { message, code } = parsed(line);
  return `${String(message)}${code === undefined ? '' : ` (${String(code)})`}. Set LOCKKEEPER_DEBUG=1 for details.`;
}
