/** Finds the words that name the command, without the parser, which stops at the first error. */
import { named, spelled, spellings } from '../../events/command-spelling.ts';
import { globalOptions } from './command-specs/global-options.ts';
import { groups } from './command-specs/groups.ts';
import { commandTable } from './command-table.ts';

/** Each command and group as it is typed, such as `plan`, `run` and `run retry`. */
export const commandPaths: ReadonlySet<string> = new Set([
  ...Object.keys(commandTable).map(spelled),
  ...Object.keys(groups),
]);

export interface CommandWords {
  /** The command or group that the arguments name, as `--help` spells it. Empty if they name none. */
  readonly path: string;
  /** The command's name, if that was typed in place of the spelling. */
  readonly alias: string | undefined;
  /** The arguments, with an alias replaced by that spelling. */
  readonly argv: readonly string[];
}

export function findCommandWords(given: readonly string[]): CommandWords {
  const argv = [...given];
  let path = '';
  let alias: string | undefined;
  for (let at = 0; at < argv.length; at += 1) {
    const word = argv[at] ?? '';
    const option = globalOptions.find(({ long }) => long === word.split('=')[0]);
    if (option?.required && option.long === word) at += 1;
    if (option || (path === '' && word.startsWith('-'))) continue;
    if (!/^[a-z-]+$/.test(word)) break;
    if (path === '' && spellings.has(word)) [alias] = argv.splice(at, 1, ...spelled(word).split(' '));
    const longer = `${path} ${argv[at]}`.trimStart();
    if (!commandPaths.has(longer)) break;
    path = longer;
  }
  return { path, alias, argv };
}

/** The words after `help`, without flags. Undefined if the arguments name another command. */
export function findHelpTopic(argv: readonly string[]): string[] | undefined {
  const takesValue = (word: string | undefined): boolean =>
    globalOptions.some(({ long, required }) => required && long === word);
  const [first, ...topic] = argv.filter((word, at) => !word.startsWith('-') && !takesValue(argv[at - 1]));
  // A quoted topic, such as "run retry", is one argument.
  return first === 'help' ? topic.flatMap((word) => word.match(/\S+/g) ?? []) : undefined;
}

/** The `command` of the JSON error envelope, even if the arguments are invalid. */
export function findCommandName(argv: readonly string[]): string | null {
  const { path, alias = named(path).split(' ')[0] } = findCommandWords(argv);
  return alias || null;
}
