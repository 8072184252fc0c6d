const maxLineBytes = 1024 * 1024;

/** Splits a byte stream into lines. Drops lines longer than 1 MiB to bound memory use, and passes `instead` in their place. */
export function createLineSplitter(
  take: (line: string) => void,
  instead?: string,
): { take(chunk: Buffer): void; end(): void } {
  let parts: Buffer[] = [];
  let size = 0;

  function add(part: Buffer): void {
    size += part.length;
    if (size <= maxLineBytes) parts.push(part);
    else parts = [];
  }

  function flush(): void {
    if (size > 0 && size <= maxLineBytes) take(Buffer.concat(parts).toString('utf8'));
    else if (size > 0 && instead !== undefined) take(instead);
    parts = [];
    size = 0;
  }

  return {
    take(chunk) {
      let start = 0;
      for (let end = chunk.indexOf(0x0a); end >= 0; end = chunk.indexOf(0x0a, start)) {
        add(chunk.subarray(start, end));
        flush();
        start = end + 1;
      }
      if (start < chunk.length) add(chunk.subarray(start));
    },
    end: flush,
  };
}
