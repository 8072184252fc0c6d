/** Whether an object is still what an apply wrote. Its readiness says nothing about the release otherwise. */

import { valueAt } from '../../../json/attribute-path.ts';
import { type Json, jsonEquals } from '../../../json/json-value.ts';
import { type Comparison, compareObject } from '../compare-object.ts';
import { byHand, managersOf } from '../managed-fields.ts';
import { type Edit, isZero } from '../merge.ts';
import { type KubeObject, mapAt, numberAt, textAt } from '../object.ts';
import { isTerminating } from '../terminating.ts';
import { expires } from './readiness.ts';

/** An applied object, with how it differed from the cluster before the apply. */
export type Written = Comparison & { readonly desired: KubeObject };

export interface Outcome {
  /** Undefined if it is not in the cluster. */
  readonly live: KubeObject | undefined;
  /** The UID that it had after the apply, if that was read. */
  readonly uid?: string | undefined;
  /** The result of a dry run of the same apply, which shows what the server itself drops or rewrites. */
  readonly validated?: KubeObject | undefined;
}

/** Undefined if the object still stands. What others add, and what controllers adjust, does not count. */
export function whyOverwritten(written: Written, outcome: Outcome, manager: string): string | undefined {
  const { live, uid } = outcome;
  const { address, kind, desired, previous } = written;
  if (live === undefined || isTerminating(live)) return expires(desired) ? undefined : 'it was deleted';
  const managers = managersOf(live).map((entry) => textAt(entry, 'manager'));
  if ((uid ?? live.metadata.uid) !== live.metadata.uid || (managers.length > 0 && !managers.includes(manager)))
    return 'it was replaced';
  if (hasFormerTemplate(written, live)) return 'it was rolled back';
  const facts = { address, kind, desired, previous: desired, validated: outcome.validated, isOwn: true };
  const editsOf = (object: KubeObject): Edit[] =>
    compareObject({ ...facts, live: object }, manager).edits.filter(changesRelease);
  const isUndone = ({ segments, after }: Edit): boolean =>
    previous !== undefined && jsonEquals(valueAt(previous, segments), after);
  if (editsOf(live).some(isUndone)) return 'it was rolled back';
  return editsOf(trustingControllers(live, manager)).length > 0 ? 'a declared field was changed' : undefined;
}

/** Also finds a rollback that only brings back what the release had dropped. */
function hasFormerTemplate({ before, after, live: former }: Written, live: KubeObject): boolean {
  const templateOf = (object: Json | undefined): Json | undefined => valueAt(object, ['spec', 'template']);
  const generationOf = (object: KubeObject): number => numberAt(object.metadata, 'generation') ?? 0;
  return (
    former !== undefined &&
    generationOf(live) > generationOf(former) + 1 &&
    !jsonEquals(templateOf(before), templateOf(after)) &&
    jsonEquals(templateOf(before), templateOf(live))
  );
}

/** Labelling, scaling, restarting and filling in an empty value leave the release in place. */
const changesRelease = ({ segments, before }: Edit): boolean =>
  segments[0] !== 'metadata' &&
  segments.join('.') !== 'spec.replicas' &&
  segments.at(-1) !== 'kubectl.kubernetes.io/restartedAt' &&
  !(typeof before !== 'number' && typeof before !== 'boolean' && isZero(before));

/** The object as if the fields that controllers have set were ours. */
function trustingControllers(live: KubeObject, manager: string): KubeObject {
  const isPerson = (name: string): boolean => byHand.test(name) || /^helm$|^lockkeeper-/.test(name);
  const managedFields = managersOf(live).map((entry) =>
    isPerson(textAt(entry, 'manager') ?? '') ? entry : { ...mapAt(entry), manager },
  );
  return { ...live, metadata: { ...live.metadata, managedFields } };
}
