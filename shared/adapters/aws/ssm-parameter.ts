import { z } from 'zod';
import type { Problem } from '../../errors/error.ts';
import { isKeep, type Params } from '../../model/config/plan.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { LiveResource, OriginalComparison, Outputs, Previous, Remembered } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { invalidParam, keyText, known, nothingToKeep, plainOutput } from '../../plan/params/param.ts';
import { scalar, value } from '../../plan/value-forms.ts';
import { secretOwnership } from '../../secrets/ownership.ts';
import { fieldStates, withWritten } from '../http-api/unmanaged/written-fields.ts';
import { stateDigest } from '../params/digest.ts';
import { keptHash } from '../params/named-variable.ts';
import {
  changedFields,
  isSecret,
  type LiveParameter,
  managedSettings,
  plannedType,
  plannedValue,
  plannedWrite,
} from './parameter-fields.ts';
import {
  createParameter,
  deleteParameter,
  fullName,
  type Parameter,
  type ParameterWrite,
  readMetadata,
  readParameter,
  updateParameter,
} from './parameter-store.ts';
import { awsOp, checkedKey } from './provider.ts';

const parameterName = z
  .string()
  .max(1011)
  .regex(
    /^([\w.-]+|(\/[\w.-]+){1,15})$/,
    'expected a name such as `/shop/api-url`, of letters, digits, `_`, `.` and `-`',
  );

/** `aws.ssm_parameter`: one parameter. Its hash covers the value and the type, whichever settings the line manages. */
export const ssmParameter: Op<LiveParameter | undefined> = {
  ...awsOp('ssm'),
  name: 'ssm_parameter',
  params: z.strictObject({
    name: value(parameterName).describe('Name of the parameter.'),
    value: value(scalar).describe('Its value.'),
    type: z
      .enum(['String', 'StringList', 'SecureString'])
      .optional()
      .describe('Default: `SecureString` for a secret or with `key_id`; otherwise the current type, or `String`.'),
    description: value(z.string().max(1024)).optional().describe('Its description. Default: unchanged.'),
    key_id: value(z.string().min(1)).optional().describe('KMS key of a `SecureString`. Default: unchanged.'),
    tier: z.enum(['Standard', 'Advanced']).optional().describe('`Advanced` cannot be undone. Default: unchanged.'),
  }),
  outputs: { name: plainOutput('Name of the parameter.'), arn: plainOutput('ARN of the parameter.') },
  keyParams: ['name'],
  effectForms: { addresses: ['parameter:/*'], paths: ['value', 'type', 'description', 'key_id', 'tier'] },
  hiddenParams: ({ type, key_id }) => (type === 'SecureString' || key_id !== undefined ? ['value'] : []),
  nothingLive: undefined,
  defaults: checkCombination,

  async read(params, call) {
    const name = checkedKey(params, 'name', parameterName);
    if (secretOwnership(name, 'lockkeeper', call.context.environment) === 'forbidden')
      throw invalidParam(
        'name',
        'is under `/lockkeeper/`, which holds the secrets of other environments. Use another.',
      );
    const [found, warnings] = [await readParameter(call, name), exposureWarnings(params)];
    if (!found) return { resources: [], outputs: {}, live: undefined, warnings };
    // A change of type drops the key, which a restore needs.
    const needsMetadata = managedSettings(params).length > 0 || plannedType(params, found) !== found.Type;
    const live = { ...(needsMetadata && (await readMetadata(call, found))), ...found };
    const kept = plannedValue(params).kind === 'keep' && ({ hash: keptHash, kept: true } as const);
    return { resources: [{ ...resourceOf(name, live), ...kept }], outputs: outputsOf(name, call), live, warnings };
  },

  diff(params, { live }) {
    const [names, wanted] = [namesOf(keyText(params, 'name')), plannedValue(params)];
    if (wanted.kind === 'keep') {
      if (!live) throw nothingToKeep('value', `${names.label} does not exist`, 'Create it, or set a value.');
      return [{ ...names, kind: 'unchanged', hash: keptHash, fields: [] }];
    }
    const Type = plannedType(params, live);
    const hash = wanted.kind === 'known' && { hash: hashOf({ Type, Value: String(wanted.value) }) };
    const change = { ...names, ...hash, fields: changedFields(params, live) };
    if (!live) return [{ ...change, kind: 'create' }];
    return [{ ...change, kind: change.fields.length > 0 ? 'update' : 'unchanged' }];
  },

  async apply(params, { live, resources, outputs }, [change], call) {
    if (!change || change.kind === 'unchanged') return { done: true, resources, created: [], outputs };
    const [name, wanted] = [keyText(params, 'name'), plannedWrite(params, live)];
    await (live ? updateParameter(call, live, wanted) : createParameter(call, name, wanted));
    const created = live ? [] : [change.key];
    return { done: true, resources: [resourceOf(name, wanted)], created, outputs: outputsOf(name, call) };
  },

  async lookup(resource, call) {
    const found = await find(resource, call);
    return found && resourceOf(nameOf(resource), found);
  },

  async destroy(resource, call) {
    const found = await find(resource, call);
    if (found) await deleteParameter(call, found);
  },

  capture(_key, { live }, params) {
    if (!live) return undefined;
    const members = managedSettings(params).flatMap(({ member }) => (member === 'Tier' ? [] : member));
    const settings = Object.fromEntries(members.map((member) => [member, live[member] ?? '']));
    return { secret: live.Value, form: { ...settings, Type: live.Type, ...(live.KeyId && { KeyId: live.KeyId }) } };
  },

  extendOriginal,

  async compareOriginal(resource, original, call) {
    const found = await find(resource, call);
    return found && compareOriginal(original, { ...(await readMetadata(call, found)), ...found });
  },

  async restore(resource, { secret, form: { written: _written, ...form } = {} }, call) {
    const found = await find(resource, call);
    if (found) await updateParameter(call, found, { Type: found.Type, ...form, Value: secret });
  },
};

