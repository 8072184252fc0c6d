import type { Problem } from '../../../errors/error.ts';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { fileOf } from '../model/migration.ts';
import { identifyTools } from '../tools/registry.ts';
import { asFinding, factsOf, type LineCheck, type LineFacts } from './line.ts';

type Given = Partial<Omit<LineFacts, 'command'>> & { readonly command?: Partial<CommandLine> };

/** The facts of a line `migrate` that is no preview. By default it has no files and has never run. */
export function lineWith(given: Given): LineFacts {
  const { tree = sourceTree({ files: [], gaps: [] }), current = [], ran = [], declared = current.map(fileOf) } = given;
  const command = { path: '.', run: '', repeatable: false, ...given.command };
  const tools = identifyTools(tree, declared, [...current, ...ran]);
  const defaults = { id: 'migrate', commands: '', isNewCopy: false, latestTimes: undefined };
  return {
    ...factsOf({ ...defaults, tree, current, ran, declared, tools, command }, undefined, false),
    ...given,
    command,
  };
}

/** The warning that one check gives such a line. */
export const warningOf = (check: LineCheck, given: Given): Problem | undefined =>
  asFinding('migrate', check(lineWith(given)))?.problem;
