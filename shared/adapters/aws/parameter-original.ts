/** Saves and compares an adopted SSM parameter's description and KMS key. The hash in the ledger covers neither. */
import type { OriginalComparison, Previous } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { known } from '../../plan/params/param.ts';
import { fieldStates, withWritten } from '../http-api/unmanaged/written-fields.ts';
import { managedSettings } from './parameter-fields.ts';

export function extendOriginal(original: Previous, current: Previous, params: ResolvedParams): Previous {
  const wanted = new Map(managedSettings(params).map(({ param, member, value }) => [member, known(value, param)]));
  const whole = { ...original, form: { ...current.form, ...original.form } };
  return withWritten(whole, wanted, (member) => current.form?.[member]);
}

export function compareOriginal(
  original: Previous,
  live: Readonly<Record<string, unknown>>,
): OriginalComparison | undefined {
  const { secret, form = {} } = original;
  const settings = ['Description', ...(form['Type'] === 'SecureString' ? ['KeyId'] : [])].filter(
    (member) => member in form,
  );
  const states = fieldStates(
    original,
    settings,
    (member) => form[member],
    (member) => live[member],
  );
  if (!states) return undefined;
  const { ours, edited } = states;
  const rest = Object.fromEntries(Object.entries(form).filter(([member]) => !edited.includes(member)));
  // The engine judges the value and the type by the hash.
  const isSame = live['Value'] === secret && live['Type'] === form['Type'];
  return { ours, edited: isSame ? edited : [...edited, 'Value'], spared: edited, rest: { secret, form: rest } };
}
