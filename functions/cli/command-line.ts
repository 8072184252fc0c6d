import { type Command, CommanderError } from 'commander';
import { spelled } from '../../events/command-spelling.ts';
import { type LockkeeperError, usageError } from '../../shared/errors/error.ts';
import type { CommandSpec } from './command-specs/spec.ts';
import { buildProgram, isBesideScan } from './command-tree.ts';
import { findCommandWords, findHelpTopic } from './command-words.ts';
import type { Invocation } from './model/input.ts';
import { parserError, refuseUnknownTopic } from './parser-error.ts';
import { refuseSelectors } from './selectors/check.ts';

/** Either a command to run, or help or version text to print. */
export type CommandLine = { readonly invocation: Invocation } | { readonly text: string };

/**
 * Parses the arguments. Global flags may come before or after the command.
 * @param helpHint replaces the advice to run `--help`.
 * @throws LockkeeperError USAGE
 */
export function parseCommandLine(given: readonly string[], version: string, helpHint?: string): CommandLine {
  const topic = findHelpTopic(given);
  if (topic) return parseCommandLine([...commandOfTopic(topic, helpHint), '--help'], version, helpHint);
  const { path, alias, argv } = findCommandWords(given);
  let invocation: Invocation | undefined;
  const printed: string[] = [];
  const program = buildProgram(version, path, (name, spec, command) => {
    if (isBesideScan(spelled(name)) && !isBesideScan(path))
      throw usageError(`${spelled(name)} does not take the options of a drift scan.`, { verb: 'help', name });
    // The subcommands of `state` have handlers of their own. Others are told apart by their arguments.
    invocation = buildInvocation(alias ?? name.replace(/(?<!^state) .*/, ''), spec, command);
    refuseSelectors(spec.selectors, invocation);
  });
  for (const each of withSubcommands(program))
    each.configureOutput({ writeOut: (part) => void printed.push(part), writeErr: () => undefined });
  try {
    program.parse(argv.length === 0 ? ['--help'] : [...argv], { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode !== 0) throw parserError(error, path, program, helpHint);
  }
  if (invocation) return { invocation };
  return { text: printed.join('') };
}

/** The words of the command that `help` is asked about. @throws LockkeeperError USAGE */
function commandOfTopic(topic: readonly string[], helpHint: string | undefined): string[] {
  const { path, argv } = findCommandWords(topic[0] === 'help' ? [] : topic);
  const words = path.match(/\S+/g) ?? [];
  refuseUnknownTopic(argv[words.length], path, buildProgram('', path), helpHint);
  return words;
}

/** The parser and the words for completing the last word, with an alias before it spelled out. */
export function toComplete(words: readonly string[]): [program: Command, words: string[]] {
  const topic = findHelpTopic(words.slice(0, -1));
  const { path, argv } = findCommandWords(topic ?? words.slice(0, -1));
  return [buildProgram('', path), [...(topic ? ['help'] : []), ...argv, words.at(-1) ?? '']];
}

const withSubcommands = (command: Command): Command[] => [command, ...command.commands.flatMap(withSubcommands)];

/** For arguments that must name a command to run. @throws LockkeeperError USAGE */
export function parseInvocation(argv: readonly string[], version: string): Invocation {
  const parsed = parseCommandLine(argv, version, 'See docs/cli.md for the commands and their options.');
  if ('invocation' in parsed) return parsed.invocation;
  throw usageError('Help and the version are not available here.', 'See docs/cli.md.');
}

type Flags = Partial<Invocation> & Pick<Invocation, 'plan' | 'stateDir'> & { readonly stack?: string };

function buildInvocation(name: string, spec: CommandSpec, command: Command): Invocation {
  const { pr, stack, installation = stack, ...flags } = command.optsWithGlobals<Flags>();
  if (stack !== undefined && stack !== installation)
    throw usageError(
      `Conflicting installations: ${installation} and ${stack}.`,
      'Remove --stack, which is an alias of --installation.',
    );
  const positional: Partial<Invocation> = Object.fromEntries(
    (spec.arguments ?? [])
      .slice(0, command.args.length)
      .map(({ field }, index) => [field, command.processedArgs[index]]),
  );
  if (flags.full && positional.digest === undefined)
    throw usageError('--full needs the digest of a plan.', { verb: 'list-runs', to: 'find it' });
  if (positional.env !== undefined && flags.env !== undefined && flags.env !== positional.env)
    throw conflictingEnvironments(spelled(name), flags.env, positional.env);
  const [first] = spec.arguments ?? [];
  if (first?.field === 'env' && !first.isOptional && (positional.env ?? flags.env) === undefined)
    throw usageError("Missing required argument 'environment'.", { verb: 'help', name });
  const given =
    /^release\.plan\.ya?ml$/.test(flags.plan) && command.getOptionValueSourceWithGlobals('plan') === 'cli'
      ? { planGiven: true as const }
      : {};
  return {
    json: false,
    sim: false,
    local: false,
    reconcile: false,
    ...flags,
    ...given,
    ...(flags.stateDir === '.lockkeeper' &&
      command.getOptionValueSourceWithGlobals('stateDir') === 'cli' && { stateDirGiven: true }),
    ...(pr ? { pr } : pr !== undefined && { noPullRequest: true }),
    ...(installation === undefined ? {} : { installation }),
    command: name,
    ...positional,
  };
}

function conflictingEnvironments(name: string, flag: string, named: string): LockkeeperError {
  const message = `Conflicting environments for ${name}: ${named} and --env ${flag}.`;
  return usageError(message, 'Name one environment, and leave out --env.');
}