function checkCombination(params: Params): Params {
  const { name: _name, value: given, ...settings } = params;
  const [first] = Object.keys(settings);
  if (isKeep(given) && first) throw invalidParam(first, 'is written only with a value. Remove it, or set `value`.');
  if (params['key_id'] !== undefined && (params['type'] ?? 'SecureString') !== 'SecureString')
    throw invalidParam('key_id', 'needs `type: SecureString`.');
  return params;
}

function exposureWarnings(params: ResolvedParams): Problem[] {
  if (!isSecret(plannedValue(params)) || plannedType(params, undefined) === 'SecureString') return [];
  const message = `SSM parameter ${keyText(params, 'name')} stores a secret in plain text.`;
  return [{ code: 'SECRET_READABLE', message, hint: 'Use `type: SecureString`.' }];
}

const nameOf = ({ recall }: Remembered): string => String(recall?.['name']);

async function find(resource: Remembered, call: OpCall): Promise<Parameter | undefined> {
  const name = nameOf(resource);
  return (resource.id ?? fullName(name)) === fullName(name) ? readParameter(call, name) : undefined;
}

const hashOf = ({ Type, Value }: ParameterWrite): string => stateDigest({ Type, Value });

const namesOf = (name: string): Pick<LiveResource, 'key' | 'label' | 'recall'> => ({
  key: `parameter:${fullName(name)}`,
  label: `SSM parameter ${name}`,
  recall: { name },
});

const resourceOf = (name: string, state: ParameterWrite): LiveResource => ({
  ...namesOf(name),
  id: fullName(name),
  hash: hashOf(state),
});

function outputsOf(name: string, { identity: { account, region = '' } }: OpCall): Outputs {
  const partition = ['aws', ...(/^(?:cn|us-gov)/.exec(region) ?? [])].join('-');
  return { name, arn: `arn:${partition}:ssm:${region}:${account}:parameter${fullName(name)}` };
}

/** Saves an adopted parameter's description and KMS key. The hash in the ledger covers neither. */
function extendOriginal(original: Previous, current: Previous, params: ResolvedParams): Previous {
  const wanted = new Map(managedSettings(params).map(({ param, member, value }) => [member, known(value, param)]));
  const whole = { ...original, form: { ...current.form, ...original.form } };
  return withWritten(whole, wanted, (member) => current.form?.[member]);
}

function compareOriginal(original: Previous, live: Readonly<Record<string, unknown>>): OriginalComparison | undefined {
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
