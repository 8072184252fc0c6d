import type { Command, CommanderError } from 'commander';
import { named, spelled, spellings } from '../../events/command-spelling.ts';
import type { Step } from '../../shared/errors/advice.ts';
import { type LockkeeperError, usageError } from '../../shared/errors/error.ts';
import { didYouMean, nearest } from '../../shared/text/nearest.ts';
import { capitalize } from '../../shared/text/quoted.ts';
import { equivalentOf } from './command-specs/equivalents.ts';

/**
 * Converts a parser error to a one-sentence USAGE error with a spelling suggestion.
 * @param path the command or group that the arguments name, if any.
 */
export function parserError(error: CommanderError, path: string, program: Command, helpHint?: string): LockkeeperError {
  const isUnexpected = ['commander.excessArguments', 'commander.unknownOption'].includes(error.code);
  // Commander's message would quote the secret.
  if (isUnexpected && named(path).startsWith('secrets'))
    return usageError(
      'Unexpected arguments for aws secrets.',
      'The value is read from a prompt or stdin.',
      {
        verb: 'set-secret',
        to: 'store a secret',
      },
      { verb: 'list-secrets', to: 'list them' },
    );
  const command = commandAt(program, path);
  const subcommands = command.commands.map((one) => one.name());
  const hint: string | Step = helpHint ?? { verb: 'help', name: path };
  if (error.code === 'commander.help')
    return path === ''
      ? usageError('No command given.', helpHint ?? { verb: 'help', name: '', to: 'list the commands' })
      : usageError(`No subcommand given. Choose one of ${subcommands.join(', ')}.`, hint);
  // The value of an unknown option may be a secret.
  const message = error.message
    .replace(/^error: /, '')
    .replace(/^(unknown option '[^=]*)=.*/s, "$1'")
    .replace(/\n[\s\S]*$/, '');
  const isSubcommand = error.code === 'commander.excessArguments' && subcommands.length > 0;
  const word = isSubcommand ? command.args[0] : /unknown (?:option|command) '([^']*)'/.exec(message)?.[1];
  const equivalent = equivalentOf(word ?? '', program.opts());
  if (equivalent) return usageError(`Unknown option '${word}'.`, equivalent);
  const flags = [...program.options, ...command.options].flatMap(({ long, hidden }) => (long && !hidden ? long : []));
  if (word !== undefined && flags.includes(word))
    return usageError(`Unknown option '${word}'. Put it after the command.`, hint);
  const guess =
    word === undefined
      ? ''
      : word.startsWith('-')
        ? didYouMean(word, [...flags, '--help'])
        : similarCommand(word, path, subcommands);
  return usageError(
    `${capitalize(isSubcommand ? `unknown command '${word}'` : message)}${guess}.`.replace(/\.\.$/, '.'),
    hint,
  );
}

/**
 * Refuses a word that follows `help <path>` where a subcommand belongs. After other commands, it is an argument.
 * @throws LockkeeperError USAGE
 */
export function refuseUnknownTopic(word: string | undefined, path: string, program: Command, helpHint?: string): void {
  const subcommands = commandAt(program, path).commands.map((one) => one.name());
  if (word === undefined || subcommands.length === 0) return;
  const message = `Unknown command '${word}'${similarCommand(word, path, subcommands)}.`;
  throw usageError(message, helpHint ?? { verb: 'help', name: path, to: 'list the commands' });
}

const commandAt = (program: Command, path: string): Command =>
  path.split(' ').reduce((parent, name) => parent.commands.find((one) => one.name() === name) ?? parent, program);

/** Also finds a command that is in another group, or in none. */
function similarCommand(word: string, path: string, subcommands: readonly string[]): string {
  const name = nearest(word, [...subcommands, ...spellings.keys()]);
  if (name === undefined) return '';
  return ` (did you mean \`${subcommands.includes(name) ? `${path} ${name}`.trim() : spelled(name)}\`?)`;
}
