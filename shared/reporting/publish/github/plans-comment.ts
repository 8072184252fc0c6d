/** The comment that an environment's plans and the merge previews share on a pull request. Each stores its section, and one writer at a time joins them. */

import { together } from '../../../async/together.ts';
import type { Problem } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { sha256 } from '../../../json/sha256.ts';
import { number, record, text, texts } from '../../../json/shape.ts';
import type { HostChannels, Repository } from '../../../ports/code-host.ts';
import type { Item, Key } from '../../../ports/table.ts';
import { linkedComment } from '../../../render/github/console-links.ts';
import { isMergeSection, renderJoinedComment } from '../../../render/github/joined-comment.ts';
import {
  type CommentTopic,
  type PlanSection,
  sectionOfComment,
  sharedMarker,
} from '../../../render/github/plans-comment.ts';
import { inConsole } from '../../../render/text/console-page.ts';
import { runTtl } from '../../../store/runs/run-log.ts';
import { unchangedSince } from '../../../table/damaged.ts';
import {
  commentOutboxKey,
  mergeSectionKey,
  mergeSectionPrefix,
  sectionKey,
  sectionPrefix,
} from '../../../table/outbox-keys.ts';
import type { Read } from '../../../table/read-ahead.ts';
import { write } from '../../../table/write.ts';
import { isOvertaken, type Origin } from '../outbox/origin.ts';
import {
  claimWith,
  deferWith,
  leaveToNextWriter,
  type OutboxItem,
  type OutboxPorts,
  sendClaimed,
} from '../outbox/outbox.ts';

export interface CommentPlace {
  readonly repository: Repository;
  readonly pullRequest: number;
  readonly topic: CommentTopic;
  readonly environment: string;
}

export interface PlansItem extends OutboxItem {
  readonly place: Omit<CommentPlace, 'repository'>;
  /** The commit of the latest section. */
  readonly latest: string;
  /** How often the comment was written for a commit. */
  readonly burst?: { readonly commit: string; readonly writes: number };
}

interface SectionItem extends Key {
  readonly section: PlanSection;
  /** Absent if the section was taken from a comment of an older version. */
  readonly origin?: Origin;
  /** When the pull request's event that last set this section was received. */
  readonly eventAt?: string;
  readonly writeId: string;
}

const maxPauseSeconds = 120;

const keyOf = (place: CommentPlace): Key =>
  commentOutboxKey(place.repository.id, place.pullRequest, sharedMarker(place.topic, place.environment));

/** The comment's item sorts before its sections, so no section can change unnoticed by a writer whose claim succeeds. */
export const commentRead = (place: CommentPlace): Extract<Read, { prefix: string }> => ({
  pk: keyOf(place).pk,
  prefix: '',
});

export const readSection = async (
  { table }: Pick<OutboxPorts, 'table'>,
  at: CommentPlace,
  plan: string,
): Promise<Pick<SectionItem, 'section' | 'origin'> | undefined> => {
  const item = await table.get(sectionKey(keyOf(at), plan));
  return item && sectionItems([item])[0];
};

/**
 * Shows a plan's result, unless a later one is there. Returns why GitHub refused the write, which will be repeated.
 * @param isFormer whether a plan has left the policy and manages nothing here. Its section is then dropped.
 */
export async function showSection(
  ports: OutboxPorts,
  at: CommentPlace,
  section: PlanSection,
  origin: Origin,
  isFormer: (plan: string) => Promise<boolean> = async () => false,
): Promise<Problem | undefined> {
  const comment = await readComment(ports, at);
  const earlier = itemOf(comment, section);
  if (isOvertaken(origin, earlier?.origin)) return undefined;
  const wasDropped = earlier !== undefined && !isShown(earlier.section);
  if (wasDropped && (await isFormer(section.plan))) return undefined;
  // `isFormer` reads the policy, so it is asked only about sections that have not changed since this plan's previous run started.
  const { startedAt } = (!wasDropped && earlier?.origin) || origin;
  const updates: SectionUpdate[] = [{ section, origin }];
  for (const item of comment.items.filter((each) => each !== earlier && !isMergeSection(each.section))) {
    const isDue = isShown(item.section) && (item.origin?.at ?? '') < startedAt && (await isFormer(item.section.plan));
    if (isDue) updates.push({ section: { ...item.section, texts: [] }, origin: item.origin });
  }
  return showSections(ports, comment, updates);
}

export interface StoredComment {
  readonly at: CommentPlace;
  readonly known: PlansItem | undefined;
  readonly items: readonly SectionItem[];
}

export async function readComment({ table }: Pick<OutboxPorts, 'table'>, at: CommentPlace): Promise<StoredComment> {
  const { pk, sk } = keyOf(at);
  const items = await table.query(pk, commentRead(at).prefix);
  return { at, known: items.find((item) => item.sk === sk) as PlansItem | undefined, items: sectionItems(items) };
}

export interface SectionUpdate {
  readonly section: PlanSection;
  /** Without one, it never replaces a section that another writer has stored meanwhile. */
  readonly origin: Origin | undefined;
  /** Set if an event of the pull request makes the update. Events are ordered by it, however long each takes to handle. */
  readonly eventAt?: string;
  /** Must hold for the section that it would replace. */
  readonly when?: (found: PlanSection | undefined) => boolean;
}

export const isSameSection = (one: PlanSection, other: PlanSection): boolean =>
  one.plan === other.plan && one.environment === other.environment;

const itemOf = ({ items }: StoredComment, section: PlanSection): SectionItem | undefined =>
  items.find((item) => isSameSection(item.section, section));

