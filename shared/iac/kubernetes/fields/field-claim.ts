/**
 * A server-side apply removes a field only if no other manager has set it. So before the apply, a line claims the
 * fields that have to go: it moves them to its own entry of `metadata.managedFields`.
 */

import type { AttributePath } from '../../../json/attribute-path.ts';
import type { Json } from '../../../json/json-value.ts';
import { contentOf, type ObjectFacts } from '../compare-object.ts';
import { managedFields, managersOf } from '../managed-fields.ts';
import { helmName, helmNamespace, ownerMark } from '../manifests/ownership.ts';
import { mergeObject } from '../merge.ts';
import { groupOf, type KubeObject, mapAt, refOf, textAt } from '../object.ts';
import { createdMark } from '../rollout/namespace-content.ts';
import { isNamespace } from '../rollout/retention.ts';
import { lastApplied } from '../secret-data.ts';
import { isLeftField } from './controller-fields.ts';
import { type Field, fieldId, fieldText, fieldTree, firstAbsent, isWithin, partIn, withoutHeld } from './field-set.ts';
import { appliedFields, isApplyOf, isLineManager, managedBy, managerKind, managerName } from './managers.ts';

/** `whole`: all that deployment tools have set. `metadata`: their labels and annotations. `none`: the object is ours. */
type Takeover = 'whole' | 'metadata' | 'none';

export interface ClaimRequest {
  readonly desired: KubeObject;
  readonly previous: KubeObject | undefined;
  readonly manager: string;
  readonly takeover: Takeover;
  /** The line's `controller_fields` for the object. */
  readonly left: readonly AttributePath[];
}

export interface FieldClaim {
  /** Replaces the object's. */
  readonly managedFields: readonly Json[];
  /** The managers that lose fields. */
  readonly from: readonly string[];
  /** False if it only takes kubectl's own annotation, so that a dry run of the apply is exact. */
  readonly affectsContent: boolean;
  /** An estimate of the object after the claim and the apply, without the defaults that the server then adds. */
  readonly result: KubeObject;
}

const annotation = (name: string): Field => ['f:metadata', 'f:annotations', `f:${name}`];

/** Removing one of these would scale a workload to one pod, or change what is deleted with what. */
const spared: readonly Field[] = [
  ['f:spec', 'f:replicas'],
  ['f:metadata', 'f:finalizers'],
  ['f:metadata', 'f:ownerReferences'],
  ['f:status'],
  annotation(createdMark),
  annotation('helm.sh/resource-policy'),
];

/** Undefined if an apply alone does all that the declaration asks. */
export function claimFields(live: KubeObject, request: ClaimRequest): FieldClaim | undefined {
  const { desired, manager } = request;
  const ours = appliedFields(live, manager);
  const obsolete = obsoleteFields(live, request);
  const others = managersOf(live)
    .filter((entry) => !isApplyOf(entry, manager))
    .map((entry) => {
      const isTaken = takesFrom(entry, ours, request);
      const { taken = [], rest = [] } = Object.groupBy(managedBy(entry), (field) =>
        isTaken(field) || obsolete.some((one) => isWithin(field, one)) ? 'taken' : 'rest',
      );
      return { entry, taken, rest };
    });
  const claimed = [...obsolete, ...others.flatMap(({ taken }) => taken)];
  if (claimed.length === 0) return undefined;
  const own = { manager, operation: 'Apply', apiVersion: live.apiVersion, fieldsType: 'FieldsV1' };
  const managedFields = [
    { ...own, fieldsV1: fieldTree([...ours, ...claimed]) },
    ...others.flatMap(({ entry, taken, rest }) => {
      if (taken.length === 0) return [entry];
      return rest.length === 0 ? [] : [{ ...mapAt(entry), fieldsV1: fieldTree(rest) }];
    }),
  ];
  const foreign = others.flatMap(({ rest }) => rest);
  return {
    managedFields,
    affectsContent: claimed.some((field) => !isWithin(field, annotation(lastApplied))),
    from: [...new Set(others.flatMap(({ entry, taken }) => (taken.length > 0 ? [managerName(entry)] : [])))],
    result: estimate(
      { ...live, metadata: { ...live.metadata, managedFields } },
      desired,
      manager,
      withoutHeld([...ours, ...claimed], foreign),
    ),
  };
}

function estimate(live: KubeObject, desired: KubeObject, manager: string, removable: readonly Field[]): KubeObject {
  const previous = removable.length === 0 ? {} : mapAt(partIn(contentOf(live), removable));
  const versions = { live: contentOf(live), previous, desired: contentOf(desired) };
  return mergeObject(versions, managedFields(live, manager), true).result as KubeObject;
}

