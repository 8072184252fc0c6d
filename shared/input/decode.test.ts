import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { decodeBody, decodeText } from './decode.ts';
import { formatSize, maxBytes } from './limits.ts';

const text = 'owner=Müller';
const utf16 = (value: string) => Buffer.from(value, 'utf16le');

it('decodes UTF-8 and UTF-16, with or without a byte order mark', () => {
  for (const value of [text, `\uFEFF${text}`])
    for (const bytes of [Buffer.from(value), utf16(value), utf16(value).swap16()]) expect(decodeText(bytes)).toBe(text);
});

it('refuses Latin-1, UTF-32 and truncated UTF-16', () => {
  for (const bytes of [
    Buffer.from(text, 'latin1'),
    Buffer.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0),
    utf16(text).subarray(0, -1),
  ])
    expect(decodeText(bytes)).toBeUndefined();
});

it('follows a body’s charset only if the bytes are not UTF-8', () => {
  const latin = 'application/json; charset=ISO-8859-1';
  expect([decodeBody(Buffer.from(text, 'latin1'), latin), decodeBody(Buffer.from(text), latin)]).toEqual([text, text]);
  expect(decodeBody(Buffer.from(text, 'latin1'), 'application/json')).toBeUndefined();
});

it('states every limit in the manual, in order', () => {
  const page = readFileSync(new URL('../../docs/reference/limits.md', import.meta.url), 'utf8');
  const stated = [...page.matchAll(/^\| [^|]+ \| (\d+ [KM]iB) \|/gm)].map(([, size]) => size);
  expect(stated).toEqual(Object.values(maxBytes).map(formatSize));
});
