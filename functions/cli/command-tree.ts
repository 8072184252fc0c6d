/** Builds the parser's commands, with their help, from the command table. */
import { Argument, Command, type Option } from 'commander';
import { spelled } from '../../events/command-spelling.ts';
import { globalOptions } from './command-specs/global-options.ts';
import { groups } from './command-specs/groups.ts';
import type { CommandSpec } from './command-specs/spec.ts';
import { commandTable } from './command-table.ts';
import { isUnusedSelector } from './selectors/declarations.ts';

export type OnCommand = (name: string, spec: CommandSpec, command: Command) => void;

/** The daily commands, in the order of `--help`. The groups follow them. */
const daily = 'init validate plan apply approve reject status show drift rollback destroy exec ui doctor'.split(' ');

/** These parse their flags without those of `drift`, which would take `--reason -only` for `-o`, and accept `--resource` without obeying it. */
export const isBesideScan = (path: string): boolean => /^drift (?!ingest$)/.test(path);

/** @param typed the command that the arguments name, as `--help` spells it. */
export function buildProgram(version: string, typed = '', onCommand?: OnCommand): Command {
  const program = new Command('lockkeeper').version(version, '--version', 'print the version');
  program.helpOption('-h, --help', 'print this help').helpCommand(false).showSuggestionAfterError(false).exitOverride();
  for (const option of globalOptions) program.addOption(option);
  program.on('option:pr', (text: string) => {
    if (text.includes('://')) program.setOptionValue('prUrl', text.trim());
  });
  for (const name of daily) program.command(name);
  for (const [name, summary] of Object.entries(groups))
    showFlags(program.command(name).helpCommand(false).summary(summary).description(`${summary}.`), []);
  for (const [name, spec] of Object.entries<CommandSpec>(commandTable)) {
    const path = spelled(name);
    const command = path.split(' ').reduce(subcommand, program);
    // A second name of the same command.
    if (command.summary()) continue;
    describe(command, path, spec);
    showFlags(
      command,
      [...program.options].filter(
        (option) => option.long !== '--version' && !isUnusedSelector(spec.selectors, option.long),
      ),
    );
    if (path !== 'drift' || !isBesideScan(typed)) for (const option of spec.options ?? []) command.addOption(option);
    command.action(() => onCommand?.(name, spec, command));
  }
  for (const { commands } of program.commands) (commands as Command[]).sort((a, b) => a.name().localeCompare(b.name()));
  // For suggestions and completion. `parseCommandLine` turns it into `--help`, and the overview's last row names it.
  program.command('help').summary('Show the help of a command');
  program.helpInformation = () => overview(program.commands.filter((command) => command.name() !== 'help'));
  return program;
}

const subcommand = (parent: Command, name: string): Command =>
  parent.commands.find((command) => command.name() === name) ?? parent.command(name);

function describe(command: Command, path: string, spec: CommandSpec): void {
  const examples = spec.examples.map((example) => `  lockkeeper ${path} ${example}`.trimEnd());
  command
    .summary(spec.summary)
    .description(`${spec.summary}. ${spec.details ?? ''}`.trimEnd())
    .allowExcessArguments(false)
    .addHelpText('after', `\nExamples:\n${examples.join('\n')}`);
  for (const { usage, help, choices } of spec.arguments ?? []) {
    const argument = new Argument(usage, help);
    command.addArgument(choices ? argument.choices(choices) : argument);
  }
}

function showFlags(command: Command, flags: readonly Option[]): void {
  command.configureHelp({
    showGlobalOptions: true,
    subcommandTerm: (one) => one.name(),
    visibleGlobalOptions: () => flags.filter(({ hidden }) => !hidden),
  });
}

/** Fits a terminal of 80 columns and 24 rows. */
const overview = (commands: readonly Command[]): string =>
  [
    'Usage: lockkeeper <command> [options]',
    '',
    ...commands.map(
      (command) => `  ${(command.name() + (command.name() in groups ? ' …' : '')).padEnd(12)}${command.summary()}`,
    ),
    '',
    'Start with `lockkeeper init`. For more, run `lockkeeper help <command>`.\n',
  ].join('\n');
