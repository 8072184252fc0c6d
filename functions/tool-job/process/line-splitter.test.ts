import { describe, expect, it } from 'vitest';
import { createLineSplitter } from './line-splitter.ts';

function taken(chunks: readonly string[]): string[] {
  const lines: string[] = [];
  const open = createLineSplitter((line) => lines.push(line));
  for (const chunk of chunks) open.take(Buffer.from(chunk, 'latin1'));
  open.end();
  return lines;
}

describe('createLineSplitter', () => {
  it('joins lines across chunks and emits an unterminated last line', () => {
    expect(taken(['on', 'e\ntwo\nth', 'ree'])).toEqual(['one', 'two', 'three']);
    const umlaut = Buffer.from('ä').toString('latin1');
    expect(taken([`a${umlaut.slice(0, 1)}`, `${umlaut.slice(1)}b\n`])).toEqual(['aäb']);
  });

  it('drops empty lines and lines over 1 MiB, then continues', () => {
    const chunk = 'x'.repeat(64 * 1024);
    expect(taken(['a\n\n', ...Array.from({ length: 20 }, () => chunk), '\nb\n'])).toEqual(['a', 'b']);
  });
});
