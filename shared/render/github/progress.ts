/** The part of an in-progress check that says how far the running stacks and commands are. It never shows their output. */

import type { RunningLine } from '../../model/run/lines/run-line.ts';
import { formatUtc } from '../../time/timestamps.ts';
import { code } from '../text/escape.ts';

export const progressHeading = '**Running**';

const maxLines = 20;

function elapsedText(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 1) return 'less than a minute';
  return minutes < 60 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

const doneText = (done: number, total: number): string => `${done} of ${total} resource${total === 1 ? '' : 's'} done`;

function lineText({ line, since, resources, rehearses }: RunningLine, now: number): string {
  const head = `- ${code(line)}: ${elapsedText(now - since)}${rehearses ? ', rehearsing on a copy' : ''}`;
  if (!resources) return head;
  const { done, total, active, addresses } = resources;
  const more = active > addresses.length ? ` and ${active - addresses.length} more` : '';
  const names = addresses.map((address) => code(address, 201)).join(', ');
  return `${head}, ${doneText(done, total)}${names && `. In progress: ${names}${more}`}`;
}

/** `title` follows the check's own, and `summary` is Markdown. @param lines at least one. */
export function renderProgress(lines: readonly RunningLine[], now: number): { title: string; summary: string } {
  const sum = (field: 'done' | 'total'): number =>
    lines.reduce((count, { resources }) => count + (resources?.[field] ?? 0), 0);
  const elapsed = elapsedText(now - Math.min(...lines.map(({ since }) => since)));
  const rows = lines.slice(0, maxLines).map((line) => lineText(line, now));
  const more = lines.length > maxLines ? [`- and ${lines.length - maxLines} more`] : [];
  return {
    title: sum('total') === 0 ? elapsed : `${elapsed}, ${doneText(sum('done'), sum('total'))}`,
    summary: [`${progressHeading} at ${formatUtc(now)}`, '', ...rows, ...more].join('\n'),
  };
}
