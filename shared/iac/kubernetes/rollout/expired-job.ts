/** How a Job ended that the cluster has deleted since. Only the Job controller's events still tell. */
import { compareTexts } from '../../../text/compare.ts';
import { type KubeObject, numberAt, textAt } from '../object.ts';
import type { Unready } from './readiness.ts';

/** The reasons of a Job's `Failed` condition, which the controller repeats in an event. */
const failures = [
  ...['BackoffLimitExceeded', 'DeadlineExceeded', 'PodFailurePolicy'],
  ...['FailedIndexes', 'MaxFailedIndexesExceeded'],
];

/** A controller drops an object's events after this many in a short time. */
const eventBurst = 25;

const uidOf = (event: KubeObject | undefined): string | undefined => textAt(event, 'involvedObject', 'uid');

/** The name ends in the event's time in nanoseconds, which orders those of one second. */
const timeOf = (event: KubeObject): string => `${textAt(event.metadata, 'creationTimestamp')} ${event.metadata.name}`;

/**
 * Undefined if the Job completed, and `unknown` if no event is to be expected.
 * @param job as it was last seen. Without a UID, the newest Job of its name is meant.
 * @param events of its namespace. Undefined if they cannot be listed.
 */
export function endOfExpired(
  { metadata }: KubeObject,
  events: readonly KubeObject[] | undefined,
): Unready | 'unknown' | undefined {
  if (events === undefined) return 'unknown';
  const named = events
    .filter((one) => textAt(one, 'involvedObject', 'kind') === 'Job')
    .filter((one) => textAt(one, 'involvedObject', 'name') === metadata.name)
    .sort((one, other) => compareTexts(timeOf(one), timeOf(other)));
  const own = named.filter((one) => uidOf(one) === (metadata.uid ?? uidOf(named.at(-1))));
  const has = (reason: string): boolean => own.some((one) => textAt(one, 'reason') === reason);
  const failure = failures.find(has);
  if (failure) return { reason: `it has failed (${failure}), and the cluster has deleted it`, isFinal: true };
  if (has('Completed')) return undefined;
  if (own.reduce((sum, one) => sum + (numberAt(one, 'count') ?? 1), 0) >= eventBurst) return 'unknown';
  // Not final, because the event can arrive after the deletion.
  return { reason: 'it was deleted, and no event says that it completed' };
}
