import { fingerprintJson } from '../../../drift/readers/parsing/disclose.ts';
import { parseShowPattern } from '../../../drift/readers/parsing/show.ts';
import { type AttributePath, differences, formatAttributePath } from '../../../json/attribute-path.ts';
import { type Json, jsonEquals, memberOf } from '../../../json/json-value.ts';
import type { StackChange } from '../../../model/iac/tool-work.ts';
import type { FingerprintKey } from '../../../secrets/keys.ts';
import { attributeDiffs, type Mask, type ResourceValues } from '../../diff/attributes.ts';
import { publicValues } from '../../diff/full-diff.ts';
import { driftedInputs } from '../refresh/findings.ts';
import type { PulumiStep } from './event.ts';
import { deleteOps, foldSteps, type ResourceActions } from './fold.ts';
import { changedOptions, optionsAttribute, publicOptions } from './options.ts';
import { markedValues, resourceValues } from './resource-values.ts';
import { fingerprintAfter, fingerprintBefore, type PulumiState } from './state.ts';

/** Which values of a preview may be shown, and the key for fingerprinting the rest. */
export interface DisplayOptions {
  readonly key: FingerprintKey;
  /** The policy's `show` patterns, as `<type>#<path>`. */
  readonly show: readonly string[];
  /** Masks the secrets that the job knows. */
  readonly mask?: Mask;
}

/** The root resource. It exists only in the state and carries the stack's outputs. */
export const rootType = 'pulumi:pulumi:Stack';

/** The `type` of a change to a stack output. */
const outputType = 'output';

/**
 * Converts preview steps to one change per changed resource or output, excluding the root resource. Sorts by address, because Pulumi's order
 * varies.
 * @param rootEnd the root resource's end event, the only one with the new outputs.
 * @throws UnreadableError for an unknown operation.
 */
export function changesOf(
  steps: readonly PulumiStep[],
  rootEnd: PulumiStep | undefined,
  display: DisplayOptions,
): StackChange[] {
  const resources = foldSteps(steps).filter(({ step }) => step.type !== rootType);
  const outputs = rootEnd === undefined ? [] : outputChanges(rootEnd, display);
  return [...resources.map((resource) => changeOf(resource, display)), ...outputs].sort((a, b) =>
    a.address < b.address ? -1 : 1,
  );
}

/** The unmasked values of each resource and output of a preview, by address. */
export function valuesOfSteps(
  steps: readonly PulumiStep[],
  rootEnd: PulumiStep | undefined,
): Map<string, ResourceValues> {
  const resources = foldSteps(steps).map((resource) => {
    const { before, after, paths } = statesOf(resource);
    return [resource.address, resourceValues(before, after, paths)] as const;
  });
  const outputs =
    rootEnd === undefined ? [] : outputsOf(rootEnd).map(({ name, values }) => [`output.${name}`, values] as const);
  return new Map([...resources, ...outputs]);
}

function statesOf({ actions, step }: ResourceActions): {
  before: PulumiState | undefined;
  after: PulumiState | undefined;
  paths: string[];
} {
  const isNew = actions.includes('create') && !actions.includes('delete') && !actions.includes('forget');
  const before = isNew ? undefined : step.old;
  const after = actions.at(-1) === 'delete' && !actions.includes('create') ? undefined : step.now;
  const paths = pathsOf(changedPaths(step, before, after));
  const isManaged = actions.includes('update') || actions.includes('create');
  const options = before && after && isManaged ? changedOptions(before.options, after.options) : undefined;
  if (!before || !after || !options) return { before, after, paths };
  const withOptions = (state: PulumiState, values: Json): PulumiState => ({
    ...state,
    inputs: { ...state.inputs, [optionsAttribute]: values },
  });
  return {
    before: withOptions(before, options.before),
    after: withOptions(after, options.after),
    paths: [
      ...paths,
      ...Object.keys(options.after).map((name) => formatAttributePath([optionsAttribute, name])),
    ].sort(),
  };
}

