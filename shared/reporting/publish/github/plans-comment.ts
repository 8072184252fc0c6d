/** The comment that all plans of an environment share on a pull request. Each plan stores its section, and one writer at a time joins them. */

import { together } from '../../../async/together.ts';
import type { Problem } from '../../../errors/error.ts';
import { sha256 } from '../../../json/sha256.ts';
import { number, record, text, texts } from '../../../json/shape.ts';
import type { HostChannels, Repository } from '../../../ports/code-host.ts';
import type { Item, Key } from '../../../ports/table.ts';
import { linkedComment } from '../../../render/github/console-links.ts';
import {
  type CommentTopic,
  type PlanSection,
  renderPlansComment,
  sectionOfComment,
  sharedMarker,
} from '../../../render/github/plans-comment.ts';
import { inConsole } from '../../../render/text/console-page.ts';
import { runTtl } from '../../../store/runs/run-log.ts';
import { unchangedSince } from '../../../table/damaged.ts';
import { commentOutboxKey, sectionKey, sectionPrefix } from '../../../table/outbox-keys.ts';
import type { Read } from '../../../table/read-ahead.ts';
import { write } from '../../../table/write.ts';
import { isOvertaken, type Origin } from '../outbox/origin.ts';
import { claimWith, deferWith, type OutboxItem, type OutboxPorts, sendClaimed } from '../outbox/outbox.ts';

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
  const { repository, ...place } = at;
  const key = keyOf(at);
  const items = await ports.table.query(key.pk, commentRead(at).prefix);
  const known = items.find(({ sk }) => sk === key.sk) as PlansItem | undefined;
  const stored = sectionItems(items);
  const earlier = stored.find((item) => item.section.plan === section.plan);
  if (isOvertaken(origin, earlier?.origin)) return undefined;
  const wasDropped = earlier !== undefined && !isShown(earlier.section);
  if (wasDropped && (await isFormer(section.plan))) return undefined;
  // `isFormer` reads the policy, so it is asked only about sections that have not changed since this plan's previous run started.
  const { startedAt } = (!wasDropped && earlier?.origin) || origin;
  const others: PlanSection[] = [];
  for (const item of stored.filter((each) => each !== earlier)) {
    const isDue = isShown(item.section) && (item.origin?.at ?? '') < startedAt && (await isFormer(item.section.plan));
    others.push(
      isDue ? await saveSection(ports, key, { ...item.section, texts: [] }, item.origin, item) : item.section,
    );
  }
  const request = { type: 'plans' as const, repository, place, latest: section.commit };
  const [own, claimed] = await together([
    saveSection(ports, key, section, origin, earlier),
    claimWith(ports, key, known, request),
  ]);
  if (!claimed) return void (await deferWith(ports, key, known, request));
  return sendClaimed(ports, claimed, () => sendSections(ports, claimed, [own, ...others]));
}

const isShown = ({ texts }: PlanSection): boolean => texts.length > 0;

export async function sendPlansComment(ports: OutboxPorts, item: PlansItem): Promise<Partial<PlansItem>> {
  const sections = sectionItems(await ports.table.query(item.pk, sectionPrefix)).map(({ section }) => section);
  return sections.length === 0 ? {} : sendSections(ports, item, sections);
}

/** Returns the plan's current section. */
async function saveSection(
  ports: OutboxPorts,
  comment: Key,
  section: PlanSection,
  origin: Origin | undefined,
  earlier?: SectionItem,
): Promise<PlanSection> {
  const ttl = runTtl(ports.clock.now());
  const put = { format: 1, section, ...(origin && { origin }), ttl };
  const unchanged = unchangedSince(earlier as Item | undefined);
  const result = await write(ports, sectionKey(comment, section.plan), { put }, unchanged);
  if (result.won) return section;
  const found = result.found as SectionItem | undefined;
  return found && isSectionItem(found) && (!origin || isOvertaken(origin, found.origin))
    ? found.section
    : saveSection(ports, comment, section, origin, found);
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
  if (shown.length === 0) return {};
  const { marker, body: joined } = renderPlansComment(place.topic, place.environment, shown);
  const body = linkedComment(joined, inConsole(ports, repository));
  const sent = sha256(body);
  if (sent === item.sent && !item.unsure) return {};
  const hostId = await host.upsertComment(repository, place.pullRequest, marker, body, found.id, {
    exact: item.hostId === undefined,
  });
  for (const id of found.obsolete) await host.deleteComment(repository, id);
  if (shown.length === 1) return { hostId, sent };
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
    if (section && !sections.some(({ plan }) => plan === section.plan))
      sections.push(await saveSection(ports, item, section, undefined));
    if (section && comment.id !== id) obsolete.push(comment.id);
  }
  return { sections, id, obsolete };
}

const isSectionItem = record(
  { section: record({ plan: text, commit: text, texts }), writeId: text },
  { origin: record({ run: text, startedAt: text, progress: number, at: text }) },
);

/** A damaged section is left out until its plan's next result replaces it. */
const sectionItems = (items: readonly Item[]): SectionItem[] =>
  items.filter((item) => item.sk.startsWith(sectionPrefix) && isSectionItem(item)) as unknown as SectionItem[];