function takesFrom(entry: Json, ours: readonly Field[], request: ClaimRequest): (field: Field) => boolean {
  const { desired, takeover, left } = request;
  const kind = managerKind(entry);
  // Several lines may declare one namespace.
  const isShared = isNamespace(desired) && isLineManager(managerName(entry)) && takeover === 'none';
  if (kind === 'controller' || isShared) return () => false;
  const isDropped = dropsFrom(managedBy(entry), ours, request);
  const isTakenOver = (field: Field): boolean =>
    kind === 'tool' &&
    (takeover === 'whole' || (takeover === 'metadata' && field[0] === 'f:metadata')) &&
    !spared.some((one) => isWithin(field, one));
  return (field) => !left.some((path) => isLeftField(field, path)) && (isTakenOver(field) || isDropped(field));
}

/** Anyone may add a key to these, so one that the line never declared is not a default. */
const openMaps = /^f:(?:metadata|labels|annotations|data|binaryData|env)$/;

/** Finds what has just left the declaration and the other manager had set too, with the defaults inside it. */
function dropsFrom(
  theirs: readonly Field[],
  ours: readonly Field[],
  { previous, desired }: ClaimRequest,
): (field: Field) => boolean {
  const [theirIds, ourIds] = [new Set(theirs.map(fieldId)), new Set(ours.map(fieldId))];
  return (field) => {
    const dropped = firstAbsent(desired, field);
    if (!previous || !dropped || firstAbsent(previous, dropped)) return false;
    if (ourIds.has(fieldId(field))) return true;
    return (
      theirIds.has(fieldId(dropped)) &&
      !openMaps.test(dropped.at(-1) ?? '') &&
      ours.some((one) => isWithin(one, dropped))
    );
  };
}

/** Fields that must go whoever has set them: a former owner's marks, and defaults that the new strategy forbids. */
function obsoleteFields(live: KubeObject, { desired, takeover, manager }: ClaimRequest): Field[] {
  // Unlike its dry run, kubectl's apply takes every field of whoever has set this annotation, and removes the undeclared ones.
  const migration = manager === 'helm' ? [] : [annotation(lastApplied)];
  const marks = takeover === 'none' ? [] : [ownerMark, helmName, helmNamespace].map(annotation);
  const defaults = (groupOf(live) === 'apps' ? ['strategy', 'updateStrategy'] : [])
    .filter(
      (name) =>
        ![undefined, 'RollingUpdate', textAt(live, 'spec', name, 'type')].includes(
          textAt(desired, 'spec', name, 'type'),
        ),
    )
    .flatMap((name) => {
      const path = ['f:spec', `f:${name}`, 'f:rollingUpdate'];
      return [path, ...Object.keys(mapAt(live, 'spec', name, 'rollingUpdate')).map((key) => [...path, `f:${key}`])];
    });
  return [...migration, ...marks, ...defaults].filter(
    (field) => !firstAbsent(live, field) && firstAbsent(desired, field),
  );
}

/**
 * The part of a declaration that others have set and no line holds. For an object that is handed over, it stands in for
 * the former line's declaration, so that an edit is still drift.
 */
export function contestedPart(desired: KubeObject, live: KubeObject): KubeObject {
  const { lines = [], others = [] } = Object.groupBy(managersOf(live), (entry) =>
    isLineManager(managerName(entry)) ? 'lines' : 'others',
  );
  const all = others.flatMap(managedBy);
  const fields = withoutHeld(all, [...lines.flatMap(managedBy), ...all.map((field) => field.slice(0, -1))]);
  const part = fields.length === 0 ? {} : mapAt(partIn(desired, fields));
  return { ...part, ...refOf(desired), metadata: { ...mapAt(part, 'metadata'), ...refOf(desired).metadata } };
}

/** The fields that leave the declaration and stay in the object, by the other manager that has set them. */
export function stayingFields({ previous, desired, live }: ObjectFacts, manager: string): Map<string, string[]> {
  if (!previous || !desired || !live) return new Map();
  const ours = new Set(appliedFields(live, manager).map(fieldId));
  const staying = managersOf(live)
    .filter((entry) => managerName(entry) !== manager && !textAt(entry, 'subresource'))
    .map((entry) => {
      const all = managedBy(entry);
      const fields = all
        .filter((field) => firstAbsent(desired, field) && !firstAbsent(previous, field))
        .filter((field) => managerKind(entry) === 'controller' || !ours.has(fieldId(field)))
        .filter((field) => !all.some((inner) => inner.length > field.length && isWithin(inner, field)));
      return [managerName(entry), fields.map(fieldText)] as [string, string[]];
    });
  return new Map(staying.filter(([, paths]) => paths.length > 0));
}
