/**
 * Finds what `pulumi up` would write although its preview counts it as unchanged, or does not list it. No single output of a preview has all
 * of it: the document has the options, the event log the default providers, and the saved plan the secrets that change.
 */
import { type AttributePath, differences } from '../../../json/attribute-path.ts';
import {
  childNode,
  itemsIn,
  type JsonNode,
  membersIn,
  optionalChild,
  rootNode,
  textIn,
} from '../../../json/json-node.ts';
import { type Json, type JsonMap, jsonEquals, memberOf } from '../../../json/json-value.ts';
import type { PulumiStep } from './event.ts';
import { changedOptions, withMovedUrns } from './options.ts';
import type { PulumiState } from './state.ts';

/** The top-level inputs and outputs of one resource that Pulumi itself finds changed. It compares secrets by value and files by hash. */
export interface PlannedDiff {
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
}

/** Reads a `--save-plan` file, by URN. @throws UnreadableError */
export function plannedDiffs(plan: Json): ReadonlyMap<string, PlannedDiff> {
  const namesIn = (diff: JsonNode): string[] => [
    ...['adds', 'updates'].flatMap((kind) => membersIn(optionalChild(diff, kind)).map(([name]) => name)),
    ...itemsIn(optionalChild(diff, 'deletes')).map(textIn),
  ];
  return new Map(
    membersIn(childNode(rootNode(plan), 'resourcePlans')).map(([urn, node]) => {
      const goal = optionalChild(node, 'goal');
      const [inputs, outputs] = [optionalChild(goal, 'inputDiff'), optionalChild(goal, 'outputDiff')];
      return [urn, { inputs: namesIn(inputs), outputs: namesIn(outputs) }];
    }),
  );
}

/** Those of `changed` that read the same before and after, because a secret in them has another value. */
export const rotatedSecrets = (changed: readonly string[] = [], old: JsonMap = {}, now: JsonMap = {}): string[] =>
  changed.filter((name) => {
    const value = memberOf(old, name);
    return jsonEquals(value, memberOf(now, name)) && JSON.stringify(value ?? null).includes('"[secret]"');
  });

/**
 * @param logged the steps of the event log.
 * @param listed the steps of the document, which leaves out Pulumi's internal ones. Undefined if there is no document.
 */
export function withStateWrites(
  logged: readonly PulumiStep[],
  listed: readonly PulumiStep[] | undefined,
  diffs: ReadonlyMap<string, PlannedDiff>,
): PulumiStep[] {
  const keyOf = ({ op, urn }: PulumiStep): string => `${op} ${urn}`;
  const documented = new Map((listed ?? logged).map((step) => [keyOf(step), step]));
  const isProvider = ({ type }: PulumiStep): boolean => type.startsWith('pulumi:providers:');
  const steps = [
    ...defaultProviderWrites(logged.filter((step) => isProvider(step) && !documented.has(keyOf(step)))),
    ...logged.filter((step) => documented.has(keyOf(step))),
  ];
  const moves = new Map(steps.flatMap(({ old, urn }) => (old?.urn && old.urn !== urn ? [[old.urn, urn]] : [])));
  return steps.map((step) => {
    if (!step.old || !step.now) return step;
    const { old = step.old, now = step.now } = documented.get(keyOf(step)) ?? step;
    // The program now only reads a resource that it managed. Unless the state records that, removing the read deletes the resource.
    if (step.op === 'read')
      return now.external && !old.external ? { ...step, op: 'discard', isUnreported: true } : step;
    const described = {
      ...step,
      old: { ...step.old, options: withMovedUrns(old.options, moves) },
      now: { ...step.now, options: now.options },
    };
    return asWrite(described, diffs.get(step.urn)?.inputs ?? []);
  });
}

/**
 * A default provider comes and goes with the resources that use it, so only new settings and a new version are changes. Its name holds the
 * version, which makes an upgrade a move.
 */
function defaultProviderWrites(steps: readonly PulumiStep[]): PulumiStep[] {
  return [...Map.groupBy(steps, ({ type }) => type).values()].flatMap((ofType) => {
    const withOp = (...ops: readonly string[]): PulumiStep[] => ofType.filter(({ op }) => ops.includes(op));
    const [created, deleted] = [withOp('create'), withOp('delete')];
    const upgraded = created.length === 1 && deleted.length === 1 ? created : [];
    return [
      ...withOp('same'),
      ...[...withOp('update', 'replace'), ...upgraded.map((step) => ({ ...step, old: deleted[0]?.old }))].map(
        (step): PulumiStep => ({
          ...step,
          op: 'update',
          paths: inputPaths(step),
          replacePaths: [],
          isUnreported: true,
        }),
      ),
    ];
  });
}

const inputPaths = ({ old, now }: PulumiStep): AttributePath[] =>
  differences(old?.inputs, now?.inputs).map(({ segments }) => segments);

/** Turns a `same` step into an update if the state would change. */
function asWrite(step: PulumiStep & Record<'old' | 'now', PulumiState>, changedInputs: readonly string[]): PulumiStep {
  const { op, old, now } = step;
  const rotated = rotatedSecrets(changedInputs, old.inputs, now.inputs);
  if (op !== 'same') return { ...step, rotated };
  const paths = inputPaths(step).filter(([name]) => changedInputs.includes(String(name)));
  const writes = paths.length > 0 || rotated.length > 0 || changedOptions(old.options, now.options) !== undefined;
  return writes ? { ...step, op: 'update', paths, rotated, isUnreported: true } : step;
}