const disclosed = (
  change: Pick<StackChange, 'type' | 'paths'>,
  values: ResourceValues,
  { show, mask = String }: DisplayOptions,
): Pick<StackChange, 'shown' | 'withheld'> =>
  publicValues(
    change,
    values,
    [...show, ...publicOptions.map((name) => `*#${optionsAttribute}.${name}`)].flatMap(
      (text) => parseShowPattern(text) ?? [],
    ),
    mask,
  );

function changeOf(resource: ResourceActions, display: DisplayOptions): StackChange {
  const { address, actions, previousAddress, step } = resource;
  const { key } = display;
  const { before, after, paths } = statesOf(resource);
  const replacePaths = pathsOf(step.replacePaths);
  const values = resourceValues(before, after, paths);
  const pending = attributeDiffs(values).filter((leaf) => leaf.unknown);
  const unknown = pathsOf(pending.map(({ segments }) => segments.slice(0, 1)));
  return {
    address,
    type: step.type,
    actions,
    ...(previousAddress === undefined ? {} : { previousAddress }),
    paths,
    ...(replacePaths.length === 0 ? {} : { replacePaths }),
    ...(unknown.length > 0 && { unknown }),
    ...(before === undefined ? {} : { before: fingerprintBefore(key, before) }),
    ...(after === undefined ? {} : { after: fingerprintAfter(key, after) }),
    ...(actions.join() === 'forget' ? {} : disclosed({ type: step.type, paths }, values, display)),
  };
}

/** Internal `__` properties, such as a dynamic provider's serialized code, are listed only if nothing else changed. */
function pathsOf(paths: readonly AttributePath[]): string[] {
  const visible = paths.filter(([first]) => !String(first).startsWith('__'));
  return [...new Set((visible.length > 0 ? visible : paths).map(formatAttributePath))].sort();
}

/** Creates and deletes list no paths. */
function changedPaths(
  { paths, rotated = [], isUnreported }: PulumiStep,
  before: PulumiState | undefined,
  after: PulumiState | undefined,
): readonly AttributePath[] {
  if (after === undefined || before === undefined) return [];
  const secrets = rotated.filter((name) => !paths.some(([first]) => first === name)).map((name) => [name]);
  if (paths.length > 0 || isUnreported) return [...paths, ...secrets];
  const inputChanges = [...differences(before.inputs, after.inputs).map(({ segments }) => segments), ...secrets];
  // The update also reverts the live values of inputs that the program did not change.
  const reverted = driftedInputs(after.inputs, before.outputs)
    .map(({ segments }) => segments)
    .filter(([name]) => !inputChanges.some(([first]) => first === name));
  return [...inputChanges, ...reverted];
}

function outputsOf({
  op,
  old,
  now,
  rotated = [],
}: PulumiStep): { name: string; was: Json | undefined; is: Json | undefined; values: ResourceValues }[] {
  const [before, after] = [old?.outputs ?? {}, deleteOps.has(op) ? {} : (now?.outputs ?? {})];
  return [...new Set([...Object.keys(before), ...Object.keys(after)])].map((name) => {
    const [was, is] = [memberOf(before, name), memberOf(after, name)];
    const changedSecrets = rotated.includes(name) ? [formatAttributePath([name])] : [];
    const values = { ...markedValues({ [name]: was ?? null }, { [name]: is ?? null }), changedSecrets };
    return { name, was, is, values };
  });
}

/** Output changes are reported because other lines may depend on them. */
function outputChanges(rootEnd: PulumiStep, display: DisplayOptions): StackChange[] {
  const { key } = display;
  return outputsOf(rootEnd).flatMap(({ name, was, is, values }) => {
    if (jsonEquals(was, is) && !rootEnd.rotated?.includes(name)) return [];
    const action = was === undefined ? 'create' : is === undefined ? 'delete' : 'update';
    return {
      address: `output.${name}`,
      type: outputType,
      actions: [action],
      paths: [],
      ...(was === undefined ? {} : { before: fingerprintJson(key, was) }),
      ...(is === undefined ? {} : { after: fingerprintJson(key, is) }),
      ...disclosed({ type: outputType, paths: [] }, values, display),
    };
  });
}
