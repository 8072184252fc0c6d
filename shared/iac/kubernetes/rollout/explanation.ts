/** Tells why an object is not ready or does not go, from what the cluster reports about it and its children. */

import { valueAt } from '../../../json/attribute-path.ts';
import type { Json } from '../../../json/json-value.ts';
import { compareTexts } from '../../../text/compare.ts';
import { foreignText } from '../../../text/quoted.ts';
import { addressOf, type KubeObject, listAt, numberAt, textAt } from '../object.ts';

type Mask = (text: string) => string;

/** Our own sentence about an object, and the cluster's reports, masked. */
export interface Explanation {
  readonly summary: string;
  readonly reports: readonly string[];
}

const [mostPods, mostEvents, longestReport] = [3, 4, 300];

/** A job's message may have 4,096 characters. */
const longestMessage = 3500;

/** @param related the pods, ReplicaSets, claims and events of the object's namespace. */
export function explain(object: KubeObject, reason: string, related: readonly KubeObject[], mask: Mask): Explanation {
  const family = familyOf(object, related);
  const pods = family.filter(({ kind }) => kind === 'Pod').filter((pod) => podReports(pod).length > 0);
  const reports = [
    ...pods.slice(0, mostPods).flatMap(podReports),
    ...listAt(object, 'status', 'conditions').map(conditionReport),
    ...eventReports(family, related),
  ];
  return { summary: mask(`${addressOf(object)}: ${reason}.`), reports: reports.map((one) => publishable(one, mask)) };
}

/** Fits the message's size limit: each object's summary gets room first, and their details share the rest evenly. */
export function explanationText(explanations: readonly Explanation[]): string {
  let room = longestMessage;
  const named = explanations.filter(({ summary }) => {
    room -= summary.length + 1;
    return room >= 0;
  });
  const share = Math.max(room, 0) / named.length;
  const parts = named.flatMap(({ summary, reports }) => {
    let left = share;
    const fits = (report: string): boolean => {
      left -= report.length + 1;
      return left >= 0;
    };
    return [summary, ...reports.filter(fits)];
  });
  const more = explanations.length - named.length;
  return [...parts, ...(more > 0 ? [`And ${more} more.`] : [])].join(' ');
}

/** The `reason` for an object that was deleted but is still there. */
export function whyStuck(object: KubeObject): string {
  const finalizers = listAt(object, 'metadata', 'finalizers');
  const all =
    finalizers.length === 0 && object.kind === 'Namespace' ? listAt(object, 'spec', 'finalizers') : finalizers;
  if (all.length === 0) return 'it is still terminating';
  return `it is held by the finalizer${all.length > 1 ? 's' : ''} ${all.join(', ').slice(0, longestReport)}`;
}

function publishable(report: string, mask: Mask): string {
  const text = foreignText(mask(report).replace(/[\s\p{Cc}\p{Cf}]+/gu, ' ')).replace(/[. ]+$/, '');
  return text.length > longestReport ? `${text.slice(0, longestReport).toWellFormed()}…` : `${text}.`;
}

/** The object, its descendants and the claims that their pods mount. */
function familyOf(object: KubeObject, related: readonly KubeObject[]): KubeObject[] {
  const family = new Set([object]);
  for (const parent of family) {
    const { uid, namespace } = parent.metadata;
    const claims = listAt(parent, 'spec', 'volumes').map((one) => textAt(one, 'persistentVolumeClaim', 'claimName'));
    for (const one of related) {
      const isChild = listAt(one, 'metadata', 'ownerReferences').some((owner) => textAt(owner, 'uid') === uid);
      const isMounted = one.kind === 'PersistentVolumeClaim' && claims.includes(one.metadata.name);
      if (isChild || (isMounted && one.metadata.namespace === namespace)) family.add(one);
    }
  }
  return [...family];
}

function cause(from: Json | undefined): string {
  const parts = [textAt(from, 'reason'), textAt(from, 'message')].filter(Boolean);
  return parts.join(': ');
}

function conditionReport(condition: Json | undefined): string {
  const why = cause(condition);
  return `Condition ${textAt(condition, 'type')}=${textAt(condition, 'status')}${why && ` (${why})`}`;
}

/** A terminated container's `message` is its own output, so it is left out. */
function podReports(pod: KubeObject): string[] {
  const containers = [...listAt(pod, 'status', 'initContainerStatuses'), ...listAt(pod, 'status', 'containerStatuses')];
  const states = containers.flatMap((container) => {
    const waiting = valueAt(container, ['state', 'waiting']);
    const ended =
      valueAt(container, ['state', 'terminated']) ?? (waiting && valueAt(container, ['lastState', 'terminated']));
    const exit = numberAt(ended, 'exitCode');
    const name = `container ${textAt(container, 'name')}`;
    return [
      ...(waiting ? [`${name} is waiting (${cause(waiting)})`] : []),
      ...(exit ? [`${name} exited with ${exit} (${textAt(ended, 'reason') ?? 'Error'})`] : []),
    ];
  });
  const unscheduled = listAt(pod, 'status', 'conditions')
    .filter((one) => textAt(one, 'type') === 'PodScheduled' && textAt(one, 'status') === 'False')
    .map((one) => `not scheduled (${cause(one)})`);
  return [...states, ...unscheduled].map((state) => `Pod ${pod.metadata.name}: ${state}`);
}

/** Warnings first, then the newest. Several pods often report the same thing, which is named once. */
function eventReports(family: readonly KubeObject[], related: readonly KubeObject[]): string[] {
  const uids = new Set(family.map(({ metadata }) => metadata.uid));
  const rank = (event: KubeObject): string =>
    `${Number(textAt(event, 'type') === 'Warning')}${textAt(event, 'lastTimestamp') ?? textAt(event, 'eventTime') ?? ''}`;
  const events = related
    .filter((one) => one.kind === 'Event' && uids.has(textAt(one, 'involvedObject', 'uid') ?? ''))
    .sort((one, other) => compareTexts(rank(other), rank(one)));
  const reports = events.map((event) => `Event of ${textAt(event, 'involvedObject', 'kind')} (${cause(event)})`);
  return [...new Set(reports)].slice(0, mostEvents);
}