function replaces({ origin, eventAt, when }: SectionUpdate, found: SectionItem | undefined): boolean {
  if (when?.(found?.section) === false) return false;
  if (eventAt !== undefined && found?.eventAt !== undefined && eventAt !== found.eventAt)
    return eventAt > found.eventAt;
  return !(origin && isOvertaken(origin, found?.origin));
}

/**
 * Stores the sections that are not too late, and writes the comment once. Returns why GitHub refused that write, which will be repeated.
 * @param storesOnly another write is about to follow, which will show them.
 */
export async function showSections(
  ports: OutboxPorts,
  comment: StoredComment,
  all: readonly SectionUpdate[],
  { storesOnly = false } = {},
): Promise<Problem | undefined> {
  const updates = all.filter((update) => replaces(update, itemOf(comment, update.section)));
  if (!updates[0]) return undefined;
  const { repository, ...place } = comment.at;
  const [key, { known }] = [keyOf(comment.at), comment];
  const request = { type: 'plans' as const, repository, place, latest: updates[0].section.commit };
  const saving = together(updates.map((update) => saveSection(ports, key, update, itemOf(comment, update.section))));
  if (storesOnly && (await saving) && (await leaveToNextWriter(ports, key, known, request))) return undefined;
  const [saved, claimed] = await together([saving, claimWith(ports, key, known, request)]);
  if (!claimed) return void (await deferWith(ports, key, known, request));
  const others = comment.items
    .map(({ section }) => section)
    .filter((section) => !saved.some((own) => isSameSection(own, section)));
  return sendClaimed(ports, claimed, () => sendSections(ports, claimed, [...saved, ...others]));
}

export const isShown = ({ texts }: PlanSection): boolean => texts.length > 0;

export async function sendPlansComment(ports: OutboxPorts, item: PlansItem): Promise<Partial<PlansItem>> {
  const sections = sectionItems(await ports.table.query(item.pk, '')).map(({ section }) => section);
  return sections.length === 0 ? {} : sendSections(ports, item, sections);
}

/** Returns the current section. */
async function saveSection(
  ports: OutboxPorts,
  comment: Key,
  update: SectionUpdate,
  earlier?: SectionItem,
): Promise<PlanSection> {
  const { section, origin, eventAt = earlier?.eventAt } = update;
  const key = isMergeSection(section)
    ? mergeSectionKey(comment, section.plan, section.environment)
    : sectionKey(comment, section.plan);
  const put = { format: 1, section, ...definedFields({ origin, eventAt }), ttl: runTtl(ports.clock.now()) };
  const result = await write(ports, key, { put }, unchangedSince(earlier as Item | undefined));
  if (result.won) return section;
  const found = result.found as SectionItem | undefined;
  return found && isSectionItem(found) && (!origin || !replaces(update, found))
    ? found.section
    : saveSection(ports, comment, update, found);
}

async function sendSections(
  ports: OutboxPorts,
  item: PlansItem,
  stored: readonly PlanSection[],
): Promise<Partial<PlansItem>> {
  const host = ports.codeHost.channels;
  if (!host) return {};
  const { repository, place, latest } = item;
  const found =
    item.hostId === undefined
      ? await takeOverComments(ports, host, item, stored)
      : { sections: stored, id: item.hostId, obsolete: [] };
  const shown = found.sections.filter(isShown);
  if (shown.length === 0) {
    if (found.id !== undefined) await host.deleteComment(repository, found.id);
    return { sent: '' };
  }
  const { marker, body: joined } = renderJoinedComment(place.topic, place.environment, shown);
  const body = linkedComment(joined, inConsole(ports, repository));
  const sent = sha256(body);
  if (sent === item.sent && !item.unsure) return {};
  const hostId = await host.upsertComment(repository, place.pullRequest, marker, body, found.id, {
    exact: item.hostId === undefined,
  });
  for (const id of found.obsolete) await host.deleteComment(repository, id);
  const plans = new Set(shown.map(({ plan }) => plan).filter(Boolean));
  if (plans.size <= 1) return { hostId, sent };
  // The pause doubles, so the first results appear at once and thirty plans still take only a few writes.
  const writes = (item.burst?.commit === latest ? item.burst.writes : 0) + 1;
  return {
    hostId,
    sent,
    burst: { commit: latest, writes },
    notBefore: ports.clock.now() + Math.min(2 ** writes, maxPauseSeconds) * 1000,
  };
}

/** Finds the shared comment, and the comments that older versions wrote for single plans. Their text is stored before they are deleted. */
async function takeOverComments(
  ports: OutboxPorts,
  host: HostChannels,
  item: PlansItem,
  stored: readonly PlanSection[],
) {
  const { topic, environment, pullRequest } = item.place;
  const comments = await host.ownComments(item.repository, pullRequest);
  const id = comments.find(({ body }) => body.startsWith(sharedMarker(topic, environment)))?.id;
  const [sections, obsolete]: [PlanSection[], number[]] = [[...stored], []];
  for (const comment of comments) {
    const section = sectionOfComment(topic, environment, comment.body);
    if (section && !sections.some((known) => isSameSection(known, section)))
      sections.push(await saveSection(ports, item, { section, origin: undefined }));
    if (section && comment.id !== id) obsolete.push(comment.id);
  }
  return { sections, id, obsolete };
}

const isSectionItem = record(
  { section: record({ plan: text, commit: text, texts }, { environment: text }), writeId: text },
  { origin: record({ run: text, startedAt: text, progress: number, at: text }), eventAt: text },
);

/** A damaged section is left out until its plan's next result replaces it. */
const sectionItems = (items: readonly Item[]): SectionItem[] =>
  items.filter(
    (item) => [sectionPrefix, mergeSectionPrefix].some((prefix) => item.sk.startsWith(prefix)) && isSectionItem(item),
  ) as unknown as SectionItem[];
