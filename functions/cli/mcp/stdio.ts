import { isUtf8 } from 'node:buffer';
import { Transform, Writable } from 'node:stream';
import { ProtocolErrorCode, type Transport } from '@modelcontextprotocol/server';
import { StdioServerTransport } from '@modelcontextprotocol/server/stdio';
import { formatSize, maxBytes } from '../../../shared/input/limits.ts';
import { isJsonText, tryParseJson } from '../../../shared/json/json-value.ts';
import type { OutputStream } from '../output/console.ts';

/**
 * The SDK's transport, for a client that may send anything. By itself it disconnects at a large message, alters invalid bytes and ignores
 * invalid JSON. Here each gets an error response, and the session continues.
 */
export function stdioTransport(input: NodeJS.ReadableStream, output: OutputStream): Transport {
  const refuse = (id: unknown, code: number, message: string): void =>
    void output.write(`${JSON.stringify({ jsonrpc: '2.0', id, error: { code, message } })}\n`);
  const messages = splitLines((line, size) => {
    if (size > maxBytes.mcpMessage) {
      const tooLarge = `The message is larger than ${formatSize(maxBytes.mcpMessage)}.`;
      return refuse(idIn(line), ProtocolErrorCode.InvalidRequest, tooLarge);
    }
    if (!isUtf8(line)) return refuse(idIn(line), ProtocolErrorCode.ParseError, 'The message is not UTF-8.');
    const text = new TextDecoder().decode(line).trim();
    if (text === '') return;
    if (isJsonText(text)) messages.push(`${text}\n`);
    else
      refuse(undefined, ProtocolErrorCode.ParseError, 'The message is not JSON in UTF-8. Send one message per line.');
  });
  input.on('error', () => messages.end()).pipe(messages);
  const responses = new Writable({
    decodeStrings: false,
    write(text: string, _encoding, done) {
      output.write(text);
      done();
    },
  });
  return new StdioServerTransport(messages, responses);
}

/** Characters at each end of a refused message in which its id is looked for. */
const idWindow = 256;

/** Of a line above the limit, only both ends are kept. */
function splitLines(take: (line: Buffer, size: number) => void): Transform {
  let parts: Buffer[] = [];
  let size = 0;
  function add(part: Buffer): void {
    parts.push(part);
    size += part.length;
    if (size <= maxBytes.mcpMessage) return;
    const whole = Buffer.concat(parts);
    parts = [whole.subarray(0, idWindow), whole.subarray(-idWindow)];
  }
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      let start = 0;
      for (let end = chunk.indexOf('\n'); end >= 0; end = chunk.indexOf('\n', start)) {
        add(chunk.subarray(start, end));
        take(Buffer.concat(parts), size);
        [parts, size, start] = [[], 0, end + 1];
      }
      add(chunk.subarray(start));
      done();
    },
  });
}

/** Clients put the id before or after `params`. With it, the client fails that request instead of waiting for it. */
function idIn(line: Buffer): unknown {
  const [head, tail] = [line.subarray(0, idWindow).toString(), line.subarray(-idWindow).toString()];
  const id =
    /^\s*\{[^{]*?"id"\s*:\s*(\d+|"[\w.:-]*")/.exec(head)?.[1] ??
    /"id"\s*:\s*(\d+|"[\w.:-]*")[^{}]*\}\s*$/.exec(tail)?.[1];
  return id === undefined ? undefined : tryParseJson(id);
}
