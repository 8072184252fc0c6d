/** Log lines of the functions and the emulator in this process. */
export interface Logs {
  readonly lines: readonly string[];
  note(text: string, error?: unknown): void;
  restore(): void;
}

/** Captures stdout, where the emulated functions log, until `restore`. */
export function captureLogs(): Logs {
  const lines: string[] = [];
  const original = process.stdout.write;
  process.stdout.write = ((chunk: string | Uint8Array) => {
    lines.push(typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString('utf8'));
    return true;
  }) as typeof process.stdout.write;
  const restore = () => {
    process.stdout.write = original;
  };
  return {
    lines,
    note: (text, error) => void lines.push(`${text} ${error instanceof Error ? error.stack : String(error ?? '')}`),
    restore,
  };
}

export const logged = (logs: Pick<Logs, 'lines'>, level: 'info' | 'warn' | 'error'): string[] =>
  logs.lines.filter(
    (line) => line.startsWith('{') && (JSON.parse(line) as { level?: string }).level?.toLowerCase() === level,
  );
