import type { BusEventDetail, BusEventType } from '../../../../events/bus-events.ts';
import { problemOf } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { isPlainMap } from '../../../json/json-value.ts';
import { leadingItems } from '../../../json/leading-items.ts';
import { sha256 } from '../../../json/sha256.ts';
import { purposeIf } from '../../../model/run/purpose/purpose.ts';
import { kindOf, type Run } from '../../../model/run/run.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { maskUrlPasswords } from '../../../redact/url-passwords.ts';
import { approvalLink, runLink } from '../../../render/text/console-link.ts';
import type { BasePorts, Ports } from '../../../runtime/ports.ts';
import { eventOutboxKey } from '../../../table/outbox-keys.ts';
import { deferWith, type OutboxItem } from '../outbox/outbox.ts';
import type { PublishedEvent } from './notification.ts';

export type AnnouncePorts = BasePorts & Pick<Ports, 'bus' | 'redactor' | 'consoleUrl'>;

/** An event that the bus refused. `detail` is JSON. */
export interface EventItem extends OutboxItem {
  readonly detailType: BusEventType;
  readonly detail: string;
}

/** The fields that {@link announce} takes from the run. */
type FromRun =
  | 'repository'
  | 'plan'
  | 'environment'
  | 'scope'
  | 'commit'
  | 'pullRequest'
  | 'run'
  | 'kind'
  | 'rollsBack'
  | 'triggeredBy'
  | 'url';

/** An event has at most three lists and a few texts, so these keep it far below EventBridge's 256 KB. */
const maxListBytes = 64 * 1024;
const maxTextLength = 1000;

/**
 * Publishes an event about a run, at least once (P12). Call it once the fact is certain, but before the write after
 * which the step is no longer repeated: a crash then repeats the event instead of losing it. If the bus refuses the
 * event, the outbox keeps it.
 * @param occurrence tells apart the run's events of one type, and must be the same when the step is repeated.
 */
export async function announce<T extends BusEventType>(
  ports: AnnouncePorts,
  run: Run,
  detailType: T,
  fields: Omit<BusEventDetail<T>, FromRun | 'id' | 'truncated'>,
  occurrence: string | number = '',
): Promise<PublishedEvent> {
  const digest = detailType === 'approval.requested' ? run.approval.request?.digest : undefined;
  return publishEvent(ports, run.repository, detailType, [run.id, occurrence], aboutRun(ports, run, digest), fields);
}

/**
 * Like {@link announce}, for any subject.
 * @param identity tells apart the events of one type.
 * @param fields are masked and cut, unlike `about`.
 */
export async function publishEvent(
  ports: AnnouncePorts,
  repository: Repository,
  detailType: BusEventType,
  identity: readonly (string | number)[],
  about: { readonly environment: string; readonly run?: string },
  fields: object,
): Promise<PublishedEvent> {
  const id = eventIdOf(detailType, identity);
  const detail = { id, ...about, ...fitted(ports.redactor.maskJson(fields)) };
  if (!(await tryPublishEvent(ports, about.run, { type: detailType, detail }))) {
    const item = { type: 'event' as const, repository, detailType, detail: JSON.stringify(detail) };
    // mutation-point: audit.keep-event
    await deferWith(ports, eventOutboxKey(repository.id, id), undefined, item);
  }
  return { type: detailType, detail };
}

/** Logs an error of the bus instead of throwing it. Returns whether the bus took the event. */
export async function tryPublishEvent(
  ports: Pick<Ports, 'bus' | 'log'>,
  run: string | undefined,
  { type, detail }: PublishedEvent,
): Promise<boolean> {
  try {
    await ports.bus.publish(type, detail);
    return true;
  } catch (error) {
    ports.log.warn(`could not publish the ${type} event`, { ...definedFields({ run }), code: problemOf(error).code });
    return false;
  }
}

export const eventIdOf = (type: string, identity: readonly (string | number)[]): string =>
  sha256(JSON.stringify([type, ...identity])).slice(0, 32);

export async function sendEvent({ bus }: Pick<Ports, 'bus'>, item: EventItem): Promise<Partial<EventItem>> {
  await bus.publish(item.detailType, JSON.parse(item.detail));
  return {};
}

/** @param digest links to the approval of this plan instead of the run. */
export function aboutRun(
  { consoleUrl }: Pick<Ports, 'consoleUrl'>,
  run: Run,
  digest?: string,
): Pick<BusEventDetail<'approval.requested'>, FromRun> {
  const { repository, plan, environment, scope, commit, pullRequest, request } = run;
  return {
    repository: { id: repository.id, owner: repository.owner, name: repository.name },
    plan: plan.name,
    environment,
    scope,
    commit,
    run: run.id,
    kind: kindOf(run),
    ...definedFields({
      pullRequest,
      triggeredBy: request.triggeredBy,
      rollsBack: purposeIf(run, 'rollback')?.from.commit,
      url:
        consoleUrl &&
        (digest ? approvalLink(consoleUrl, repository.id, digest) : runLink(consoleUrl, repository.id, run.id)),
    }),
  };
}

/** Cuts long texts and lists, which must have been masked first. */
function fitted(fields: object): object {
  let truncated = false;
  const cut = (value: unknown): unknown => {
    if (isPlainMap(value))
      return Object.fromEntries(Object.entries(value).map(([name, member]) => [name, cut(member)]));
    if (typeof value !== 'string' && !Array.isArray(value)) return value;
    const whole = typeof value === 'string' ? maskUrlPasswords(value) : value.map(cut);
    const kept =
      typeof whole === 'string' ? whole.slice(0, maxTextLength).toWellFormed() : leadingItems(whole, maxListBytes);
    truncated ||= kept.length < whole.length;
    return kept;
  };
  const kept = cut(fields) as object;
  return truncated ? { ...kept, truncated } : kept;
}
