/** Guesses which parts of a structured secret are secret. The rest, such as a database's name, also occurs in ordinary values. */
import { tryParseJson } from '../json/json-value.ts';
import { credentialParts } from './credentials.ts';

/** A URL, a connection string, JSON, XML or several lines. */
const structured = /^[a-z][\w+.:-]*:\/\/|@(?:tcp|unix)\(|[; ][a-z][\w ]{0,30}=.*[; ]|": ?["{[]|<\/\w+>|\n/i;

const name = /(token|secret|key|sig|signature|pass(?:word|wd|phrase)?|pwd?|credentials?)["']?[ \t]*(?:=>|[:=>])[ \t]*/;
/** A credential's value: a quoted string, a YAML block, or unquoted text up to the next setting or the end of the line. */
const value =
  /"((?:[^"\\]|\\.)*)"|'([^']*)'|[>|][\d+-]*\r?\n((?<indent> +).*(?:\r?\n\k<indent>.*)*)|(.+?)(?=[;&, ][a-z][\w. ]{0,30}=|, [a-z]\w*: |<\/|$)/;
const named = new RegExp(`${name.source}(?:${value.source})`, 'gim');
const beforeHost = /:(?!\/\/)([^\s"@]{1,200})@/g;

const isRandom = (word: string): boolean =>
  word.split(/[-_/]/).some((part) => part.length >= 12 && /[a-z]/i.test(part) && /\d\D|[a-z][A-Z]{2}/.test(part));

/** A part of a secret, and the name that it has there. */
export type NamedPart = readonly [name: string, value: string];

function namedParts(secret: string): NamedPart[] {
  const values = [...secret.matchAll(named)].map((match): NamedPart => {
    const [, end = '', ...forms] = match;
    const start = /[\w-]*$/.exec(secret.slice(Math.max(0, match.index - 32), match.index))?.[0] ?? '';
    return [start + end, forms.find(Boolean) ?? ''];
  });
  return [...values, ...[...secret.matchAll(beforeHost)].map(([, password = '']): NamedPart => ['', password])];
}

const randomWords = (secret: string): string[] => (secret.match(/[\w+/=-]+/g) ?? []).filter(isRandom);

/** The whole of a secret that has no structure. */
export function secretParts(secret: string): string[] {
  if (!structured.test(secret.trim())) return [secret];
  return [...credentialParts(secret), ...namedParts(secret).map(([, part]) => part), ...randomWords(secret)];
}

/** The credentials in a configuration file of any syntax, as a program would read them. */
export function credentialsInFile(file: string): NamedPart[] {
  const lines = new Set(file.split('\n').map((line) => line.trim()));
  const urls = file.match(/\b[a-z][a-z\d+]{1,30}:\/\/[^\s"']+/g) ?? [];
  // Each line is masked already. In a single line, such as a URL, a random word is often a host that errors must name.
  const tokens = file.trim().includes('\n') ? randomWords(file).filter((word) => !lines.has(word)) : [];
  return [
    ...urls.flatMap(credentialParts).map((password): NamedPart => ['password', password]),
    ...namedParts(file).map(([name, part]): NamedPart => [name, asRead(part)]),
    ...tokens.map((token): NamedPart => ['', token.replace(/^\w+=(?=[^=])/, '')]),
  ].filter(([, part]) => !/^(?:true|false|null|\W*)$/i.test(part));
}

/** Without a comment, closing brackets and escapes. What is left is still found in a copy that has them. */
function asRead(part: string): string {
  const unescaped = tryParseJson(`"${part}"`);
  return (typeof unescaped === 'string' ? unescaped : part).replace(/\s#.*$|[\s,;\]}]{1,9}$/, '').trim();
}
