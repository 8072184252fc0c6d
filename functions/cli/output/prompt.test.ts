import { PassThrough } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { Interrupted } from '../../queries/interrupted.ts';
import { createPrompt } from './prompt.ts';

async function typeHidden(keys: string): Promise<object> {
  const input = Object.assign(new PassThrough(), { isTTY: true, setRawMode: vi.fn() });
  const output = new PassThrough({ encoding: 'utf8' });
  const value = createPrompt({ stdin: () => input, signal: new AbortController().signal }, output)?.('Token: ', {
    hidden: true,
  });
  input.write(keys);
  return { value: await value, shown: output.read(), rawMode: input.setRawMode.mock.calls.flat() };
}

it('reads a hidden value with line editing, and restores the terminal [SEC-214]', async () => {
  expect(await typeHidden('canaryx\x7f\r')).toEqual({ value: 'canary', shown: 'Token: \n', rawMode: [true, false] });
});

it('stops on Ctrl-C and Ctrl-D', async () => {
  for (const keys of ['can\x03', '\x04']) await expect(typeHidden(keys)).rejects.toThrow(Interrupted);
});

it('refuses a pasted value with several lines instead of truncating it', async () => {
  for (const keys of ['one\rtwo\r', 'one\rtwo']) await expect(typeHidden(keys)).rejects.toThrow('several lines');
});
