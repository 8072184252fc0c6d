/** The comment of an open approval request: what an approver must know and one way to decide, with the rest folded. */

import { onlyDifference } from '../text/approval/review-text.ts';
import { linked, planUrl } from '../text/console-page.ts';
import { listedChanges } from '../text/planned-changes.ts';
import { type Shortened, shorten } from '../text/shorten.ts';
import type { ReadReport } from '../text/shown-report.ts';
import { briefView, maxChanges } from '../view/brief-view.ts';
import { howToDecide } from '../view/decide.ts';
import { viewOf } from '../view/run-view.ts';
import type { Section, SectionOf } from '../view/section.ts';
import { countFrom } from '../view/shorten.ts';
import { markdownRows } from './line-details.ts';
import { detailsSection } from './lines-table.ts';
import { markdown, markdownBlocks } from './markdown-view.ts';

const [foldStart, foldEnd] = ['\n<details>\n<summary>Details</summary>\n', '\n\n</details>\n'];

const isInSight = ({ importance, name }: Section): boolean => importance === 'important' || name === 'previews';

/** @param footer ends the folded part. @param room in characters, without the footer. */
export function requestText(report: ReadReport, footer: string, room: number): Shortened {
  const view = briefView(report, markdown, markdownRows)
    .filter((section) => isInSight(section) && section.name !== 'preview-state')
    .map((section) => (section.name === 'lines' ? leadingChanges(section, report) : section));
  const blocks = markdownBlocks(report, view).map((block, at) => {
    const section = view[at];
    return section?.kind === 'request' ? { ...block, head: '\n', items: [decisionText(section, report)] } : block;
  });
  const size = ({ length }: string): number => length;
  const free = room - foldStart.length - foldEnd.length;
  const top = shorten(blocks, free, size);
  // Without its console, the report repeats no link to the plan.
  const unlinked = { ...report, consoleUrl: undefined };
  const folded = viewOf(unlinked, markdown)
    .filter((section) => section.kind === 'request' || section.kind === 'lines' || !isInSight(section))
    .filter(({ name }) => name !== 'preview-state')
    .map((section) => (section.kind === 'request' ? { ...section, decisions: [] } : section));
  const details = [...markdownBlocks(unlinked, folded), detailsSection(onlyDifference(report))];
  const rest = shorten(details, free - top.text.length, size);
  return { text: `${top.text}${foldStart}${rest.text}\n${footer}${foldEnd}`, left: [...top.left, ...rest.left] };
}

/** Commands and adoptions are always in sight. */
function leadingChanges(section: Section, report: ReadReport): Section {
  const vital = listedChanges(report).filter(({ type }) => ['run', 'forget', 'adopt'].includes(type));
  const most = Math.max(maxChanges, vital.length);
  if (section.kind !== 'list' || section.items.length <= most) return section;
  const more = { text: `…and ${countFrom(section, most)} more, under Details`, count: 0 };
  return { ...section, items: [...section.items.slice(0, most), more] };
}

function decisionText({ title, decisions, items }: SectionOf<'request'>, report: ReadReport): string {
  const [url, label] = [planUrl(report), 'Review the plan'];
  const decide = howToDecide(decisions, report.reader);
  const sentences = [
    // The headline does not name the run to undo.
    report.undoes !== undefined && `**${title}.**`,
    url !== undefined && `**${linked(label, { url, label })}.**`,
    decide && markdown.message(decide),
  ];
  const facts = items.map(({ name, text }) => `${name}: ${text}`).join(' · ');
  return [sentences.filter(Boolean).join(' '), facts].filter(Boolean).join('\n\n');
}
