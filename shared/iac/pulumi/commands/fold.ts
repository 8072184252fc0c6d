import { deposedAddress } from '../../../drift/readers/parsing/reading.ts';
import { UnreadableError } from '../../../json/input-bytes.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { StackAction } from '../../../model/iac/tool-work.ts';
import type { PulumiStep } from './event.ts';

/** All planned or completed actions on one resource. */
export interface ResourceActions {
  readonly address: string;
  readonly actions: readonly StackAction[];
  readonly previousAddress?: string;
  /** The most informative step: the one that creates the new resource, if any. */
  readonly step: PulumiStep;
}

/** Operations that change nothing themselves. `replace` only summarizes a create and a delete step. */
const noOps: ReadonlySet<string> = new Set(['same', 'refresh', 'replace', 'remove-pending-replace']);

const actionOf: Readonly<Record<string, StackAction>> = {
  create: 'create',
  'create-replacement': 'create',
  update: 'update',
  delete: 'delete',
  'delete-replaced': 'delete',
  read: 'read',
  'read-replacement': 'read',
  import: 'import',
  'import-replacement': 'import',
  discard: 'forget',
  'discard-replaced': 'forget',
};

const createOps: ReadonlySet<string> = new Set([
  'create',
  'create-replacement',
  'read-replacement',
  'import-replacement',
]);
export const deleteOps: ReadonlySet<string> = new Set(['delete', 'delete-replaced']);

/**
 * Groups steps by resource, preserving whether a replacement creates or deletes first.
 * @throws UnreadableError for an unknown operation, a replacement without its steps, or conflicting steps.
 */
export function foldSteps(steps: readonly PulumiStep[]): ResourceActions[] {
  return [...Map.groupBy(steps, ({ urn }) => urn).values()].flatMap(foldResource);
}

function foldResource(steps: readonly PulumiStep[]): ResourceActions[] {
  for (const { op } of steps)
    if (!noOps.has(op) && actionOf[op] === undefined) throw new UnreadableError(`unknown operation \`${op}\``);
  const deposed = steps.filter((step) => deletesDeposedCopy(step, steps));
  const own = steps.filter((step) => !deposed.includes(step));
  const done = own.filter(({ op }) => !noOps.has(op));
  if (done.length === 0 && own.some(({ op }) => op === 'replace'))
    throw new UnreadableError('a replacement has no create and delete steps');
  if (done.length > 2 || (done.length === 2 && new Set(done.map(actionIn)).size === 1))
    throw new UnreadableError('conflicting steps for one resource');
  const step = done.find(({ op }) => createOps.has(op)) ?? done[0] ?? own[0];
  return [
    ...(step === undefined ? [] : toResourceActions(step, done)),
    ...deposed.map((old): ResourceActions => ({ address: deposedAddressOf(old), actions: [actionIn(old)], step: old })),
  ];
}

function toResourceActions(step: PulumiStep, done: readonly PulumiStep[]): ResourceActions[] {
  const previous = step.old?.urn;
  const moved = previous !== undefined && previous !== '' && previous !== step.urn ? { previousAddress: previous } : {};
  if (done.length === 0 && moved.previousAddress === undefined) return [];
  return [{ address: step.urn, actions: done.length === 0 ? ['none'] : done.map(actionIn), ...moved, step }];
}

function actionIn({ op, old }: PulumiStep): StackAction {
  return deleteOps.has(op) && old?.retained === true ? 'forget' : (actionOf[op] ?? 'none');
}

/** Whether the step deletes a copy left by an earlier replacement. The copy has the same URN as its successor. */
function deletesDeposedCopy(step: PulumiStep, all: readonly PulumiStep[]): boolean {
  if (!deleteOps.has(step.op)) return false;
  const replacementStep = all.find(({ op }) => createOps.has(op) && op !== 'create');
  if (step.op === 'delete-replaced')
    return (
      replacementStep === undefined ||
      (step.old !== undefined && replacementStep.old !== undefined && step.old.id !== replacementStep.old.id)
    );
  return step.old?.deposed === true;
}

const deposedAddressOf = ({ urn, old }: PulumiStep): string => deposedAddress(urn, sha256(old?.id ?? '').slice(0, 8));
