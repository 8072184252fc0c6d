import { StringDecoder } from 'node:string_decoder';
import type { Redactor } from './redactor.ts';

export interface MaskedStream {
  /** Bytes are UTF-8; a character may be split over two writes. */
  write(chunk: string | Uint8Array): void;
  /** Flushes the buffer. Do not write afterwards. */
  end(): void;
}

/**
 * Masks a stream, buffering any trailing text that could start a secret. If a secret appears without its beginning, only its last 16
 * characters are guaranteed to be masked.
 */
export function maskStream(redactor: Redactor, emit: (text: string) => void): MaskedStream {
  const decoder = new StringDecoder('utf8');
  let buffered = '';

  function push(text: string): void {
    const { masked, rest } = redactor.maskReady(buffered + text);
    buffered = rest;
    if (masked !== '') emit(masked);
  }

  return {
    write: (chunk) => push(typeof chunk === 'string' ? chunk : decoder.write(Buffer.from(chunk))),
    end: () => {
      const last = redactor.mask(buffered + decoder.end());
      buffered = '';
      if (last !== '') emit(last);
    },
  };
}
