import { systemClock } from '../../../shared/platform/clock.ts';
import { maskStream } from '../../../shared/redact/mask-stream.ts';
import type { Redactor } from '../../../shared/redact/redactor.ts';
import { maskUrlPasswords } from '../../../shared/redact/url-passwords.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import type { Screen } from '../../queries/result.ts';
import type { Progress } from '../model/context.ts';
import { inertWriter } from './inert-text.ts';

export interface OutputStream {
  write(text: string): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
}

/** The CLI's stdout and stderr. Masks secrets in everything it writes (I1), and prints no CI command. */
export interface Console {
  readonly screen: Screen;
  /** Writes text to stdout. */
  result(text: string): void;
  /** Writes JSON to stdout. Masks before serializing, so that the JSON stays valid. */
  document(value: unknown): void;
  /** Writes one line to stderr. */
  note(text: string): void;
  /** Renders an error for stderr. */
  error(text: (screen: Screen) => string): void;
  readonly progress: Progress;
  /** Flushes text that was buffered because it could be the start of a secret. */
  end(): void;
}

export interface ConsoleOptions {
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  readonly redactor: Redactor;
  /** False disables color on a terminal too (`NO_COLOR`). */
  readonly colour: boolean;
  /** Epoch milliseconds. Default: the system's clock. */
  readonly now?: () => number;
}

const defaultWidth = 100;

export function createConsole({ stdout, stderr, redactor, colour, now = systemClock.now }: ConsoleOptions): Console {
  const toStdout = inertWriter((text) => stdout.write(text));
  const toStderr = stderr === stdout ? toStdout : inertWriter((text) => stderr.write(text));
  const out = maskStream(redactor, toStdout);
  const err = maskStream(redactor, toStderr);
  const progress = createProgress(
    // Not through `err`, which would hold back the end of an escape sequence that could be the start of a secret.
    (text) => toStderr(maskUrlPasswords(redactor.mask(text))),
    stderr.isTTY === true,
    () => widthOf(stderr),
    now,
  );
  const screen = screenOf(stdout, colour);
  return {
    screen,
    result: (text) => out.write(text),
    document: (value) => toStdout(`${maskedJson(value, redactor, 2)}\n`),
    note(text) {
      progress.clear();
      err.write(`${wrapLines(text, columnsOf(stderr))}\n`);
    },
    error(text) {
      progress.clear();
      err.write(wrapLines(text(screenOf(stderr, colour)), columnsOf(stderr)));
    },
    progress,
    end() {
      progress.clear();
      out.end();
      err.end();
    },
  };
}

export const maskedJson = (value: unknown, redactor: Redactor, indent?: number): string =>
  JSON.stringify(redactor.maskJson(value), withoutUrlPasswords, indent);

const withoutUrlPasswords = (_key: string, value: unknown): unknown =>
  typeof value === 'string' ? maskUrlPasswords(value) : value;

/** A pseudo-terminal without a size, as under `script` or in CI, reports 0 columns. */
const widthOf = (stream: OutputStream): number => stream.columns || defaultWidth;

const columnsOf = (stream: OutputStream): number =>
  stream.isTTY === true ? widthOf(stream) : Number.POSITIVE_INFINITY;

function screenOf(stream: OutputStream, colour: boolean): Screen {
  const coloured = colour && stream.isTTY === true;
  return {
    paint: painter(coloured),
    colour: coloured,
    width: widthOf(stream),
    ...(stream.isTTY === true ? { columns: columnsOf(stream) } : {}),
  };
}

/** GitLab drops a job that prints nothing for an hour, whatever its time limit. */
const repeatStepMs = 10 * 60_000;

/** On a terminal, overwrites one line. Elsewhere, prints each step once to keep logs short, and repeats only a long one. */
function createProgress(
  write: (text: string) => void,
  terminal: boolean,
  columns: () => number,
  now: () => number,
): Progress {
  let shown = '';
  let step = '';
  let printedAt = 0;
  return {
    show(next, detail) {
      const text = detail === undefined ? next : `${next}: ${detail}`;
      if (!terminal) {
        if (next === step && now() - printedAt < repeatStepMs) return;
        write(`${text}\n`);
        printedAt = now();
      } else if (text !== shown) {
        write(`\r\u001b[2K${text.length < columns() ? text : `${text.slice(0, columns() - 2)}…`}`);
        shown = text;
      }
      step = next;
    },
    clear() {
      if (shown !== '') write('\r\u001b[2K');
      shown = '';
    },
  };
}
