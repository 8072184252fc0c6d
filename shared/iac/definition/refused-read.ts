import type { ReadError } from '../../drift/format/read-document.ts';

/** The requested drift read is not possible. `code` becomes the error code in the drift document. */
export class ReadRefused extends Error {
  override readonly name = 'ReadRefused';
  readonly code: ReadError;

  constructor(code: ReadError, message: string) {
    super(message);
    this.code = code;
  }
}
