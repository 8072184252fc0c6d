import type { Argument, Command, Option } from 'commander';

/** Either words with their descriptions, or a kind of path that the shell lists itself. */
type Candidates = 'files' | 'folders' | readonly (readonly [word: string, description: string])[];

/** What the words before the cursor have established. */
interface Position {
  readonly command: Command;
  readonly argumentCount: number;
  /** The option whose value comes next. */
  readonly option?: Option | undefined;
  /** `--` was typed. */
  readonly optionsEnded?: boolean;
}

/**
 * Completes the last of `words`, which may be empty. The first line of the result is `files`, `folders` or `words`, and each further line is
 * a word, a tab and a description. For `--flag=value`, only the value is completed. Installed scripts rely on this format.
 */
export function completeWords(program: Command, words: readonly string[]): string {
  const [before, typed] = [words.slice(0, -1), words.at(-1) ?? ''];
  const isHelp = before[0] === 'help';
  const position = before.slice(isHelp ? 1 : 0).reduce(advance, { command: program, argumentCount: 0 });
  const candidates = isHelp ? matching(subcommandsAt(position), typed) : findCandidates(position, typed);
  const lines =
    typeof candidates === 'string' ? [candidates] : ['words', ...candidates.map((candidate) => candidate.join('\t'))];
  return `${lines.join('\n')}\n`;
}

function advance({ option, ...position }: Position, word: string): Position {
  const { command, argumentCount, optionsEnded } = position;
  if (option) return position;
  if (word === '--') return { ...position, optionsEnded: true };
  if (!optionsEnded && /^-./.test(word)) return { ...position, option: findValueOption(command, word) };
  const subcommand = argumentCount === 0 && command.commands.find((each) => each.name() === word);
  return subcommand ? { ...position, command: subcommand } : { ...position, argumentCount: argumentCount + 1 };
}

function findCandidates({ command, argumentCount, option, optionsEnded }: Position, typed: string): Candidates {
  if (option) return matching(valuesOf(option), typed);
  if (!optionsEnded && typed.startsWith('-')) {
    const [, flag, value = ''] = /^(--[^=]+)=(.*)/.exec(typed) ?? [];
    if (flag) return matching(valuesOf(findValueOption(command, flag)), value);
    return matching([...new Map(optionsOf(command).map(({ long = '', description }) => [long, description]))], typed);
  }
  const subcommands = subcommandsAt({ command, argumentCount });
  return matching(subcommands.length > 0 ? subcommands : valuesOf(command.registeredArguments[argumentCount]), typed);
}

const subcommandsAt = ({ command, argumentCount }: Position): (readonly [string, string])[] =>
  (argumentCount === 0 ? command.createHelp().visibleCommands(command) : []).map((each) => [
    each.name(),
    each.summary(),
  ]);

/** The global options, then the command's own, as in its help. */
const optionsOf = (command: Command): Option[] => [
  ...command.createHelp().visibleGlobalOptions(command),
  ...command.createHelp().visibleOptions(command),
];

/** Hidden options count too, so that their values are not taken for arguments. */
const findValueOption = (command: Command | null, flag: string): Option | undefined =>
  command?.options.find(({ long, short, required }) => required && (flag === long || flag === short)) ??
  (command?.parent ? findValueOption(command.parent, flag) : undefined);

/** The placeholders `file` and `folder` stand for paths. */
function valuesOf(parameter: Option | Argument | undefined): Candidates {
  if (!parameter) return [];
  const placeholder = 'flags' in parameter ? /<(.*)>/.exec(parameter.flags)?.[1] : parameter.name();
  if (placeholder === 'file' || placeholder === 'folder') return `${placeholder}s`;
  return (parameter.argChoices ?? []).map((choice) => [choice, '']);
}

const matching = (candidates: Candidates, typed: string): Candidates =>
  typeof candidates === 'string' ? candidates : candidates.filter(([word]) => word.startsWith(typed));
