import { say } from '../../../../shared/advice/sentences.ts';
import { usageError } from '../../../../shared/errors/error.ts';
import { readerOf } from '../../../queries/reader.ts';
import { type CommandResult, textResult } from '../../../queries/result.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import {
  describeLoss,
  isLost,
  listBehind,
  resetKeys,
  retireKeys,
  rotateKeys,
  surveyIntactKeys,
} from '../../keys/manage-keys.ts';
import { type KeyStore, surveyKeys } from '../../keys/survey.ts';
import type { Context } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';

/** `other` is the action. */
type KeysInput = Input<never, 'other' | 'yes' | 'output'> & { readonly force?: boolean };

/** Shows, rotates, retires or resets the keys. Prints their ids, never the keys. */
export async function keysCommand(input: KeysInput, context: Context): Promise<CommandResult> {
  if (input.force && input.other !== 'retire') throw usageError('--force applies only to retiring keys.');
  const use = (store: KeyStore): Promise<CommandResult> => manageKeys(store, input);
  const url = stateUrlOf(input, context.environment);
  const writes =
    input.other === 'rotate' || input.other === 'retire' || (input.other === 'reset' && input.yes === true);
  if (input.output !== undefined && !(url && writes))
    throw usageError('--output applies only to changing the keys of a state in PostgreSQL.');
  if (url !== undefined) {
    const change = { writes, mayLackKey: input.other === 'reset', output: input.output };
    return (await import('../../keys/postgres.ts')).withPostgresKeys(url, change, context, use);
  }
  if (input.installation === undefined) return (await import('../../keys/local.ts')).withLocalKeys(input, context, use);
  return (await import('../../keys/installation.ts')).withInstallationKeys(input.installation, context, use);
}

async function manageKeys(store: KeyStore, input: KeysInput): Promise<CommandResult> {
  const { other: action = 'status' } = input;
  if (action === 'reset' && !input.yes) return previewReset(store, input);
  const done = await act(store, input);
  const { keys, behind } = await surveyIntactKeys(store);
  const next =
    behind.length > 0
      ? `A previous key is still needed by ${listBehind(behind)}. An apply moves its scope to the current keys.`
      : say(readerOf(input), 'Nothing needs the previous keys.', { verb: 'keys', name: 'retire', to: 'delete them' });
  const rows = [
    ...done,
    ...keys.map(
      ({ use, id, previous }) => `${use} key: ${id}${previous.length > 0 ? ` (previous: ${previous.join(', ')})` : ''}`,
    ),
    ...(keys.some(({ previous }) => previous.length > 0) ? [next] : []),
  ];
  const document = { action, keys: keys.map(({ use, id, previous }) => ({ key: use, id, previous })), behind };
  return textResult(rows, document);
}

async function act(store: KeyStore, { other: action, force = false }: KeysInput): Promise<string[]> {
  if (action === 'retire')
    return [
      (await retireKeys(store, force)) ? 'Deleted the previous keys.' : 'There are no previous keys. Nothing changed.',
    ];
  if (action === 'rotate') {
    await rotateKeys(store);
    return ['Rotated both keys. The next run uses the new ones.'];
  }
  if (action !== 'reset') return [];
  const lost = (await surveyKeys(store)).keys.filter(isLost);
  await resetKeys(store, lost);
  return lost.length === 0
    ? [nothingLost]
    : ['Runs can continue without the lost keys.', ...lost.map(({ use }) => consequences[use])];
}

const nothingLost = 'No key is lost. Nothing changed.';

const consequences = {
  fingerprint:
    'Without the old fingerprint key, a live value that differs from the plan counts as drift until you reconcile it.',
  sealing:
    'Without the old sealing key, original values, previous values and one-time outputs cannot be read, and a stack must be applied before it can be destroyed.',
} as const;

async function previewReset(store: KeyStore, input: KeysInput): Promise<CommandResult> {
  const lost = (await surveyKeys(store)).keys.filter(isLost);
  const confirm = say(readerOf(input), 'Nothing changed. Restore what is missing if you can.', {
    verb: 'keys',
    name: 'reset',
    flags: { yes: true },
    to: 'continue without it',
  });
  const rows =
    lost.length === 0
      ? [nothingLost]
      : [...lost.map((key) => `${describeLoss(key)} ${consequences[key.use]}`), confirm];
  const document = { action: 'reset', dry: true, lost: lost.map(({ use, missing }) => ({ key: use, missing })) };
  return textResult(rows, document);
}
