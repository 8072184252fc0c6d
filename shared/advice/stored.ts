/** Releases up to 0.3.0 stored advice as sentences, whose commands still lacked their flags. Only such stored text is parsed. */

import { spelled } from '../../events/command-spelling.ts';
import type { FlagValue, Step } from '../errors/advice.ts';
import { type Verb, type VerbRow, verbs } from '../errors/verbs.ts';
import { commandOf } from './command.ts';
import type { Reader } from './reader.ts';

/** Respells each command in backticks for the reader. One that is no step today stays as it is. */
export const respellStored = (text: string, reader: Reader): string =>
  text.replaceAll(/`lockkeeper ([a-z][^`]*)`/g, (whole, command: string) => {
    const step = stepOfStored(command);
    return step ? `\`${commandOf(step, reader)}\`` : whole;
  });

/** Whether a stored text leaves the line for its reader to fill in. */
export const needsLine = (text: string): boolean => text.includes('<line>');

function stepOfStored(command: string): Step | undefined {
  const [start = '', ...flagTexts] = spelled(command.replace(/ --orphans (\S+)/, ' $1 --orphans')).split(
    / --(?=[a-z])/,
  );
  const given = flagTexts.map((text) => /^(\S+) ?(.*)$/s.exec(text)?.slice(1) ?? []);
  const values = Map.groupBy(given, ([name]) => name ?? '');
  const flagValue = (name: string): string | undefined => values.get(name)?.[0]?.[1]?.replace(/^'(.*)'$/, '$1');
  for (const [verb, row] of Object.entries<VerbRow>(verbs)) {
    const [words = '', fixed] = row.command.split(' --');
    const subjects = start.slice(words.length).split(' ').slice(1);
    const isSame = `${start} `.startsWith(`${words} `) && subjects.length <= (row.takes ?? []).length;
    const known = [fixed, ...(row.flags ?? []), ...Object.keys(row.needs ?? {}), ...selectorFlags];
    if (!isSame || (fixed && !values.has(fixed)) || [...values.keys()].some((name) => !known.includes(name))) continue;
    const named = Object.fromEntries(
      (row.takes ?? []).map((name, at) => [name, subjects[at]?.replace(/^<.*>$/, '') || undefined]),
    );
    const flags = (row.flags ?? []).map((name): [string, FlagValue] => [name, flagOf(values.get(name))]);
    const pullRequest = Number(flagValue('pr')) || undefined;
    const environment = named['environment'] ?? flagValue('env');
    const scope = { environment, pullRequest, branch: flagValue('branch'), plan: flagValue('plan') };
    return { ...named, verb: verb as Verb, scope, flags: Object.fromEntries(flags) } as Step;
  }
  return undefined;
}

/** The reader's own flags replace those of the state. */
const selectorFlags = ['env', 'pr', 'branch', 'plan', 'installation', 'stack'];

function flagOf(uses: readonly string[][] | undefined): FlagValue {
  const values = (uses ?? []).map(([, value = '']) => value.replace(/^'(.*)'$/, '$1'));
  const [first] = values;
  if (first === undefined || first === '') return first === '';
  return first.startsWith('<') ? { blank: first.slice(1, -1) } : values;
}
