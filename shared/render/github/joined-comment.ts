/** A pull request's whole comment: what its merge would do, and then its previews. */

import { count } from '../text/labels.ts';
import { type Comment, MAX_COMMENT_LENGTH } from './comment.ts';
import { byUrgency, isInState, type MergeText, mergeOverview } from './merge-overview.ts';
import {
  type CommentTopic,
  fittingTexts,
  type PlanSection,
  renderPlansComment,
  sharedHead,
  sharedMarker,
  textsAt,
} from './plans-comment.ts';

export type MergeSection = PlanSection & { readonly environment: string };

export const isMergeSection = (section: PlanSection): section is MergeSection => section.environment !== undefined;

/** The previews keep at least this much room, if they need it. */
const previewsLength = 10_000;
const mergeLengths = [48_000, 23_000, 11_000, 4_000, 1_900];
/** Space for the markers and the note on what was left out. */
const frameLength = 1_000;

export function mergeSectionOf(render: (longest: number) => MergeText): MergeSection {
  const { text: _text, ...summary } = render(mergeLengths.at(-1) ?? 0);
  return { ...summary, texts: textsAt(mergeLengths, (longest) => render(longest).text) };
}

/** @param environment the one whose marker the comment has. */
export function renderJoinedComment(topic: CommentTopic, environment: string, all: readonly PlanSection[]): Comment {
  const merges = all.filter(isMergeSection).sort(byUrgency);
  const own = all.filter((section) => !isMergeSection(section));
  if (merges.length === 0) return renderPlansComment(topic, environment, own);
  const previews = (longest: number): string =>
    own.length === 0 ? '' : `\n---\n\n${renderPlansComment(topic, environment, own, longest).body}`;
  const room = MAX_COMMENT_LENGTH - frameLength;
  const lead = mergesText(merges, room - Math.min(previews(room).length, previewsLength));
  const body = sharedHead(topic, environment) + lead + previews(room - lead.length);
  return { marker: sharedMarker(topic, environment), body };
}

function mergesText(merges: readonly MergeSection[], room: number): string {
  const overview = mergeOverview(merges);
  // Their rows in the overview say it all.
  const detailed = merges.filter((section) => overview === '' || !isInState(section, 'planning', 'closed'));
  const texts = fittingTexts(detailed, room - overview.length, () => true);
  const omitted = texts.filter((text) => text === '').length;
  const note =
    omitted === 0 ? '' : `\nOmitted for length: the details of ${count(omitted, 'plan')}. Their checks have them.\n`;
  return `${overview}${note}${texts.join('')}`.trimStart();
}
