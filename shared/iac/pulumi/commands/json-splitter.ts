import { inputLines, UnreadableError } from '../../../json/input-bytes.ts';
import type { Json } from '../../../json/json-value.ts';
import { parseJson } from '../../../json/parse-json.ts';
import { onLine } from '../refresh/stream.ts';

export interface JsonSplitter {
  /** Feeds the next line of output. */
  take(line: string): void;
  /** @throws UnreadableError if the output ended inside a value. */
  end(): void;
}

/** Bounds memory use. A larger plan could not be reviewed anyway. */
const maxValueLength = 32_000_000;

/**
 * Splits Pulumi's output into JSON values by tracking nesting depth. Pulumi mixes single-line events with multi-line documents and events.
 * @throws UnreadableError from `take`, with the line number, for invalid JSON.
 */
export function createJsonSplitter(onValue: (value: Json) => void): JsonSplitter {
  let [line, start, depth, size] = [0, 0, 0, 0];
  let parts: string[] = [];

  function take(text: string): void {
    line++;
    if (depth === 0 && text.trim() === '') return;
    if (parts.length === 0) start = line;
    parts.push(text);
    size += text.length;
    if (size > maxValueLength) {
      parts = [];
      throw new UnreadableError('a JSON value is larger than 32 million characters', { line: start });
    }
    depth += nesting(text);
    if (depth > 0) return;
    const value = parts.join('\n');
    parts = [];
    [depth, size] = [0, 0];
    onValue(onLine(start, () => parseJson(Buffer.from(value))));
  }

  return {
    take,
    end: () => {
      if (parts.length > 0) throw new UnreadableError('unexpected end of JSON input', { line: start });
    },
  };
}

export function splitJsonValues(output: Uint8Array): Json[] {
  const values: Json[] = [];
  const reader = createJsonSplitter((value) => values.push(value));
  for (const { bytes } of inputLines(output)) reader.take(Buffer.from(bytes).toString('utf8'));
  reader.end();
  return values;
}

/** Returns a line's net change in depth. JSON strings cannot contain newlines, so each line can be scanned alone. */
function nesting(line: string): number {
  let depth = 0;
  for (let at = 0, inText = false; at < line.length; at++) {
    const char = line[at];
    if (inText) {
      if (char === '\\') at++;
      else if (char === '"') inText = false;
    } else if (char === '"') inText = true;
    else if (char === '{' || char === '[') depth++;
    else if (char === '}' || char === ']') depth--;
  }
  return depth;
}
