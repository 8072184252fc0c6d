/** Compares a line with its SSM parameter. A setting that the line omits keeps its live value. */
import type { FieldChange } from '../../model/op/resource.ts';
import { fieldHashes, type ResolvedParams, shownValueOf, type Value } from '../../model/op/value.ts';
import { invalidParam, known, oneValue } from '../../plan/params/param.ts';
import { textAt } from '../../plan/params/value-tree.ts';
import { literalValue, shownLiteral } from '../params/created-fields.ts';
import type { Metadata, Parameter, ParameterWrite } from './parameter-store.ts';

/** An SSM parameter as read. Its metadata is read only if the line sets a description, key or tier, or changes the type. */
export type LiveParameter = Parameter & Partial<Metadata>;

const settings = { description: 'Description', key_id: 'KeyId', tier: 'Tier' } as const;

interface ManagedSetting {
  readonly param: string;
  readonly member: (typeof settings)[keyof typeof settings];
  readonly value: Value;
}

export const managedSettings = (params: ResolvedParams): ManagedSetting[] =>
  Object.entries(settings).flatMap(([param, member]) => {
    const value = oneValue(params, param);
    return value && value.kind !== 'keep' ? [{ param, member, value }] : [];
  });

export function plannedValue(params: ResolvedParams): Value {
  const value = oneValue(params, 'value');
  if (value && !(value.kind === 'known' && value.value === '')) return value;
  throw invalidParam('value', 'is empty, which Parameter Store does not accept.');
}

export const isSecret = (value: Value): boolean =>
  value.kind === 'unresolved' || (value.kind !== 'keep' && value.sensitive);

/** Only an explicit `type` stores a secret in plain text, or decrypts a parameter. */
export function plannedType(params: ResolvedParams, live: LiveParameter | undefined): string {
  const isEncrypted = isSecret(plannedValue(params)) || params['key_id'] !== undefined;
  return textAt(params, 'type') ?? (isEncrypted ? 'SecureString' : (live?.Type ?? 'String'));
}

/** All values must be known. */
export const plannedWrite = (params: ResolvedParams, live: LiveParameter | undefined): ParameterWrite => ({
  ...Object.fromEntries(managedSettings(params).map(({ param, member, value }) => [member, known(value, param)])),
  Type: plannedType(params, live),
  Value: known(plannedValue(params), 'value'),
});

export function changedFields(params: ResolvedParams, live: LiveParameter | undefined): FieldChange[] {
  const value = changed('value', live?.Value, plannedValue(params));
  const type = changed('type', live?.Type, literalValue(plannedType(params, live)));
  return [
    // Not even `drift.show` displays a decrypted value.
    ...(live?.Type === 'SecureString' ? value.map(({ live: _live, ...field }) => field) : value),
    ...type.map((field) => (live ? { ...field, before: shownLiteral(live.Type) } : field)),
    ...managedSettings(params).flatMap((one) => changed(one.param, live?.[one.member] || undefined, one.value)),
  ];
}

function changed(path: string, live: string | undefined, wanted: Value): FieldChange[] {
  if (wanted.kind === 'known' && String(wanted.value) === (live ?? '')) return [];
  const state = live === undefined ? 'absent' : 'sensitive';
  return [{ path, before: { state }, after: shownValueOf(wanted), ...fieldHashes(live, wanted) }];
}
