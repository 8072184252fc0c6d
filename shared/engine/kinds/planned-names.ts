import { type Effect, outputPlaceholder, sortEffects } from '../../model/approval/effect.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import type { Op } from '../../model/op/op.ts';
import type { FieldChange, ResourceChange } from '../../model/op/resource.ts';
import {
  fieldHashes,
  hashOfValue,
  isValue,
  pendingIn,
  type Resolved,
  type ResolvedParams,
  shownValueOf,
  type Value,
} from '../../model/op/value.ts';
import type { NamedResource } from '../../model/run/lines/line-result.ts';
import { leaves } from '../../plan/resolve.ts';
import { type EffectContext, effectOf } from '../inspect/effects.ts';
import { hideSecrets } from '../inspect/inspect.ts';
import { type EvaluatedResource, emptyReading, type InspectContext } from '../inspect/ownership/context.ts';

type PendingNameContext = EffectContext & Pick<InspectContext, 'params' | 'line'>;

/**
 * Plans a line whose resource names depend on pending outputs. The resources cannot be looked up, so this assumes that none exist and uses
 * placeholders in their names. If one does exist, its effect will differ and need a new approval.
 */
export function changesWithPendingNames({ ports, op, call, params, line }: PendingNameContext): ResourceChange[] {
  const names = leaves(params).flatMap(({ value }) => (value.kind === 'pending' ? [value] : []));
  const changes = op.diff(withPlaceholders(params, op.keyParams), emptyReading(op), call.context);
  return changes.map(({ hash: _ofMarks, ...change }) => {
    const fields = change.fields.map((field) => restorePendingField(field, names));
    return hideSecrets({ ports, op, line }, { ...change, fields });
  });
}

export function effectsWithPendingNames(job: PendingNameContext, changes: readonly ResourceChange[]): Effect[] {
  const references = [...new Set(leaves(job.params).flatMap(({ value }) => pendingIn(value)))];
  const inName = ({ key }: ResourceChange) =>
    references.filter((reference) => key.includes(outputPlaceholder(reference)));
  return sortEffects(changes.map((change) => effectOf(job, change, actionOf(job.op), undefined, inName(change))));
}

/** The action of a line's first apply. */
const actionOf = ({ manual, action }: Pick<Op, 'manual' | 'action'>): Effect['action'] =>
  manual ? 'todo' : action ? 'run' : 'create';

/** Replaces pending outputs in key parameters with placeholders. Drops `keep` values, which need live state and are not changes. */
function withPlaceholders(params: ResolvedParams, keyParams: readonly string[]): ResolvedParams {
  return membersOf(params, (node, name) => insertPlaceholders(node, keyParams.includes(name)));
}

function insertPlaceholders(node: Resolved, inName: boolean): Resolved | undefined {
  if (Array.isArray(node))
    return node.map((item: Resolved) => insertPlaceholders(item, inName)).filter((item) => item !== undefined);
  if (!isValue(node)) return membersOf(node as ResolvedParams, (member) => insertPlaceholders(member, inName));
  if (node.kind === 'keep') return undefined;
  return inName && node.kind === 'pending' ? { kind: 'known', value: nameOf(node), sensitive: node.sensitive } : node;
}

type Pending = Extract<Value, { readonly kind: 'pending' }>;

/** Renders a pending value with a placeholder for each unknown output. */
function nameOf({ ref, parts }: Pending): string {
  const texts = parts?.map((part) =>
    typeof part === 'string' ? part : part.kind === 'known' ? String(part.value) : outputPlaceholder(part.ref),
  );
  return texts?.join('') ?? outputPlaceholder(ref);
}

function membersOf(
  params: ResolvedParams,
  change: (node: Resolved, name: string) => Resolved | undefined,
): ResolvedParams {
  const members = Object.entries(params).map(([name, node]) => [name, change(node, name)] as const);
  return Object.fromEntries(members.flatMap(([name, node]) => (node === undefined ? [] : [[name, node]])));
}

/** Shows an attribute as pending again if its value is a name with placeholders. */
function restorePendingField(field: FieldChange, names: readonly Pending[]): FieldChange {
  const name = names.find((one) => field.hashAfter === hashOfValue(nameOf(one)));
  if (name === undefined) return field;
  const { hashAfter: _ofAMark, ...rest } = field;
  return { ...rest, after: shownValueOf(name), ...fieldHashes(undefined, name) };
}

/** The resources that a planned line names, used to detect conflicts between lines. */
export const namesOf = (resources: readonly EvaluatedResource[]): NamedResource[] =>
  resources.map(({ change, identity, verdict, ownership, live }) => ({
    identity: identityHash(identity),
    label: change.label,
    ...(['create', 'update', 'replace'].includes(verdict.do) ? { writes: true as const } : {}),
    ...(ownership.entry ? { owns: true as const } : {}),
    ...(verdict.do === 'rely' && live?.kept ? { keeps: true as const } : {}),
  }));

/** Like {@link namesOf}, for names that contain pending outputs. Equal placeholders count as equal values. */
export const namesWithPlaceholders = (
  { op, call }: Pick<InspectContext, 'op' | 'call'>,
  changes: readonly ResourceChange[],
): NamedResource[] =>
  changes.map(({ key, label }) => ({
    identity: identityHash({ adapter: op.adapter, account: call.identity, key }),
    label,
    writes: true as const,
  }));
