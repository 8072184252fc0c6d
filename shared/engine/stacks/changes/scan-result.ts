import { type Attribute, type DriftFields, hasDrifted } from '../../../drift/format/record.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { sha256 } from '../../../json/sha256.ts';
import { type Effect, isWrite, withoutSavedPlan } from '../../../model/approval/effect.ts';
import { editedPathOf, overlaps } from '../../../model/iac/edited-paths.ts';
import { isOverwritten, type KnownEdit } from '../../../model/iac/known-edit.ts';
import type { StackChange, StackPlan } from '../../../model/iac/tool-work.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import type { ShownChange } from '../../../model/op/resource.ts';
import type { ShownValue } from '../../../model/op/value.ts';
import { acceptedDetail } from '../../../model/scan/accepted.ts';
import { type IgnoreRule, withoutIgnored } from '../../../model/scan/ignored.ts';
import type { ScannedLine, ScannedResource, StackScan } from '../../../model/scan/scanned-line.ts';
import { addressInStack, inStack, stackChanges, stackEffects, stackHeadEffect } from './effects.ts';

/**
 * Builds a stack's scan result: the drift and planned change of each resource. A tool applies its whole plan, so the result includes every
 * effect if anything is reported, and none if the plan only reverts ignored drift.
 * @param plan created with drift checking. With any tool it includes reverting the drift, as a repair would.
 */
export function scannedStack(identity: Identity, plan: StackPlan, rules: readonly IgnoreRule[]): ScannedLine {
  const effects = new Map(
    stackEffects(identity, plan).effects.map((effect) => [effect.address, withoutSavedPlan(effect)]),
  );
  const shown = new Map(stackChanges(identity.key, plan).map((change) => [change.key, change]));
  const changes = new Map(plan.changes.map((change) => [change.address, change]));
  const edits = Map.groupBy(plan.edits ?? [], ({ address }) => address);
  const filtered = plan.drift.map((record) => withoutIgnored(record, identity.key, rules));
  const drifted = new Map(
    filtered
      .filter(({ record, reasons }) => hasDrifted(record) || reasons.length > 0)
      .map((found) => [found.record.address, found]),
  );
  const inputs = [...new Set([...drifted.keys(), ...changes.keys()])].map((address): ScanInput => {
    const key = inStack(identity.key, address);
    return {
      key,
      address,
      effectAddress: addressInStack(identity, address),
      effect: effects.get(addressInStack(identity, address)),
      change: changes.get(address),
      shown: shown.get(key),
      record: drifted.get(address)?.record,
      ignored: drifted.get(address)?.reasons ?? [],
      edits: edits.get(changes.get(address)?.previousAddress ?? address) ?? [],
    };
  });
  // An edit that no apply reverts can stay for good, and must not hide pending outputs for that long.
  const isAnyDrifted = plan.drift
    .filter((record) => hasDrifted(record) && changes.has(record.address))
    .some(({ attributes = [] }) => attributes.length === 0 || attributes.some(({ part }) => !part));
  const classified = inputs.map((input) => classify(input, isAnyDrifted));
  const hasFindings = classified.some(({ isReported, pending }) => isReported || pending);
  const resources = classified.flatMap((resource) => resourceOf(resource, hasFindings) ?? []);
  const head = effects.get(stackHeadEffect(identity).address);
  return {
    looked: 'yes',
    resources,
    stack: {
      ...summarizeDriftRecords(
        filtered.map(({ record }) => record),
        plan.version,
      ),
      ...(head && hasFindings ? { head } : {}),
    },
  };
}

