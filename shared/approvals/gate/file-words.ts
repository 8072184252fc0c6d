/**
 * The values in a stack's own files, for an environment that has no plan of them yet and for a resource that is renamed.
 * The files are read as words, whatever their language. That recognizes a value that returns, not one that is disguised.
 */

import type { ActiveLine } from '../../model/config/plan.ts';
import { changesOf, type LineChange } from './line-changes.ts';
import { digestOf, digestsOf, wordMark } from './refused-values.ts';

export interface Words {
  /** Digests of each word in three forms: `true`, `public = true`, and `public = true` in a given top-level block. */
  readonly values: ReadonlySet<string>;
  /** The settings: words before `=` or `:`. */
  readonly names: ReadonlySet<string>;
}

/** By line id. Absent for a line whose files cannot be read. */
export type WordsOfLines = ReadonlyMap<string, Words>;

/** Bounds the time that a step spends on hashing. The smallest files come first. */
const maxBytes = 1024 * 1024;

/**
 * A quoted text, which stays, or a comment in the style of HCL, YAML or a programming language. A comment of several lines must
 * start its line, since a path in a script can end like its opening.
 */
const textOrComment =
  /("(?:[^"\\\n]|\\.){0,1000}"|'[^'\n]{0,1000}')|(?<!\S)(?:(?:#|\/\/).*|\/\*.{0,1000}?\*\/)|^[ \t]*\/\*[\s*][\s\S]{0,20000}?\*\//gm;

const wordOrBrace = /([\p{L}\p{N}_./@*+-]+)(["']?[ \t]*[=:])?|[{}]/gu;

interface Word {
  readonly word: string;
  readonly isName: boolean;
  /** The setting that it follows. */
  readonly name: string;
  /** The words that open its outermost block, such as a resource's type and name. */
  readonly block: string;
}

function* readWords(file: Uint8Array): Generator<Word> {
  const text = file.includes(0) ? '' : new TextDecoder().decode(file).replace(textOrComment, '$1');
  let [name, block, depth] = ['', '', 0];
  for (const line of text.split('\n')) {
    // Without braces, as in YAML, a block starts with a line that is not indented.
    if (depth === 0 && /^[^\s}\]-]/.test(line)) block = /^[^{=:]{0,200}/.exec(line)?.[0].trim() ?? '';
    for (const [token, word, assigns] of line.matchAll(wordOrBrace)) {
      if (word === undefined) depth = Math.max(0, depth + (token === '{' ? 1 : -1));
      if (token === '}') name = '';
      if (word !== undefined) yield { word, isName: assigns !== undefined, name, block };
      if (word !== undefined && assigns) name = word;
    }
  }
}

export function wordsIn(files: readonly Uint8Array[]): Words {
  let bytes = 0;
  const read: Uint8Array[] = [];
  for (const file of files.toSorted((one, other) => one.length - other.length)) {
    bytes += file.length;
    if (bytes <= maxBytes) read.push(file);
  }
  const all = read.flatMap((file) => [...readWords(file)]);
  const values = all.filter(({ isName }) => !isName);
  const bare = [...new Set(values.map(({ word }) => word))].map((word) => digestOf(word));
  const named = values
    .filter(({ name }) => name !== '')
    .flatMap(({ block, name, word }) => [
      [name, word],
      [block, name, word],
    ]);
  const names = all.filter(({ isName }) => isName).flatMap(({ block, word }) => [[word], [block, word]]);
  return { values: new Set([...bare, ...digestsOf(named)]), names: new Set(digestsOf(names)) };
}

interface Commit {
  readonly lines: readonly ActiveLine[];
  readonly words: WordsOfLines;
}

/** The values that the stacks' files have gained, and the settings that they have lost. */
export const editedWords = (earlier: Commit, { lines, words }: Commit): string[] =>
  changesOf(wordMark, earlier.lines, lines, (before, { id }) => {
    const [was, is] = [before ? earlier.words.get(before.id) : wordsIn([]), words.get(id)];
    if (!was || !is) return [];
    return [
      ...[...was.names].filter((one) => !is.names.has(one)).map((one) => `-${one}`),
      ...[...is.values].filter((one) => !was.values.has(one)).map((one) => `+${one}`),
    ];
  });

/** Whether the line's files have the refused edit, whichever commit made it. */
export function hasEdit(words: WordsOfLines, { line, digest }: LineChange): boolean {
  const own = words.get(line.id);
  if (!own) return false;
  return digest.startsWith('+') ? own.values.has(digest.slice(1)) : !own.names.has(digest.slice(1));
}
