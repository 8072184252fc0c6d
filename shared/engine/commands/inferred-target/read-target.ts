/** Lockkeeper cannot see what a command made, so it identifies the target by the values that `destroy` receives. */

import { outputVariable } from '../../../model/iac/command-work.ts';
import type { DestroyCommand } from '../../../model/ledger/command-entry.ts';
import { type Scripts, textOf } from '../records/destroy-scripts.ts';
import type { CommandValues, SealedValues } from '../records/values.ts';

export interface Target {
  /** What the command and its scripts build from variables and outputs, such as `shop-db` for `$APP-db`. */
  readonly mentioned: readonly string[];
  /** The values from which they are built. */
  readonly used: readonly string[];
  /** Its other arguments, unless it mentions a value that is not sensitive. */
  readonly literals: readonly string[];
  /** All its variables and outputs, without settings. */
  readonly values: readonly string[];
}

/** Splits at punctuation, so that `$DIR/$APP` and one variable with the whole path have the same parts. */
export const partsOf = (values: readonly string[]): string[] =>
  values.flatMap((value) => value.match(/[\p{L}\p{N}_][\p{L}\p{N}_-]*/gu) ?? []);

/** Replaces the commit's hash, so that values compare equal across commits. */
export const withoutCommit = (value: string, commit: string): string =>
  value.replaceAll(commit, 'commit').replaceAll(commit.slice(0, 7), 'commit');

/** A commit, a version or a time limit, which says nothing about the target. */
export const isSetting = (name: string, value: string, commit: string): boolean =>
  (value.length >= 7 && commit.startsWith(value)) ||
  (/version/i.test(name) && /^v?\d[\d.]*$/.test(value)) ||
  (/time_?out|wait|delay|grace|retr(y|ies)/i.test(name) && /^(\d+[a-z]{0,3})+$/.test(value.slice(0, 12)));

/** Matches a statement that only prints, but not if its output is piped, stored or substituted. */
const message =
  /(?<=^|[;\n{]|&&|\|\||\b(?:then|do|else) )[ \t]*(?:echo|printf|print|console\.\w+)\b(?:"[^"\n]*"|'[^'\n]*'|>&2|[^"';&|<>\n])*(?=$|[;\n]|&&)/g;

const withoutMessages = (text: string): string => text.replace(message, (all) => (/\$\(|`/.test(all) ? all : ''));

/** The variables and outputs, by the name of the environment variable in which `destroy` gets each. */
const environmentOf = ({ variables, outputs }: SealedValues): CommandValues =>
  Object.fromEntries([
    ...Object.entries(variables).flatMap(([path, variable]) =>
      path.startsWith('env.') ? [[path.slice(4), variable]] : [],
    ),
    ...Object.entries(outputs).map(([name, output]) => [`${outputVariable}_${name.toUpperCase()}`, output]),
  ]);

export function targetOf(
  { destroy, commit }: { readonly destroy?: DestroyCommand; readonly commit: string },
  given: SealedValues,
  scripts: Scripts,
): Target {
  const all = Object.entries(environmentOf(given)).filter(([, { value }]) => value !== '');
  const named = new Map(all.filter(([name, { value }]) => !isSetting(name, value, commit)));
  const source = [destroy ? textOf(destroy) : '', ...scripts.values()]
    .join('\n')
    .replace(/\\\n/g, ' ')
    .replace(/(^|\s)#.*/g, '$1');
  const text = withoutMessages(source).replace(
    /\$(\w+)|\$\{(\w+)[^}\n]*\}/g,
    (_all, bare, braced) => `\${${bare ?? braced}}`,
  );
  const commands = text.split(/[;&|\n]/).map((command) => command.replace(/["'`]/g, '').match(/[^\s=(),<>]+/g) ?? []);
  const variable = /\$\{(\w+)\}/g;
  const usesValue = (word: string): boolean => [...word.matchAll(variable)].some(([, name = '']) => named.has(name));
  const inWords = new Map(all);
  const built = commands
    .flat()
    .filter(usesValue)
    .map((word) => word.replace(variable, (_all, name) => inWords.get(name)?.value ?? ' '));
  // Other languages read a variable by its bare name, as in `process.env.APP`.
  const bare = new Set(text.replace(/\$\{(\w+)\}/g, (_all, name) => (named.has(name) ? ' ' : name)).match(/\w+/g));
  const read = [...named].flatMap(([name, { value }]) => (bare.has(name) ? value : []));
  const words = new Set(text.match(/\w+/g));
  const used = [...named].flatMap(([name, found]) => (words.has(name) ? found : []));
  const hasPlainValue = used.some(({ sensitive }) => !sensitive);
  const isLiteral = (word: string): boolean => !word.startsWith('-') && !word.includes('$') && !scripts.has(word);
  return {
    mentioned: [...built, ...read],
    used: used.map(({ value }) => value),
    literals: hasPlainValue ? [] : commands.flatMap((command) => command.slice(1)).filter(isLiteral),
    values: [...named.values()].map(({ value }) => value),
  };
}
