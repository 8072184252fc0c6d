import { definedFields } from '../../json/defined-fields.ts';
import { isLinkable } from '../../plan/preview-address.ts';
import { type ConsolePage, consolePage, linked } from '../text/console-page.ts';
import { code, htmlCode, prose } from '../text/escape.ts';
import { count } from '../text/labels.ts';
import { outcomeOf } from '../text/run/outcome.ts';
import type { ShownReport } from '../text/shown-report.ts';
import {
  type Comment,
  commentMarker,
  MAX_COMMENT_LENGTH,
  mergeCommentMarker,
  pruneCommentMarker,
  renderComment,
} from './comment.ts';

/** The pull request's own runs, the release of its merge commit, or prunes. */
export type CommentTopic = 'result' | 'merge' | 'prune';

/** A plan's part of the comment. It is stored, so that the comment can be written without reading every report. */
export interface PlanSection {
  readonly plan: string;
  /** Only in a merge preview: the environment that the merge would change. */
  readonly environment?: string;
  readonly commit: string;
  readonly glyph: string;
  /** Markdown. */
  readonly title: string;
  /** The preview's addresses, if it has any. */
  readonly urls?: readonly string[];
  /** The run's page, if the installation had a console when `texts` were rendered. */
  readonly page?: ConsolePage;
  /** The plan's report at several lengths, longest first. Empty once a former plan has left the comment. */
  readonly texts: readonly string[];
}

/** Whether the section shows a run or a preview that still waits. */
export const showsWait = (section: Pick<PlanSection, 'glyph'> | undefined): boolean => section?.glyph === '⏳';

export const showsRemoval = ({ glyph }: Pick<PlanSection, 'glyph'>): boolean => glyph === '🗑️';

const markers: Readonly<Record<CommentTopic, typeof commentMarker>> = {
  result: commentMarker,
  merge: mergeCommentMarker,
  prune: pruneCommentMarker,
};

/** The default plan's marker, so that a comment of an older version is simply updated. */
export const sharedMarker = (topic: CommentTopic, environment: string): string => markers[topic]('main', environment);

/** Tells a shared comment from that of the default plan. */
const plansMarker = '<!-- lockkeeper plans -->';

export const sharedHead = (topic: CommentTopic, environment: string): string =>
  `${sharedMarker(topic, environment)}\n${plansMarker}\n`;

/** Renders a section for each of the descending lengths, unless the last text fits it. */
export function textsAt(lengths: readonly number[], render: (longest: number) => string): string[] {
  const texts: string[] = [];
  for (const longest of lengths) {
    if ((texts.at(-1)?.length ?? Number.POSITIVE_INFINITY) > longest) texts.push(render(longest));
  }
  return texts;
}

const sectionLengths = [MAX_COMMENT_LENGTH, 12_000, 4_000, 1_900];

/** @param note Markdown below the headline. */
export function renderPlanSection(topic: CommentTopic, report: ShownReport, note = ''): PlanSection {
  const marker = markers[topic](report.plan.name, report.environment);
  const texts = textsAt(sectionLengths, (longest) => renderComment(report, { marker, longest, note }).body);
  const { glyph, title } = outcomeOf(report);
  const urls = report.previews && { urls: report.previews.map(({ url }) => url).filter(isLinkable) };
  const page = definedFields({ page: consolePage(report, report.run) });
  return { plan: report.plan.name, commit: report.commit, glyph, title: prose(title), ...urls, ...page, texts };
}

/** Reads a comment that an older version wrote for one plan of this topic and environment. */
export function sectionOfComment(topic: CommentTopic, environment: string, body: string): PlanSection | undefined {
  const [marker = '', headline = ''] = body.split(/\r?\n/, 2);
  const plan = decoded(/: ([^\s/]+)\/\S+ -->$/.exec(marker)?.[1]);
  if (plan === undefined || marker !== markers[topic](plan, environment) || headline === plansMarker) return undefined;
  const [, glyph = '', title = ''] = /^### (\S+) Lockkeeper, .*?[`)]: (.{1,400})\.$/.exec(headline) ?? [];
  return { plan, commit: /<sub>Commit `([0-9a-f]+)`/.exec(body)?.[1] ?? '', glyph, title, texts: [body] };
}

function decoded(name: string | undefined): string | undefined {
  try {
    return name === undefined ? undefined : decodeURIComponent(name);
  } catch {
    return undefined;
  }
}