/** The scan of a line whose drift is accepted. It has no effects, because nothing of the line is applied. */
export function acceptedStack(
  identity: Identity,
  plan: StackPlan,
  accepted: NonNullable<ScannedResource['accepted']>,
): ScannedLine {
  const why = { reason: 'filtered', detail: acceptedDetail(accepted) } as const;
  const records = plan.drift.map((record): DriftFields => {
    if (!hasDrifted(record)) return record;
    const { attributes: _accepted, ...rest } = record;
    return record.status === 'missing'
      ? { ...rest, status: 'not-observed', unobserved: why }
      : { ...rest, status: 'in-sync', attributesUnobserved: why };
  });
  const resources = plan.drift.filter(hasDrifted).map(({ address }) => ({
    key: inStack(identity.key, address),
    label: address,
    address: addressInStack(identity, address),
    accepted,
  }));
  return { looked: 'yes', resources, stack: summarizeDriftRecords(records, plan.version) };
}

/** What a tool had read before its plan failed. */
export const partlyScannedStack = (
  identity: Identity,
  records: readonly DriftFields[],
  rules: readonly IgnoreRule[],
): ScannedLine => ({
  looked: 'busy',
  resources: [],
  stack: summarizeDriftRecords(records.map((record) => withoutIgnored(record, identity.key, rules).record)),
});

/** Reduces the tool's drift records to the fields that reports use. */
export function summarizeDriftRecords(records: readonly DriftFields[], version?: string): StackScan {
  const reported = records.map(
    ({
      address,
      resourceType,
      status,
      cause,
      unobserved,
      attributes,
      attributesUnobserved,
      setApart,
      ownership,
      fellBackFrom,
    }) =>
      withoutUndefined({
        address,
        resourceType,
        status,
        cause,
        unobserved,
        attributes,
        attributesUnobserved,
        setApart,
        ownership,
        fellBackFrom,
      }),
  );
  const others = reported.filter(({ status }) => !isPlain(status));
  // The cap must not drop what a report lists as ignored.
  const plain = reported
    .filter(({ status }) => isPlain(status))
    .toSorted((a, b) => Number(hasIgnored(b)) - Number(hasIgnored(a)));
  const [first] = records;
  return {
    ...(first ? { engine: first.engine, read: first.read } : {}),
    ...(version === undefined ? {} : { version }),
    records: [...others, ...plain.slice(0, maxPlainRecords)],
    ...(plain.length > maxPlainRecords ? { more: plain.length - maxPlainRecords } : {}),
  };
}

/** Caps the in-sync and unchecked records so that the result fits in the line's item. */
const maxPlainRecords = 500;
const isPlain = (status: DriftFields['status']): boolean => status === 'in-sync' || status === 'recorded';

const hasIgnored = ({ setApart = [] }: Pick<DriftFields, 'setApart'>): boolean =>
  setApart.some(({ reason }) => reason === 'ignored');

const withoutUndefined = <T extends object>(fields: { readonly [K in keyof T]: T[K] | undefined }): T =>
  definedFields(fields) as T;

/** One resource's drift record and planned change. */
interface ScanInput {
  readonly key: string;
  readonly address: string;
  readonly effectAddress: string;
  readonly effect: Effect | undefined;
  readonly change: StackChange | undefined;
  readonly shown: ShownChange | undefined;
  /** Set if the resource has drifted, even if the policy ignores all of that. It lacks the ignored attributes. */
  readonly record: DriftFields | undefined;
  readonly edits: readonly KnownEdit[];
  readonly ignored: NonNullable<ScannedResource['ignored']>;
}

interface ClassifiedResource extends ScanInput {
  readonly drifted: 'changed' | 'missing' | undefined;
  readonly isReported: boolean;
  readonly pending: boolean;
  /** Drifted attributes that policy does not ignore. `before` is the live value and `after` the recorded one. */
  readonly fields: ShownChange['fields'];
}

function classify(input: ScanInput, isAnyDrifted: boolean): ClassifiedResource {
  const { record, effect, change } = input;
  const drifted = record === undefined ? undefined : record.status === 'missing' ? 'missing' : 'changed';
  const fields = (record?.attributes ?? []).map(fieldOf);
  const writes = effect !== undefined && isWrite(effect);
  // When resources have drifted, an output change may only be a result of that drift, so it does not count as pending.
  const follows = (change?.type === 'output' || change?.putsBack === true) && isAnyDrifted;
  const pending = writes && (record ? change?.putsBack !== true : !follows);
  return { ...input, drifted, isReported: record !== undefined && hasDrifted(record), pending, fields };
}

