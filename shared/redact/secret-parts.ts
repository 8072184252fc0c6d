/** Guesses which parts of a structured secret are secret. The rest, such as a database's name, also occurs in ordinary values. */
import { credentialParts } from './credentials.ts';

/** A URL, a connection string, JSON, XML or several lines. */
const structured = /^[a-z][\w+.:-]*:\/\/|@(?:tcp|unix)\(|[; ][a-z][\w ]{0,30}=.*[; ]|": ?["{[]|<\/\w+>|\n/i;

const name = /(?:token|secret|key|sig|signature|pass(?:word|wd|phrase)?|pwd)["']?[ \t]*(?:=>|[:=>])[ \t]*/;
/** A credential's value: a quoted string, a YAML block, or unquoted text up to the next setting or the end of the line. */
const value =
  /"((?:[^"\\]|\\.)*)"|'([^']*)'|[>|][\d+-]*\r?\n(( +).*(?:\r?\n\4.*)*)|(.+?)(?=[;&, ][a-z][\w. ]{0,30}=|, [a-z]\w*: |<\/|$)/;
const named = new RegExp(`${name.source}(?:${value.source})`, 'gim');
const beforeHost = /:(?!\/\/)([^\s"@]{1,200})@/g;

const isRandom = (word: string): boolean =>
  word.split(/[-_/]/).some((part) => part.length >= 12 && /[a-z]/i.test(part) && /\d\D|[a-z][A-Z]{2}/.test(part));

/** The whole of a secret that has no structure. */
export function secretParts(secret: string): string[] {
  if (!structured.test(secret.trim())) return [secret];
  const values = [named, beforeHost].flatMap((pattern) =>
    [...secret.matchAll(pattern)].map((match) => match.slice(1).find(Boolean) ?? ''),
  );
  return [...credentialParts(secret), ...values, ...(secret.match(/[\w+/=-]+/g) ?? []).filter(isRandom)];
}
