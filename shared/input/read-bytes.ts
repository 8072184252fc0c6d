import { maxBytes } from './limits.ts';

export class ResponseTooLarge extends Error {
  override readonly name = 'AnswerTooLarge';
  readonly #chunks: readonly Uint8Array[];

  constructor(chunks: readonly Uint8Array[] = []) {
    super();
    this.#chunks = chunks;
  }

  /** What was read, which is more than the limit. A method, so that logging the error cannot print it. */
  head(): Uint8Array {
    return Buffer.concat(this.#chunks);
  }
}

/** Reads a web or Node.js stream. Anything else counts as an empty body. @throws ResponseTooLarge above `limit`, or the network error. */
export async function readBytes(body: unknown, limit: number = maxBytes.githubResponse): Promise<Uint8Array> {
  if (!(Symbol.asyncIterator in Object(body))) return new Uint8Array();
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of body as AsyncIterable<Uint8Array>) {
    length += chunk.byteLength;
    chunks.push(chunk);
    if (length > limit) throw new ResponseTooLarge(chunks);
  }
  return Buffer.concat(chunks, length);
}
