/** Environment variables that a provider identifies by name and stores either readable or as a secret. */
import { z } from 'zod';
import { sha256 } from '../../json/sha256.ts';
import type { Params } from '../../model/config/plan.ts';
import type { LiveResource, ResourceChange } from '../../model/op/resource.ts';
import { fieldHashes, type ShownValue, shownValueOf, type Value } from '../../model/op/value.ts';
import { nothingToKeep } from '../../plan/params/param.ts';
import { scalar, value } from '../../plan/value-forms.ts';
import { stateDigest } from './digest.ts';

export const variableName = z.string().regex(/^[A-Za-z_][A-Za-z0-9_]*$/, {
  error: 'a variable name must contain only letters, digits and underscores, and cannot start with a digit',
});
export const variableMap = z.record(variableName, value(scalar));

export interface NamedVariable {
  readonly key: string;
  readonly name: string;
  readonly label: string;
}

export interface PlannedVariable extends NamedVariable {
  /** Where the line sets it, such as `values.URL`. */
  readonly path: string;
  readonly value: Value;
  /** The line asks the provider to hide the value. */
  readonly secret?: boolean;
}

export interface StoredValue {
  /** Undefined for a secret. */
  readonly text: string | undefined;
}

export const keptHash = stateDigest({ kept: 'true' });
const hiddenHash = stateDigest({ hidden: 'true' });

export function variableResource(
  { key, name, label, value }: NamedVariable & { readonly value?: Value },
  { text }: StoredValue,
): LiveResource {
  const base = { key, id: name, label };
  if (value?.kind === 'keep') return { ...base, hash: keptHash, kept: true };
  return text === undefined
    ? { ...base, hash: hiddenHash, writeOnly: true, opaque: true }
    : { ...base, hash: sha256(text) };
}

/** @throws LockkeeperError PARAM_INVALID for `keep` on a missing variable. */
export function diffVariable(
  { key, label, path, value, secret }: PlannedVariable,
  stored: StoredValue | undefined,
): ResourceChange {
  if (value.kind === 'keep') {
    if (!stored) throw nothingToKeep(path, `${label} does not exist`, 'Create it, or set a value.');
    return { key, label, kind: 'unchanged', hash: keptHash, fields: [] };
  }
  const text = value.kind === 'known' ? String(value.value) : undefined;
  const hash = text !== undefined && { hash: secret ? stateDigest({ secret: text }) : sha256(text) };
  const base = { key, label, ...hash };
  const before: ShownValue = { state: stored ? 'sensitive' : 'absent' };
  const fields = [{ path, before, after: shownValueOf(value), ...fieldHashes(stored?.text, value) }];
  if (!stored) return { ...base, kind: 'create', fields };
  if (stored.text === undefined) return { ...base, kind: 'update', unreadable: true, fields };
  return stored.text === text && !secret
    ? { ...base, kind: 'unchanged', fields: [] }
    : { ...base, kind: 'update', fields };
}

export const changedAmong = <V extends NamedVariable>(variables: V[], changes: readonly ResourceChange[]): V[] =>
  variables.filter(({ key }) => changes.some((change) => change.key === key && change.kind !== 'unchanged'));

/** The map of an adopted line. */
export const keepAll = (variables: readonly Pick<NamedVariable, 'name'>[]): Params =>
  Object.fromEntries(variables.map(({ name }) => [name, { keep: true }]));
