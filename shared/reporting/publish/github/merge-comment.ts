/**
 * The merge previews in a pull request's comment (P12). Only the pull request's events choose the sections and their commit. A run fills in
 * the section that waits for its commit, so the result of an older push changes nothing.
 */

import { together } from '../../../async/together.ts';
import { number, record, text } from '../../../json/shape.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { hasPurpose } from '../../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../../model/run/report.ts';
import type { Run } from '../../../model/run/run.ts';
import { runsFor } from '../../../policy/policy.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { always } from '../../../ports/table.ts';
import { isMergeSection, type MergeSection, mergeSectionOf } from '../../../render/github/joined-comment.ts';
import { isInState, type MergeTarget } from '../../../render/github/merge-overview.ts';
import { type MergeNotice, mergeRenderer, renderMergeNotice } from '../../../render/github/merge-section.ts';
import type { PlanSection } from '../../../render/github/plans-comment.ts';
import { runTtl } from '../../../store/runs/run-log.ts';
import { commentPlaceKey, commitComments } from '../../../table/outbox-keys.ts';
import { write } from '../../../table/write.ts';
import { type Origin, originOfQueue, originOfReport } from '../outbox/origin.ts';
import type { OutboxPorts } from '../outbox/outbox.ts';
import { logRefusal, tryPublish, withInstallationName } from '../outbox/published.ts';
import {
  type CommentPlace,
  isSameSection,
  isShown,
  readComment,
  type SectionUpdate,
  type StoredComment,
  showSections,
} from './plans-comment.ts';

export interface PullRequestEvent {
  readonly repository: Repository;
  readonly pullRequest: number;
  readonly receivedAt: string;
}

/** What an event knows about one plan and environment. */
export interface MergeAnnouncement {
  readonly target: MergeTarget;
  readonly notice: MergeNotice;
  /** The run that is about to start, and will replace the notice. */
  readonly run?: string;
  /** An earlier event has started the run, so a section for this commit stays. */
  readonly hasRun?: true;
}

/** The comment of the first preview environment. Without previews, that of the first environment that a merge releases. */
function placeOf(event: PullRequestEvent, policy: Policy): CommentPlace | undefined {
  const { defaultBranch } = event.repository;
  const [first] = [...previewRuns(policy), ...runsFor(policy, { kind: 'push', branch: defaultBranch, defaultBranch })];
  return first && placeIn(event, first.environment);
}

const placeIn = (
  { repository, pullRequest }: Omit<PullRequestEvent, 'receivedAt'>,
  environment: string,
): CommentPlace => ({
  repository,
  pullRequest,
  topic: 'result',
  environment,
});

const previewRuns = (policy: Policy) => runsFor(policy, { kind: 'pull_request' });

const noticeSection = (target: MergeTarget, notice: MergeNotice): MergeSection =>
  mergeSectionOf((longest) => renderMergeNotice(target, notice, longest));

/** Includes those that this event has removed, since it may have crashed before it wrote the comment. */
const shownSections = ({ items }: StoredComment, { receivedAt }: PullRequestEvent): PlanSection[] =>
  items.filter(({ section, eventAt }) => isShown(section) || eventAt === receivedAt).map(({ section }) => section);

/** @param run the one that will fill the section in. A repeated event then cannot replace its result. */
const updateBy = ({ receivedAt }: PullRequestEvent, section: PlanSection, run = ''): SectionUpdate => ({
  section,
  origin: { run, startedAt: receivedAt, progress: 0, at: receivedAt },
  eventAt: receivedAt,
});

const removalBy = (event: PullRequestEvent, section: PlanSection): SectionUpdate =>
  updateBy(event, { ...section, texts: [] });

/**
 * Makes these the comment's only merge previews. Call it for the pull request's current head, before the runs are created.
 * @param hasPreview the event starts a preview too. A comment that only says "not planned" then waits for its result.
 */
export async function announceMerges(
  ports: OutboxPorts,
  event: PullRequestEvent,
  policy: Policy,
  announced: readonly MergeAnnouncement[],
  hasPreview = false,
): Promise<void> {
  const place = ports.codeHost.channels && placeOf(event, policy);
  if (!place) return;
  const comment = await readComment(ports, place);
  const shown = shownSections(comment, event);
  const updates = announced.map(
    ({ target, notice, run, hasRun }): SectionUpdate => ({
      ...updateBy(event, noticeSection(target, notice), run),
      ...(hasRun && { when: (found) => !awaits(found, target.commit) }),
    }),
  );
  const isPreviewed = (environment: string): boolean =>
    previewRuns(policy).some((run) => run.environment === environment);
  const obsolete = shown
    .filter((section) => isMergeSection(section) || !isPreviewed(place.environment))
    .filter((section) => !updates.some((update) => isSameSection(update.section, section)));
  const environments = new Set(shown.some(isMergeSection) ? [] : announced.map(({ target }) => target.environment));
  for (const environment of environments)
    if (environment !== place.environment && !isPreviewed(environment)) await removeComment(ports, event, environment);
  const withRun = announced.find(({ run, hasRun }) => run !== undefined || hasRun);
  if (withRun) await notePlace(ports, place, withRun.target.commit);
  const mayWait =
    hasPreview && obsolete.length === 0 && updates.every(({ section }) => isInState(section, 'unplanned'));
  const isKnown = ({ section }: SectionUpdate): boolean => shown.some(({ texts }) => texts[0] === section.texts[0]);
  if (mayWait && updates.every(isKnown)) return;
  const all = [...updates, ...obsolete.map((section) => removalBy(event, section))];
  await showSections(ports, comment, all, { storesOnly: mayWait && shown.length === 0 });
}

