import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { maxBytes } from '../../../shared/input/limits.ts';
import { stdioTransport } from './stdio.ts';

it('answers a message that is too large, not UTF-8 or not JSON, and reads the next', async () => {
  const input = new PassThrough();
  const answers: unknown[] = [];
  const transport = stdioTransport(input, { write: (text) => answers.push(JSON.parse(text)) });
  const received = new Promise((resolve) => {
    transport.onmessage = resolve;
  });
  await transport.start();
  const call = (id: number, name: string) =>
    `${JSON.stringify({ method: 'tools/call', params: { name }, jsonrpc: '2.0', id })}\r\n`;
  for (const piece of call(1, 'canary'.repeat(maxBytes.mcpMessage / 4)).match(/[\s\S]{1,65536}/g) ?? [])
    input.write(piece);
  input.write(Buffer.from(call(2, 'Müller'), 'latin1'));
  input.write(`{"canary\n\uFEFF${call(3, 'Müller')}`);
  expect(await received).toMatchObject({ id: 3, params: { name: 'Müller' } });
  expect(answers).toMatchObject([
    { id: 1, error: { code: -32600, message: 'The message is larger than 1 MiB.' } },
    { id: 2, error: { code: -32700, message: 'The message is not UTF-8.' } },
    { error: { code: -32700 } },
  ]);
  expect(JSON.stringify(answers)).not.toContain('canary');
  await transport.close();
});