function resourceOf(resource: ClassifiedResource, hasFindings: boolean): ScannedResource | undefined {
  const { key, address, effectAddress, effect, shown, drifted, isReported, ignored } = resource;
  const appliedWithOthers = !isReported && !resource.pending && hasFindings && effect !== undefined;
  const pending = resource.pending || (appliedWithOthers && drifted !== undefined);
  if (!isReported && !pending && !appliedWithOthers && ignored.length === 0) return undefined;
  const change = changeOf(resource, pending);
  const edited = resource.record?.attributes ?? [];
  return {
    key,
    label: shown?.label ?? address,
    address: effectAddress,
    ...(isReported && drifted
      ? { drifted, fingerprint: driftFingerprint(resource), edited: edited.map(editedPathOf) }
      : {}),
    ...(isReported && edited.some(({ part }) => part !== undefined) && { hasParts: true }),
    ...(isReported && definedFields({ cause: resource.record?.cause, stays: staysOf(resource) })),
    ...(pending ? { pending: true as const } : {}),
    ...(ignored.length > 0 ? { ignored } : {}),
    ...(change ? { change } : {}),
    ...(effect && (isReported || pending || appliedWithOthers) ? { effect } : {}),
  };
}

/** What applying the plan would leave of the resource's drift. A value that the provider computes follows the others. */
function staysOf({ effect, change, record, fields, edits }: ClassifiedResource): ScannedResource['stays'] {
  if (!effect || !isWrite(effect) || !change?.actions.some((action) => action !== 'none')) return 'all';
  const isDeleted = change.actions.includes('delete');
  const editAt = (path: string): KnownEdit | undefined =>
    edits.find((edit) => edit.status === 'open' && overlaps(edit.path, path));
  const paths = fields.map(({ path }) => path).filter((path) => editAt(path)?.kind !== 'side-effect');
  const left = paths.filter((path) => {
    const edit = editAt(path);
    const isPart = record?.attributes?.some((attribute) => attribute.path === path && attribute.part !== undefined);
    return isPart ? !isDeleted : edit !== undefined && !isOverwritten(edit, change);
  });
  if (left.length === 0) return undefined;
  return left.length === paths.length ? 'all' : left;
}

function changeOf(
  { key, address, shown, drifted, isReported, fields }: ClassifiedResource,
  pending: boolean,
): ShownChange | undefined {
  if (pending || !isReported) return pending ? shown : undefined;
  const kind = shown?.kind ?? (drifted === 'missing' ? 'create' : 'update');
  return { ...(shown ?? { key, label: address }), kind, fields };
}

/** Swaps the sides: `before` is the expected value in a drift record, but the live value in a change. */
function fieldOf({ path, before, after, sensitive }: Attribute): ShownChange['fields'][number] {
  return sensitive === true
    ? { path, before: { state: 'sensitive' }, after: { state: 'sensitive' } }
    : { path, before: toShownValue(after), after: toShownValue(before) };
}

function toShownValue(value: unknown): ShownValue {
  if (value === undefined) return { state: 'unshown' };
  if (value === null) return { state: 'absent' };
  return {
    state: 'literal',
    value:
      typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
        ? value
        : JSON.stringify(value),
  };
}

/** Identifies one instance of drift from live values only. Uses the whole resource's fingerprint if no attribute differs visibly, as with masked secrets. */
function driftFingerprint({ effectAddress, drifted, record, change }: ClassifiedResource): string {
  const live = (record?.attributes ?? []).map(({ path, after, fingerprints }) => [
    path,
    fingerprints?.after ?? null,
    after ?? null,
  ]);
  const whole = live.length === 0 && drifted === 'changed' ? (change?.before?.mac ?? null) : null;
  return sha256(canonicalJson([effectAddress, drifted, live, whole]));
}