/** Older versions gave a denial a comment of its own, under its environment's marker. */
async function removeComment(ports: OutboxPorts, event: PullRequestEvent, environment: string): Promise<void> {
  const comment = await readComment(ports, placeIn(event, environment));
  const removals = shownSections(comment, event).map((section) => removalBy(event, section));
  await showSections(ports, comment, removals);
}

/**
 * Replaces the merge previews of a closed pull request, so that none goes on planning or asks for approval. Call it before the previews'
 * removal starts.
 */
export async function closeMerges(
  ports: OutboxPorts,
  event: PullRequestEvent,
  policy: Policy,
  isMerged: boolean,
): Promise<void> {
  const place = ports.codeHost.channels && placeOf(event, policy);
  if (!place) return;
  const comment = await readComment(ports, place);
  const shown = shownSections(comment, event);
  const updates = shown.filter(isMergeSection).map((section): SectionUpdate => {
    if (!isShown(section) || isInState(section, 'closed')) return updateBy(event, section);
    if (isInState(section, 'unplanned')) return removalBy(event, section);
    const was = isInState(section, 'planning') ? undefined : section.title;
    return updateBy(event, noticeSection(section, { is: 'closed', isMerged, was }));
  });
  const storesOnly = !shown.every(isMergeSection) && !updates.some(({ section }) => isShown(section));
  await showSections(ports, comment, updates, { storesOnly });
}

/** Gives every merge preview in the comment of this environment the same notice, for a head that no run will plan. */
export async function replaceMerges(
  ports: OutboxPorts,
  event: PullRequestEvent,
  { environment, commit }: Omit<MergeTarget, 'plan'>,
  notice: MergeNotice,
): Promise<void> {
  const comment = await readComment(ports, placeIn(event, environment));
  const updates = shownSections(comment, event)
    .filter(isMergeSection)
    .filter(isShown)
    .map((section) => updateBy(event, noticeSection({ ...section, commit }, notice)));
  await showSections(ports, comment, updates);
}

/** Shows a merge preview's report, with its current decisions. Returns false if the comment could not be stored. */
export function showMergeResult(ports: OutboxPorts, run: Run, report: RunReport): Promise<boolean> {
  const render = (): MergeSection => mergeSectionOf(mergeRenderer(withInstallationName(ports, run, report)));
  return fillIn(ports, run, render, originOfReport(run, report));
}

/** A re-run has no event of the pull request that would announce it. */
export async function showMergeRerun(ports: OutboxPorts, run: Run): Promise<void> {
  if (run.request.retryOf === undefined) return;
  const render = (): MergeSection => noticeSection({ ...run, plan: run.plan.name }, { is: 'planning' });
  await fillIn(ports, run, render, originOfQueue(run, ports.clock.now()));
}

async function fillIn(ports: OutboxPorts, run: Run, render: () => MergeSection, origin: Origin): Promise<boolean> {
  if (!hasPurpose(run, 'merge-preview') || !ports.codeHost.channels) return true;
  const when = (found: PlanSection | undefined): boolean => awaits(found, run.commit);
  return tryPublish(ports, run, async () => {
    const comments = await together((await placesOf(ports, run)).map((place) => readComment(ports, place)));
    for (const comment of comments)
      await logRefusal(ports, run, await showSections(ports, comment, [{ section: render(), origin, when }]));
  });
}

const awaits = (section: PlanSection | undefined, commit: string): boolean =>
  section?.commit === commit && isShown(section) && !isInState(section, 'closed');

/** A merge preview runs in the default branch's scope and has no pull request, so it finds its comments through its commit. */
async function notePlace(ports: OutboxPorts, place: CommentPlace, commit: string): Promise<void> {
  const { repository, pullRequest, environment } = place;
  const put = { format: 1, pullRequest, environment, ttl: runTtl(ports.clock.now()) };
  await write(ports, commentPlaceKey(repository.id, commit, pullRequest), { put }, always);
}

const isPlaceItem = record({ pullRequest: number, environment: text });

async function placesOf({ table }: OutboxPorts, { repository, commit }: Run): Promise<CommentPlace[]> {
  const { pk, prefix } = commitComments(repository.id, commit);
  const items = (await table.query(pk, prefix)).filter(isPlaceItem) as unknown as CommentPlace[];
  return items.map(({ pullRequest, environment }) => placeIn({ repository, pullRequest }, environment));
}
