import { urnParts } from '../../../drift/format/urn.ts';
import { orUndefined } from '../../../errors/error.ts';
import { childNode, hasValue, itemsIn, rootNode } from '../../../json/json-node.ts';
import { isMap, type Json, jsonEquals } from '../../../json/json-value.ts';
import { rootType } from './change.ts';
import type { PulumiStep } from './event.ts';
import { foldSteps, type ResourceActions } from './fold.ts';
import { changedOptions } from './options.ts';
import { matchesPlanned, type PulumiState, stateAt } from './state.ts';

/** Parsed output of `pulumi stack export`. */
export interface ExportedState {
  readonly resources: readonly PulumiState[];
  /** URNs of operations that were in progress when an update was interrupted. */
  readonly pending: ReadonlySet<string>;
}

/** @throws UnreadableError */
export function parseExportedState(document: Json): ExportedState {
  const deployment = childNode(rootNode(document), 'deployment');
  if (!hasValue(deployment)) return { resources: [], pending: new Set() };
  const pending = itemsIn(childNode(deployment, 'pending_operations')).map((node) => {
    const resource = childNode(node, 'resource').value;
    return isMap(resource) ? String(resource['urn']) : '';
  });
  return {
    resources: itemsIn(childNode(deployment, 'resources')).flatMap((node) => stateAt(node) ?? []),
    pending: new Set(pending),
  };
}

/** URNs of all current resources except the root stack and providers. */
export const managedUrns = ({ resources }: ExportedState): string[] => [
  ...new Set(resources.filter(({ urn, deposed }) => !deposed && isManaged(urn)).map(({ urn }) => urn)),
];

/** The URNs of resources that a failed replacement has deleted. They stay in the state, and a refresh calls them unchanged. */
export const goneUrns = (state: ExportedState | undefined): string[] =>
  state?.resources.filter(({ isGone }) => isGone).map(({ urn }) => urn) ?? [];

export function isManaged(urn: string): boolean {
  const type = urnParts(urn)?.type;
  return type !== undefined && type !== rootType && !type.startsWith('pulumi:providers:');
}

export interface UpdateProgress {
  readonly done: readonly string[];
  readonly notDone: readonly string[];
}

/**
 * Splits the planned changes into completed and remaining, using the update's events and the current state.
 * @param state undefined if unreadable; only the events count then.
 * @param succeeded the update ran to its end, which also completes the steps that have no event.
 */
export function updateProgress(
  planned: readonly PulumiStep[],
  ended: readonly PulumiStep[],
  state: ExportedState | undefined,
  succeeded = false,
): UpdateProgress {
  const changes = foldSteps(planned).filter(({ step, actions }) => step.type !== rootType && actions.join() !== 'read');
  const [steps, resources] = [byUrn(ended), byUrn(state?.resources ?? [])];
  const isDone = (change: ResourceActions): boolean => {
    const { urn, op, isUnreported } = change.step;
    const reported = isUnreported || op === 'same' ? succeeded : isReportedDone(change, steps.get(urn) ?? []);
    return state === undefined
      ? reported
      : !state.pending.has(urn) && isDoneInState(change, resources.get(urn) ?? [], reported);
  };
  const done = new Set(changes.filter(isDone).map(({ address }) => address));
  return { done: [...done], notDone: changes.map(({ address }) => address).filter((address) => !done.has(address)) };
}

const byUrn = <T extends { readonly urn: string }>(all: readonly T[]): Map<string, T[]> =>
  Map.groupBy(all, ({ urn }) => urn);

function isReportedDone({ address, actions }: ResourceActions, ended: readonly PulumiStep[]): boolean {
  // A half-finished replacement cannot be folded, and counts as not done.
  const found = orUndefined(() => foldSteps(ended))?.find((change) => change.address === address);
  return found !== undefined && found.actions.join() === actions.join();
}

function isDoneInState({ actions, step }: ResourceActions, all: readonly PulumiState[], reported: boolean): boolean {
  const removed = step.old;
  const removes = actions.every((action) => action === 'delete' || action === 'forget' || action === 'read');
  // A resource that the program goes on to read stays in the state.
  if (removes && step.isUnreported) return all.every(({ external }) => external);
  if (removes) return !all.some(({ id }) => removed === undefined || id === removed.id);
  const now = all.find(({ deposed }) => !deposed);
  if (now === undefined || all.some(({ deposed }) => deposed)) return false;
  return matchesPlanned(step.now?.inputs, now.inputs) && (reported || hasChanged(step, now));
}

function hasChanged({ old, now: planned }: PulumiStep, now: PulumiState): boolean {
  if (old === undefined || old.urn !== now.urn) return true;
  const options = Object.keys(changedOptions(old.options, planned?.options ?? {})?.after ?? {});
  return (
    !jsonEquals(old.inputs, now.inputs) ||
    !jsonEquals(old.outputs, now.outputs) ||
    options.some((name) => !jsonEquals(old.options[name], now.options[name]))
  );
}
