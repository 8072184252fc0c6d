/** A `once` command does not run again when it is edited, so each run warns of the edits that were not applied. */

import { advised } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import type { CommandInputs } from '../../../model/ledger/command-entry.ts';
import { reseedStep } from '../../inspect/values/recreate-advice.ts';
import { compareKnown } from '../../values/compare-known.ts';
import type { CommandContext } from '../records/context.ts';
import { variablesOf } from '../records/values.ts';
import type { CurrentInputs } from './inputs.ts';
import { addressesIn, hasGainedDatabase } from './new-database.ts';
import { relayDoubt } from './relayed-database.ts';

/** For a seed that is not due, although one of its databases may be empty. */
export function unseededWarning(job: CommandContext, current: CurrentInputs, last: CommandInputs): Problem | undefined {
  const { id } = job.line.spec;
  const again = reseedStep(id, job.run);
  if (hasGainedDatabase(current, last))
    return {
      code: 'TOOL_WARNING',
      message: `Line ${id} has not run on a database address that its \`env\` has gained. It stays unchanged, because it has already run on another.`,
      ...advised('Restore the line, and give the new database a seed line of its own.', {
        ...again,
        to: 'seed all of them instead',
      }),
    };
  const message = relayDoubt(job, current.databases, last);
  return message
    ? { code: 'TOOL_WARNING', message, ...advised({ ...again, when: 'If the seed’s rows are gone' }) }
    : undefined;
}

export function editedWarning(job: CommandContext, current: CurrentInputs, last: CommandInputs): Problem | undefined {
  const { id } = job.line.spec;
  const { definition, scripts } = current.inputs;
  const script = scripts && last.scripts && scripts !== last.scripts ? ['its script or data'] : [];
  const edits = [...(definition === last.definition ? script : ['the line']), ...editedVariables(job, current, last)];
  if (edits.length === 0) return undefined;
  return {
    code: 'TOOL_WARNING',
    message: `Line ${id} runs once per database, so the change to ${edits.join(' and ')} was not applied.`,
    ...advised('Move the change to a new seed line, with its files outside this one’s folder.', {
      ...reseedStep(id, job.run),
      when: 'Alternatively',
    }),
  };
}

const loginVariable = /(?:DATABASE|POSTGRES|MYSQL|[._]PG|[._]DB)_?(?:PASS|PWD|USER)/i;

/** A new login for the same database is no edit, and neither is a value that cannot be compared. */
export function editedVariables(
  { params }: CommandContext,
  { inputs, unknown }: CurrentInputs,
  last: CommandInputs,
): string[] {
  const logins = variablesOf(params)
    .filter(({ path, value }) => loginVariable.test(path) || addressesIn([value.value]).length > 0)
    .map(({ path }) => path);
  const paths = [...Object.keys(inputs.env), ...unknown.map(({ path }) => path)];
  const isEdited = (path: string): boolean =>
    !last.env[path] || (!logins.includes(path) && compareKnown(last.env[path], inputs.env[path]) === 'different');
  return [...paths.filter(isEdited), ...Object.keys(last.env).filter((path) => !paths.includes(path))];
}
