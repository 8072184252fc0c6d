/** Converts a stack's plan to effects for approval and changes for display. */

import { definedFields } from '../../../json/defined-fields.ts';
import { resourceOf } from '../../../model/approval/differences.ts';
import {
  type Action,
  actionsOf,
  type Effect,
  isWrite,
  type SavedPlan,
  sortEffects,
} from '../../../model/approval/effect.ts';
import type { StackAction, StackChange, StackPlan } from '../../../model/iac/tool-work.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import type { ShownChange } from '../../../model/op/resource.ts';
import { fingerprint } from '../../../secrets/fingerprint.ts';
import type { FingerprintKey } from '../../../secrets/keys.ts';
import { foreignText } from '../../../text/quoted.ts';
import { entryAddress } from '../../remove/removal-effects.ts';
import { fieldsOf, withinValueBudget } from './fields.ts';

/** Identifies one resource within a stack. */
export const inStack = (stack: string, address: string): string => `${stack}/${address}`;

/** One effect per resource in the plan. If any of them writes, adds a head effect for the whole stack that identifies the saved plan. */
export function stackEffects(
  identity: Identity,
  plan: StackPlan,
): { readonly effects: readonly Effect[]; readonly unchangedEffects: readonly Effect[] } {
  const all = plan.changes.map((change) => effectOf(identity, change));
  const writes = all.filter(isWrite);
  const head = writes.length === 0 ? [] : [{ ...stackHeadEffect(identity), ...savedOf(plan) }];
  return {
    effects: sortEffects([...head, ...writes]),
    unchangedEffects: sortEffects(all.filter((effect) => !isWrite(effect))),
  };
}

export const addressInStack = (identity: Identity, address: string): string =>
  entryAddress({ ...identity, key: inStack(identity.key, address) });

/** The effect that represents running the tool on the whole stack. */
export const stackHeadEffect = (identity: Identity): Effect => ({
  address: entryAddress(identity),
  action: 'run',
  paths: [],
  waitsFor: [],
});

/** Head effect for a stack that waits for other lines. It needs a new approval once it can be planned. */
export const waitingHead = (identity: Identity, waitsFor: readonly string[]): Effect => ({
  ...stackHeadEffect(identity),
  waitsFor: [...new Set(waitsFor)].sort(),
});

export const savedPlanOf = (effects: readonly Effect[]): SavedPlan | undefined =>
  effects.find(({ saved }) => saved !== undefined)?.saved;

const savedOf = ({ saved, state }: StackPlan): Pick<Effect, 'saved'> =>
  saved === undefined
    ? {}
    : { saved: { sha256: saved.sha256, ...(state ? { lineage: state.lineage, serial: state.serial } : {}) } };

function effectOf(identity: Identity, change: StackChange): Effect {
  const { action, does } = actionOf(change);
  const replaces = new Set(change.replacePaths);
  return {
    address: addressInStack(identity, change.address),
    action,
    ...(action === 'replace'
      ? { order: change.actions[0] === 'create' ? (['create', 'delete'] as const) : (['delete', 'create'] as const) }
      : {}),
    ...(does ? { does } : {}),
    paths: [...new Set([...change.paths, ...replaces])].sort().map((path) => ({ path })),
    ...(change.before ? { before: change.before } : {}),
    ...(change.after ? { after: change.after } : {}),
    waitsFor: [],
  };
}

const movedFrom = 'move from ';

/** The change's primary action, plus the full list (`does`) if that action alone is ambiguous. */
function actionOf({ actions, previousAddress }: StackChange): {
  readonly action: Action;
  readonly does?: readonly string[];
} {
  const done = actions.filter((action) => action !== 'none');
  const moved = previousAddress === undefined ? [] : [`${movedFrom}${previousAddress}`];
  const action = primaryAction(done, moved.length > 0);
  const does = [...moved, ...done];
  // `order` fully describes a replacement unless it involves a forget or an import.
  const isPlain =
    does.length < 2 || (action === 'replace' && done.every((step) => step === 'create' || step === 'delete'));
  return moved.length === 0 && isPlain ? { action } : { action, does };
}

