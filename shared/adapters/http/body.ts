/** Measured after decompression. Far above the largest list page that any adapter requests. */
export const maxResponseBytes = 8 * 1024 * 1024;

export class ResponseTooLarge extends Error {
  override readonly name = 'AnswerTooLarge';
}

/** Streams the body into a string, with a size limit to bound memory use. @throws ResponseTooLarge above `limit` bytes, or the network error. */
export async function readBody(response: Response, limit = maxResponseBytes): Promise<string> {
  if (response.body === null) return '';
  const decoder = new TextDecoder();
  let size = 0;
  let text = '';
  for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
    size += chunk.byteLength;
    if (size > limit) throw new ResponseTooLarge();
    text += decoder.decode(chunk, { stream: true });
  }
  return text + decoder.decode();
}
