import type { Problem } from '../../errors/error.ts';
import type { SourceTree } from '../../iac/checkout/tree.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import { calledCommands } from './loaded-files.ts';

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
  const isSetElsewhere = commands.some((one) => stops(one) && !psqlScript.test(one));
  if (isSetElsewhere || commands.every((one) => stops(one) || !psqlScript.test(one))) return undefined;
  return {
    code: 'TOOL_WARNING',
    message: `Line ${line} counts as run even if its SQL fails, because psql continues after an error.`,
    hint: 'Add `-v ON_ERROR_STOP=1`. If the SQL has already failed, recreate the line.',
  };
}
