import { LockkeeperError } from '../errors/error.ts';

/** A position in the input: a JSON pointer, a 1-based stream line with a pointer, or the line and column of a syntax error. */
export interface InputPosition {
  readonly pointer?: string;
  readonly line?: number;
  readonly column?: number;
}

/** Malformed or unsupported input. The message gives the position and the problem but never the content, which may include secrets. */
export class UnreadableError extends LockkeeperError {
  readonly at: InputPosition;
  /** The problem, without the position. */
  readonly says: string;

  constructor(says: string, at: InputPosition = {}, hint?: string) {
    super({
      code: 'DRIFT_INPUT_INVALID',
      message: `The input cannot be read: ${says}${formatPosition(at)}.`,
      ...(hint === undefined ? {} : { hint }),
      details: { ...at },
    });
    this.at = at;
    this.says = says;
  }

  /** Returns a copy of this error with a line number. */
  onLine(line: number): UnreadableError {
    return new UnreadableError(this.says, { ...this.at, line }, this.problem.hint);
  }
}

function formatPosition({ pointer, line, column }: InputPosition): string {
  const onLine = line === undefined ? '' : `, on line ${line}`;
  const inColumn = column === undefined ? '' : `, column ${column}`;
  return `${pointer === undefined ? '' : `, at ${pointer === '' ? 'the top level' : pointer}`}${onLine}${inColumn}`;
}
