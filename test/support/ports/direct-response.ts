/** Only what the clients read of a response. A real one costs more than a simulated request's work. */
export function directResponse(
  url: URL,
  status: number,
  headers: Record<string, string>,
  content: string | Uint8Array,
): unknown {
  const bytes = Buffer.from(content);
  return {
    status,
    url: url.href,
    headers: new Headers(headers),
    body: chunksOf(bytes),
    text: async () => bytes.toString(),
  };
}

async function* chunksOf(bytes: Buffer): AsyncIterable<Buffer> {
  yield bytes;
}