/** Space for the heading and the notes on what was left out. */
const FRAME_LENGTH = 1_000;

/** Joins the sections below a table of all plans. Failed and waiting plans come first, are expanded, and are the last to be shortened. */
export function renderPlansComment(
  topic: CommentTopic,
  environment: string,
  all: readonly PlanSection[],
  longest = MAX_COMMENT_LENGTH,
): Comment {
  const marker = sharedMarker(topic, environment);
  const head = sharedHead(topic, environment);
  const [first] = all;
  if (first && all.length === 1) {
    const text = first.texts.find(({ length }) => length <= longest) ?? first.texts.at(-1);
    return { marker, body: `${first.plan === 'main' ? '' : head}${text}` };
  }
  const sections = all.toSorted((one, other) => urgencyOf(one) - urgencyOf(other) || (one.plan < other.plan ? -1 : 1));
  const rows = leading(sections.map(rowOf), longest / 2);
  const links = leading(sections.flatMap(linksOf), longest / 10);
  const previews = links.length === 0 ? '' : `\n**Previews**\n${links.join('')}`;
  const table = `${previews}\n| | Plan | Result | Commit |\n|---|---|---|---|\n${rows.join('')}`;
  const texts = fittingTexts(sections, longest - FRAME_LENGTH - table.length, (section) => urgencyOf(section) < other);
  const omitted = texts.filter((text) => text === '').length;
  const lists = rows.length < sections.length ? `The table lists ${rows.length} of ${sections.length} plans. ` : '';
  const note =
    omitted === 0
      ? ''
      : `\n${lists}Omitted for length: the details of ${count(omitted, 'plan')}. Each plan’s check has them.\n`;
  return { marker, body: `${head}${headline(environment, sections)}\n${table}${note}${texts.join('')}` };
}

const [failed, waiting, other] = [0, 1, 2];
const urgencyOf = ({ glyph }: PlanSection): number =>
  glyph === '❌' || glyph === '⛔' ? failed : showsWait({ glyph }) ? waiting : other;

function headline(environment: string, sections: readonly PlanSection[]): string {
  const labels = { '❌': 'failed', '⛔': 'stopped', '⏳': 'waiting' };
  const counts = Object.entries(labels).flatMap(([glyph, label]) => {
    const n = sections.filter((section) => section.glyph === glyph).length;
    return n === 0 ? [] : [`, ${n} ${label}`];
  });
  const glyph = (sections.find((section) => section.glyph !== '⏭️') ?? sections[0])?.glyph;
  return `### ${glyph} Lockkeeper, ${code(environment, 60)}: ${count(sections.length, 'plan')}${counts.join('')}.`;
}

const rowOf = ({ glyph, plan, title, commit, page }: PlanSection): string =>
  `| ${glyph} | ${linked(code(plan, 60), page)} | ${title} | ${code(commit.slice(0, 7))} |\n`;

const linksOf = ({ plan, urls = [] }: PlanSection): string[] => urls.map((url) => `- ${code(plan, 60)}: <${url}>\n`);

function leading(rows: readonly string[], room: number): readonly string[] {
  let left = room;
  return rows.filter((row) => {
    left -= row.length;
    return left >= 0;
  });
}

/**
 * Lengthens the sections one step at a time while there is room, so that one long report cannot push out the others.
 * @param isExpanded such sections get room first. The others are folded.
 */
export function fittingTexts(
  sections: readonly PlanSection[],
  room: number,
  isExpanded: (section: PlanSection) => boolean,
): string[] {
  const shown = sections.map(() => '');
  let left = room;
  const lengthen = (isUrgent: boolean, step: number): void => {
    for (const [at, section] of sections.entries()) {
      const text = section.texts.at(-step);
      if (text === undefined || isExpanded(section) !== isUrgent) continue;
      const framed = isUrgent
        ? `\n${text}`
        : `\n<details>\n<summary>${htmlCode(section.plan)}</summary>\n\n${text}\n</details>\n`;
      const more = framed.length - (shown[at]?.length ?? 0);
      if (more > left) continue;
      left -= more;
      shown[at] = framed;
    }
  };
  const steps = Math.max(0, ...sections.map(({ texts }) => texts.length));
  for (const isUrgent of [true, false]) for (let step = 1; step <= steps; step += 1) lengthen(isUrgent, step);
  return shown;
}
