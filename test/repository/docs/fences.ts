/** Reads the manual and its fenced examples. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../../..');
export const pages: readonly string[] = globSync(['*.md', 'docs/**/*.md'], { cwd: root }).sort();
export const textOf = (page: string): string => readFileSync(join(root, page), 'utf8');

/** Counts as `wc -w` does. */
export const wordCount = (page: string): number => textOf(page).match(/\S+/g)?.length ?? 0;

export interface Fence {
  readonly page: string;
  /** One-based line number. */
  readonly at: number;
  /** The nearest heading above. */
  readonly heading: string;
  /** The text after the opening backticks. */
  readonly info: string;
  readonly body: string;
}

const fence = /^( *)```(.*)\n([\s\S]*?)^\1```$/gm;

export const proseOf = (page: string): string => textOf(page).replaceAll(fence, '');

export function fencesOf(page: string): Fence[] {
  const text = textOf(page);
  return [...text.matchAll(fence)].map(({ 1: indent = '', 2: info = '', 3: body = '', index }) => ({
    page,
    at: text.slice(0, index).split('\n').length,
    heading:
      text
        .slice(0, index)
        .replaceAll(fence, '')
        .match(/(?<=^#+ ).+$/gm)
        ?.at(-1) ?? '',
    info,
    body: body.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
  }));
}

export const fences: readonly Fence[] = pages.flatMap(fencesOf);

/** Splits a command line into arguments, honoring double quotes. */
export const wordsOf = (line: string): string[] =>
  [...line.matchAll(/"([^"]*)"|(\S+)/g)].map(([, whole, word]) => whole ?? word ?? '');
