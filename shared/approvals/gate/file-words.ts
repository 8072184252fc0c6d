/**
 * The values in a stack's own files. A plan has one fingerprint for a whole resource, which any other edit changes. So the
 * files are read as words, whatever their language.
 */

import type { ActiveLine } from '../../model/config/plan.ts';
import { changesOf, type LineChange } from './line-changes.ts';
import { digestOf, digestsOf, wordMark } from './refused-values.ts';

export interface Words {
  /** Each word, by itself and with the setting that it follows. */
  readonly values: ReadonlySet<string>;
  /** The settings: words before `=` or `:`. */
  readonly names: ReadonlySet<string>;
}

/** By line id. Absent for a line whose files cannot be read. */
export type WordsOfLines = ReadonlyMap<string, Words>;

/** Bounds the time that a step spends on hashing. The smallest files come first. */
const maxBytes = 1024 * 1024;

const wordOrBlockEnd = /([\p{L}\p{N}_./@*+-]+)(["']?[ \t]*[=:])?|\}/gu;

export function wordsIn(files: readonly Uint8Array[]): Words {
  const [settings, names]: [[string, string][], [string][]] = [[], []];
  let bytes = 0;
  for (const file of files.toSorted((one, other) => one.length - other.length)) {
    bytes += file.length;
    if (bytes > maxBytes) break;
    let name = '';
    for (const [, word, assigns] of file.includes(0) ? [] : new TextDecoder().decode(file).matchAll(wordOrBlockEnd)) {
      if (word !== undefined && !assigns) settings.push([name, word]);
      else name = word ?? '';
      if (assigns) names.push([name]);
    }
  }
  const bare = [...new Set(settings.map(([, word]) => word))].map((word) => digestOf(word));
  const named = digestsOf(settings.filter(([name]) => name !== ''));
  return { values: new Set([...bare, ...named]), names: new Set(digestsOf(names)) };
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
