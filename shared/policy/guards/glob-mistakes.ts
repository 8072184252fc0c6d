/** Mistakes that the text of a rule's value shows by itself: a list, another pattern syntax, a wrong character. */

import type { RuleMatch } from '../../model/config/rule.ts';
import { quoted } from '../../text/quoted.ts';
import type { Mistake } from './doubt.ts';
import { lookalikeIn } from './lookalikes.ts';

export type GlobKey = Exclude<keyof RuleMatch, 'action'>;

export function globMistake(key: GlobKey, glob: string): Mistake | undefined {
  if (isProse(key, glob)) return undefined;
  const isName = key !== 'address' && key !== 'path';
  return (
    lookalikeIn(glob, isName ? 'ascii' : 'any') ??
    paddingIn(glob) ??
    otherSyntaxIn(glob, isName) ??
    listIn(glob, isName ? glob.split(/[\s,;|]+/) : itemsOf(key, glob))
  );
}

/** A manual step's title, a query, a URN and a command's files may hold any text. */
const isProse = (key: GlobKey, glob: string): boolean =>
  (key === 'address' &&
    /^(?:step:|(?:action:\S+ )?graphql:)|urn:pulumi:|::/.test(glob) &&
    !/, *(?:step|urn):/.test(glob)) ||
  (key === 'path' && /^(?:file |all files$|undo |used by |to )/.test(glob));

function paddingIn(glob: string): Mistake | undefined {
  const bare = glob.trim().replace(/^(["'`])(.*)\1$/, '$2');
  if (bare === glob) return undefined;
  const fix = bare === '' ? 'Write a name, or remove the key.' : `Write ${quoted(bare)}.`;
  return { why: 'the spaces or quotes around it count', fix };
}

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

function otherSyntaxIn(glob: string, isName: boolean): Mistake | undefined {
  const text = outsideKeys(glob);
  if (text.includes('${'))
    return { why: 'a policy has no variables', fix: 'Write the value itself, or `*` for the part that varies.' };
  if (!(isName ? syntaxInNames.test(glob) : syntaxInAddresses.some((pattern) => pattern.test(text)))) return undefined;
  const why = 'the only wildcard is `*`, and every other character stands for itself';
  if (glob.startsWith('!')) return { why, fix: 'A rule cannot exclude anything. List what it should match.' };
  const [, before = '', choices, after = ''] = /^(.*?)[{(]([^{}()]*[,|][^{}()]*)[})](.*)$/.exec(glob) ?? [];
  const expanded = choices?.split(/[,|]/).map((choice) => `${before}${choice.trim()}${after}`);
  const flat = /^\[.*\]$/.test(glob) && isName ? glob.slice(1, -1).split(/[\s,]+/) : undefined;
  return { why, fix: `Write ${asValue((expanded ?? flat ?? [glob]).map(asGlob))}.` };
}

/** The nearest glob to a regular expression or a shell pattern. */
const asGlob = (pattern: string): string =>
  pattern
    .replace(/^\/(.*)\/$/, '$1')
    .replace(/^\^|^\$\.|\$$|\(\?i\)/g, '')
    .replace(/(?:\.|\\[dws]|\[\^?\w-[^\]]*\])[*+]|\\[dws]|\[\^?\w-[^\]]*\]|[?%]/g, '*')
    .replace(/\[[a-z]{1,3}\]/gi, '*')
    .replace(/[\\()]/g, '')
    .replace(/\*+/g, '*');

/** Spaces also occur inside addresses and paths, so they separate only parts that each look complete. */
function itemsOf(key: GlobKey, glob: string): string[] {
  const text = outsideKeys(glob);
  const cut = (separator: RegExp): string[] =>
    [...text.matchAll(separator)].map(({ 0: part, index }) => glob.slice(index, index + part.length).trim());
  // A URL or a request's path may hold a bare comma.
  if (/[,;|]\s/.test(text) || (/[,;|]/.test(text) && !/[?=]/.test(text))) return cut(/[^,;|]+/g);
  const words = cut(/\S+/g).filter((word) => word !== 'or');
  const isList =
    words.every((word) => /[.:/]/.test(word)) ||
    words.every((word) => /^\*.+\*$/.test(word)) ||
    (key === 'path' && !/[.*[]/.test(text));
  return isList && !/^action:\S+ \S+$/.test(glob) ? words : [glob];
}

function listIn(glob: string, parts: readonly string[]): Mistake | undefined {
  const items = parts.filter((item) => item !== '' && (parts.length === 1 || !/^(?:or|and)$/.test(item)));
  if (items.length === 0 || items[0] === glob) return undefined;
  return { why: 'it is read as one value, not as a list', fix: `Write ${asValue(items)}.` };
}

function asValue(items: readonly string[]): string {
  const texts = items.map((item) => (/^\w[\w.-]*$/.test(item) ? item : JSON.stringify(item)));
  return quoted(texts.length === 1 ? texts.join('') : `[${texts.join(', ')}]`);
}
