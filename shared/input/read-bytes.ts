import { maxBytes } from './limits.ts';

type Chunks = AsyncIterable<Uint8Array | string> | Iterable<Uint8Array>;

/** Reads at most one byte more than `limit`, so that the caller can refuse a huge or endless input without holding it. */
export async function readStreamUpTo(stream: Chunks, limit: number): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of stream) {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    chunks.push(bytes);
    length += bytes.length;
    if (length > limit) break;
  }
  return Buffer.concat(chunks, Math.min(length, limit + 1));
}

export class ResponseTooLarge extends Error {
  override readonly name = 'AnswerTooLarge';
  readonly #head: Uint8Array;

  constructor(head: Uint8Array = new Uint8Array()) {
    super();
    this.#head = head;
  }

  /** What was read, which is more than the limit. A method, so that logging the error cannot print it. */
  head(): Uint8Array {
    return this.#head;
  }
}

/** Reads a web or Node.js stream. Anything else is an empty body. @throws ResponseTooLarge, or the network error. */
export async function readBytes(body: unknown, limit: number = maxBytes.githubResponse): Promise<Uint8Array> {
  const bytes = await readStreamUpTo(Symbol.asyncIterator in Object(body) ? (body as Chunks) : [], limit);
  if (bytes.length > limit) throw new ResponseTooLarge(bytes);
  return bytes;
}
