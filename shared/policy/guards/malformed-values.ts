/** Finds values of a rule whose text alone shows that they match nothing: a list, another pattern syntax, a wrong character. */

import type { RuleMatch } from '../../model/config/rule.ts';

export type GlobKey = Exclude<keyof RuleMatch, 'action' | 'schema'>;

export function isMalformed(key: GlobKey, glob: string): boolean {
  if (key === 'line') return !/^[a-z*][a-z0-9_*-]*$/.test(glob);
  if (isProse(key, glob)) return false;
  if (glob !== glob.trim() || /^(["'`]).*\1$/.test(glob) || outsideKeys(glob).includes('${')) return true;
  if (key === 'op' || key === 'type')
    return /[^\0-~]/.test(glob) || syntaxInNames.test(glob) || isList(glob, glob.split(/[\s,;|]+/));
  return (
    hasLookalike(glob) ||
    syntaxInAddresses.some((syntax) => syntax.test(outsideKeys(glob))) ||
    isList(glob, itemsOf(key, glob))
  );
}

/** A manual step's title, a query, a stack's URN and a command's files may hold any text. */
const isProse = (key: GlobKey, glob: string): boolean =>
  (key === 'address' &&
    /^(?:step:|(?:action:\S+ )?graphql:|(?!\/)[^:]*\burn:\w+:)|::/.test(glob) &&
    !/, *(?:step|urn):/.test(glob)) ||
  (key === 'path' && /^(?:file |all files$|undo |used by |to )/.test(glob));

const punctuation = /(?![ -~])[\p{Cf}\p{DI}\p{Zs}\p{Pd}\u2018-\u201F\u2212\u2217\uFF01-\uFF5E]/u;
/** The Cyrillic and Greek letters that look like Latin ones. */
const latinLookalike = /[аеорсухіјѕԁАВЕКМНОРСТХІοινρΑΒΕΖΗΙΚΜΝΟΡΤΥΧ]/u;
const mixedWord = /[a-z][\p{sc=Cyrillic}\p{sc=Greek}]|[\p{sc=Cyrillic}\p{sc=Greek}][a-z]/iu;

/** Whether a word processor or another keyboard replaced an ASCII character. A name may also be wholly in another script. */
const hasLookalike = (glob: string): boolean =>
  punctuation.test(glob) || (mixedWord.test(glob) && latinLookalike.test(glob));

/** Blanks out quoted keys, as in `tags["a, b"]`, and the conditions of an HTTP resource, as in `/hooks[a=1,b=2]`. */
const outsideKeys = (glob: string): string =>
  glob.replace(/"(?:[^"\\]|\\.)*(?:"|$)|\[[^\]=]*=[^\]]*(?:\]|$)/g, (key) => '"'.padEnd(key.length, 'x'));

const syntaxInNames = /[?{}[\]()^$+\\!%]|^\/.*\/$|(?:^|[_:/-])\.\*|\.\*[^.:]/;
const syntaxInAddresses = [
  /^[!^]|^\$[.[]|\$$|\\[.dws]|\.\+|\(.*\|.*\)|\{.*,.*\}/,
  // A range of characters. An index is a number or `*`.
  /\[\^?\w-\w/,
  // A query string has a name and `=`.
  /\?(?![\w*]*[=*])|^[^/]*\?/,
  /^\.\*|[_-]\.\*|(?<!^command):\.\*/,
];

/** Spaces also occur inside addresses and paths, so they separate only parts that each look complete. */
function itemsOf(key: GlobKey, glob: string): string[] {
  const text = outsideKeys(glob);
  const cut = (separator: RegExp): string[] =>
    [...text.matchAll(separator)].map(({ 0: part, index }) => glob.slice(index, index + part.length).trim());
  // A URL or a request's path may hold a bare comma.
  if (/[,;|]\s/.test(text) || (/[,;|]/.test(text) && !/[?=]/.test(text))) return cut(/[^,;|]+/g);
  const words = cut(/\S+/g).filter((word) => word !== 'or');
  const areItems =
    words.every((word) => /[.:/]/.test(word)) ||
    words.every((word) => /^\*.+\*$/.test(word)) ||
    (key === 'path' && !/[.*[]/.test(text));
  return areItems && !/^action:\S+ \S+$/.test(glob) ? words : [glob];
}

function isList(glob: string, parts: readonly string[]): boolean {
  const first = parts.find((part) => part !== '' && (parts.length === 1 || !/^(?:or|and)$/.test(part)));
  return first !== undefined && first !== glob;
}
