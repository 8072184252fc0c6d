import { parse } from 'yaml';
import { z } from 'zod';
import { Cloud } from '../../../../infra/simulator/cloud.ts';
import { controlOf } from '../../../../infra/simulator/control.ts';
import { NotFoundError } from '../../../../infra/simulator/kit/edit.ts';
import { type EditName, edits } from '../../../../infra/simulator/registry/edits.ts';
import { providerAdapters } from '../../../../shared/adapters/registry.ts';
import { codedError, orUndefined, usageError } from '../../../../shared/errors/error.ts';
import { isPlainMap } from '../../../../shared/json/json-value.ts';
import { didYouMean } from '../../../../shared/text/nearest.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { lockFolder, unlockFolder } from '../../backends/local/state/folder-lock.ts';
import { findStateFolder } from '../../backends/local/state/state-folder.ts';
import { cloudFile } from '../../backends/local/workers/fake-cloud.ts';
import type { Context } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';

/** Local runs use git as the code host, so only the edits of providers with an adapter can affect them. */
const names = (Object.keys(edits) as EditName[]).filter((edit) =>
  providerAdapters.some(({ name }) => edit.startsWith(`${name}.`)),
);

/**
 * Changes the providers that `--sim` uses, as a user would in a provider's console.
 * @throws LockkeeperError USAGE, STATE_FOLDER
 */
export async function simulateCommand(
  { edit, fields = '{}', installation, stateDir }: Input<never, 'edit' | 'fields'>,
  context: Context,
): Promise<CommandResult> {
  if (installation !== undefined)
    throw usageError('An installation has no simulated providers.', 'Remove --installation.');
  if (edit === undefined) return listEdits();
  const name = names.find((known) => known === edit);
  if (name === undefined)
    throw usageError(`There is no edit ${quoted(edit)}${didYouMean(edit, names)}.`, {
      verb: 'list-edits',
      to: 'list them',
    });
  const input = parseFields(name, fields);
  const folder = findStateFolder(context.cwd, stateDir, true);
  if (folder === undefined) throw usageError('Nothing has been simulated here.', { verb: 'simulate', how: 'first' });
  await applyEdit(folder, name, input, context);
  return {
    exit: 0,
    document: { edit: name, simulated: true },
    text: () => `Applied ${name} to the simulated provider.\n`,
  };
}

function fieldsOf(name: EditName): string[] {
  const { properties = {}, required = [] } = z.toJSONSchema(edits[name].input, { io: 'input', unrepresentable: 'any' });
  return Object.keys(properties).map((field) => (required.includes(field) ? field : `[${field}]`));
}

function listEdits(): CommandResult {
  const listed = names.map((name) => ({ name, fields: fieldsOf(name) }));
  return {
    exit: 0,
    document: { edits: listed },
    text: () => listed.map(({ name, fields }) => `${name}: ${fields.join(', ')}\n`).join(''),
  };
}

function parseFields(name: EditName, text: string): unknown {
  const hint = `Pass one quoted map, such as "{ a: 1, b: two }". Its fields are ${fieldsOf(name).join(', ')}.`;
  const input: unknown = orUndefined(() => parse(text, { logLevel: 'error' }));
  if (!isPlainMap(input)) throw usageError(`The fields of ${name} are not a YAML map.`, hint);
  const [issue] = edits[name].input.safeParse(input).error?.issues ?? [];
  if (issue) throw usageError(`${[name, ...issue.path].join(': ')}: ${issue.message}.`, hint);
  return input;
}

/** Takes the folder's lock, because a running command keeps the providers in memory and would overwrite the edit. */
async function applyEdit(folder: string, name: EditName, input: unknown, context: Context): Promise<void> {
  const lock = await lockFolder(folder, 'simulate', context);
  try {
    if (!lock.held) {
      const message = `The simulated providers are in use by ${lock.holder.command} (process ${lock.holder.pid}).`;
      throw codedError('STATE_FOLDER', message, 'Try again when it has finished.');
    }
    controlOf(new Cloud({ file: cloudFile(folder) })).edit(name, input as never);
  } catch (error) {
    if (!(error instanceof NotFoundError)) throw error;
    throw usageError(`Cannot apply ${name}: ${error.message}.`, `Its fields are ${fieldsOf(name).join(', ')}.`);
  } finally {
    await unlockFolder(lock);
  }
}
