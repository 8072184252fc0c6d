/** Well above the 4 MiB plan file limit and any list page. */
const MAX_RESPONSE_BYTES = 16 * 1024 * 1024;

export class ResponseTooLarge extends Error {
  override readonly name = 'AnswerTooLarge';
}

/** Reads a web or Node.js stream. Anything else counts as an empty body. @throws ResponseTooLarge above `maxBytes`, or the network error. */
export async function readBytes(body: unknown, maxBytes = MAX_RESPONSE_BYTES): Promise<Uint8Array> {
  if (!(Symbol.asyncIterator in Object(body))) return new Uint8Array();
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of body as AsyncIterable<Uint8Array>) {
    length += chunk.byteLength;
    if (length > maxBytes) throw new ResponseTooLarge();
    chunks.push(chunk);
  }
  return Buffer.concat(chunks, length);
}