function primaryAction(done: readonly StackAction[], moved: boolean): Action {
  // Report a replacement so that a create, import or read never hides the removal.
  const removes = done.includes('delete') || done.includes('forget');
  if (removes && done.some((step) => step === 'create' || step === 'import' || step === 'read')) return 'replace';
  const [first] = done;
  if (first === undefined) return moved ? 'move' : 'no-op';
  return first === 'none' ? 'no-op' : first;
}

/** Changes for display, destructive ones first. Includes values only for attributes that policy lists. */
export function stackChanges(stack: string, { changes }: Pick<StackPlan, 'changes'>): ShownChange[] {
  return withinValueBudget(changes)
    .flatMap((change) => shownOf(stack, change) ?? [])
    .sort((a, b) => weightOf(a) - weightOf(b) || (a.key < b.key ? -1 : 1));
}

/** Adds what rules need to know about unknown values. */
export function withUnknowns(stack: string, { changes }: StackPlan, shown: readonly ShownChange[]): ShownChange[] {
  const byKey = new Map(changes.map(({ address, unknown }) => [inStack(stack, address), unknown]));
  return shown.map((change) => ({ ...change, ...definedFields({ unknown: byKey.get(change.key) }) }));
}

const weightOf = ({ kind, replaces, as }: ShownChange): number =>
  kind === 'delete' || replaces ? 0 : as === 'forget' ? 1 : 2;

function shownOf(stack: string, change: StackChange): ShownChange | undefined {
  const { action } = actionOf(change);
  if (action === 'no-op' || action === 'read') return undefined;
  const base = { key: inStack(stack, change.address), label: foreignText(labelOf(change)), fields: fieldsOf(change) };
  if (action === 'replace')
    return {
      ...base,
      kind: 'create',
      replaces: true,
      ...(change.actions[0] === 'create' ? { createsFirst: true as const } : {}),
    };
  if (action === 'import' || action === 'forget' || action === 'move') return { ...base, kind: 'update', as: action };
  const kind = action === 'create' || action === 'delete' ? action : 'update';
  // `count = 0` moves a resource and deletes it. The label names the move.
  const isMove = change.previousAddress !== undefined && kind !== 'delete';
  return { ...base, kind, ...(isMove && { as: 'move' as const }) };
}

const labelOf = ({ address, previousAddress }: StackChange): string =>
  previousAddress === undefined ? address : `${address} (was ${previousAddress})`;

/** Derives a fingerprint key for one stack, so that tool jobs never receive the installation's key. */
export function stackFingerprintKey(key: FingerprintKey, hash: string): { readonly id: string; readonly key: string } {
  return { id: key.id, key: Buffer.from(fingerprint(key, `stack ${hash}`).mac, 'hex').toString('base64') };
}

/** Converts approved effects to the tool job's input format. */
export function approvedChanges(stack: string, effects: readonly Effect[]): StackChange[] {
  return effects.flatMap((effect): StackChange[] => {
    const key = resourceOf(effect);
    const prefix = inStack(stack, '');
    if (!key.startsWith(prefix)) return [];
    const address = key.slice(prefix.length);
    const does = effect.does ?? actionsOf(effect);
    const moved = does.find((step) => step.startsWith(movedFrom))?.slice(movedFrom.length);
    const actions = does.filter((step): step is StackAction => isAction.has(step));
    return [
      {
        address,
        type: address.startsWith('output.') ? 'output' : '',
        actions: actions.length === 0 ? ['none'] : actions,
        ...(moved === undefined ? {} : { previousAddress: moved }),
        paths: effect.paths.map(({ path }) => path),
        ...(effect.before ? { before: effect.before } : {}),
        ...(effect.after ? { after: effect.after } : {}),
      },
    ];
  });
}

const isAction: ReadonlySet<string> = new Set<StackAction>(['read', 'create', 'update', 'delete', 'import', 'forget']);
