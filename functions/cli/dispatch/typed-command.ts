/** Reads a command that a user typed at the CI host. No shell sees it. */

import { spelled } from '../../../events/command-spelling.ts';
import { type LockkeeperError, usageError } from '../../../shared/errors/error.ts';
import { type VerbRow, verbs } from '../../../shared/errors/verbs.ts';
import { type DispatchRule, dispatchRules } from '../model/dispatch-rules.ts';
import type { Invocation } from '../model/input.ts';

export interface TypedCommand {
  readonly invocation: Invocation;
  readonly rule: DispatchRule;
}

/** The others select another state, write a file, or print values. */
const allowedFlags: ReadonlySet<string> = new Set([
  ...['--env', '--pr', '--branch', '--plan', '--sha', '--wait', '--wait-timeout', '--only', '--target', '--replace'],
  ...['--reconcile', '--recreate', '--unmanaged', '--all', '--orphans', '--yes', '--to', '--as', '--restore'],
  ...['--include', '--exclude', '--until', '--reason', '--skip', '--dry-run', '--history', '--limit'],
  ...['--all-plans', '--member', '--read', '--resource', '--text', '--fail-on-drift', '--send-test'],
]);

/** The parser would keep only the last value of each. */
const scopeFlags = ['--env', '--pr', '--branch', '--plan'];

const maxLength = 4000;
const example = 'Enter one command, such as "resource recreate migrate --pr 7".';
const inTerminal = 'Run it in a clone, with that environment’s LOCKKEEPER_STATE.';

/** @throws LockkeeperError USAGE */
export function readTypedCommand(text: string, parse: (argv: readonly string[]) => Invocation): TypedCommand {
  if (text.length > maxLength) throw usageError(`The command has more than ${maxLength} characters.`, example);
  const words = wordsOf(
    text
      .trim()
      .replace(/^`(.*)`\.?$/, '$1')
      .replace(/^[$%>]\s+/, '')
      .replace(/^((npx(\s+(-y|--yes))?|bunx|yarn|pnpm(\s+exec)?)\s+|\/)?lockkeeper(\s+|$)/, ''),
  );
  if (words.length === 0) throw usageError('The command is empty.', example);
  const placeholder = words.find((word) => /^<[a-z|-]+>$/.test(word));
  if (placeholder)
    throw usageError(`The command still has the placeholder ${placeholder}.`, 'Replace it with a value.');
  const invocation = parse(words);
  const name = invocation.ingest === undefined ? invocation.command : 'drift ingest';
  const rule = dispatchRules.get(name);
  if (!rule) throw unavailable(name);
  const flags = words.flatMap((word) => /^(--[a-z-]+|-[a-z])/.exec(word)?.[0] ?? []);
  const repeated = scopeFlags.find((one) => flags.indexOf(one) !== flags.lastIndexOf(one));
  if (repeated) throw usageError(`The command has ${repeated} more than once.`, 'Run one command for each value.');
  const flag = flags.find((one) => !allowedFlags.has(one));
  if (flag) throw usageError(`A command that starts from the CI host cannot take ${flag}.`, instead(`${name} ${flag}`));
  if (invocation.sha !== undefined && name !== 'hold')
    throw usageError('The job works on the latest commit of the branch or pull request.', 'Remove --sha.');
  return { invocation, rule };
}

function instead(command: string): string {
  const { inJob } = Object.values<VerbRow>(verbs).find((row) => row.command === spelled(command)) ?? {};
  return typeof inJob === 'object' ? `No job runs it, because ${inJob.refused}. ${inTerminal}` : inTerminal;
}

const unavailable = (name: string): LockkeeperError =>
  name === 'tool-output' || name === 'words'
    ? usageError('A tool’s output can hold data that the readers of this log must not see.', instead('tool-output'))
    : usageError(`${spelled(name)} cannot start from the CI host.`, instead(name));

const quotedPart = /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)/g;
const word = new RegExp(`(?:${quotedPart.source}|[^\\s'"\\\\])+`, 'g');

/** Follows a POSIX shell's quoting, and expands nothing. */
function wordsOf(text: string): string[] {
  if (text.replace(word, '').trim() !== '') throw usageError('The command has an unclosed quote.', example);
  const unquote = (_part: string, single?: string, double?: string, escaped = ''): string =>
    single ?? double?.replace(/\\(["\\$`])/g, '$1') ?? escaped;
  return (text.match(word) ?? []).map((one) => one.replace(quotedPart, unquote));
}
