/** Finds steps in a command that undo or hide what its migrations do. */

import type { Problem } from '../../../errors/error.ts';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { calledCommands } from '../guesses/index.ts';
import type { Notice } from '../model/tool.ts';
import { anyTool, firstAnswer } from '../tools/registry.ts';
import type { LineFacts } from './line.ts';

/** The tool's table then has every migration, so the job cannot find a skipped one. */
export function recordsOnly({ commands }: Pick<LineFacts, 'commands'>): Notice | undefined {
  const words = firstAnswer(({ options }) => options?.recordsOnly?.exec(commands)?.[0]);
  if (words === undefined) return undefined;
  return {
    says: `may skip migrations, because \`${words}\` records them without running them`,
    hint: 'Remove it from `run`, unless the schema is already there. Put any change that it has skipped in a new migration.',
  };
}

/** The database stays the same one, so nothing else shows that its rows are gone. */
export function resetWarning(line: string, commands: string): Problem | undefined {
  const code = commands.replace(/^\s*#.*/gm, '');
  if (!anyTool(({ options }) => options?.resets?.test(code))) return undefined;
  const message = `Line ${line} may delete the database’s data on every run, because its command resets the database or undoes all migrations.`;
  const hint = 'Remove that step. A seed with `once` does not restore its rows until you recreate its line.';
  return { code: 'TOOL_WARNING', message, hint };
}

const psqlScript = /\bpsql\b[^\n;&|]*(?: -[A-Za-z1]*f\b| --file\b|<)|\|\s*psql\b/;

/** A seed or migration that exits with 0 counts as run, and psql does so after an error in a script. */
export function ignoredErrorsWarning(
  line: string,
  tree: SourceTree,
  { path, run, once, migrations }: CommandLine,
): Problem | undefined {
  if (!(once || migrations)) return undefined;
  const commands = calledCommands(tree, path, run)
    .replaceAll('\\\n', ' ')
    .split(/\n|;|&&|\|\|/);
  const stops = (command: string): boolean => command.includes('ON_ERROR_STOP');
  // A variable, a function or a here-document may set it for any call.
  const isSetElsewhere = commands.some((command) => stops(command) && !psqlScript.test(command));
  if (isSetElsewhere || commands.every((command) => stops(command) || !psqlScript.test(command))) return undefined;
  return {
    code: 'TOOL_WARNING',
    message: `Line ${line} counts as run even if its SQL fails, because psql continues after an error.`,
    hint: 'Add `-v ON_ERROR_STOP=1`. If the SQL has already failed, recreate the line.',
  };
}
