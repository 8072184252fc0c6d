import { say } from '../../advice/sentences.ts';
import type { ManualTodo } from '../../model/run/report.ts';
import { code, message, plain, preformatted, prose } from './escape.ts';
import { count } from './labels.ts';
import { acceptsConfirmation } from './outcome.ts';
import type { Block } from './shorten.ts';
import { type ReadReport } from './shown-report.ts';

/** The receipt holds the full instructions. */
const maxLines = 100;

/** Splits instructions into sanitized lines. */
export function instructionLines({ instructions }: Pick<ManualTodo, 'instructions'>): string[] {
  const rows = instructions.split(/\r\n|\r|\n/);
  const shown = rows.slice(0, maxLines).map((row) => `${' '.repeat(indentOf(row))}${plain(row)}`);
  return rows.length > maxLines ? [...shown, `(${count(rows.length - maxLines, 'line')} more in the receipt)`] : shown;
}

/** Indentation is kept because it is significant in Markdown and code. */
const indentOf = (row: string): number => Math.min(40, row.length - row.trimStart().length);

/**
 * Renders manual steps. Instructions are untrusted, so they are shown verbatim and cannot mention users, hide text, disguise links or imitate
 * Lockkeeper's output.
 */
export function manualStepsSection(report: ReadReport): Block {
  const items = report.lines.flatMap(({ id, manual }) => (manual ? [todoText(id, manual, report)] : []));
  return { head: '', items, tail: '', left: (n) => `the instructions of ${count(n, 'line')}`, rank: 0, share: 2 / 3 };
}

function todoText(line: string, manual: ManualTodo, report: ReadReport): string {
  const what = manual.action === 'undo' ? 'Manual undo' : 'Manual step';
  const head = `\n✋ **${what}** for line ${code(line)}: ${prose(manual.title)}\n`;
  const body = `\n${preformatted(instructionLines(manual))}\n`;
  if (report.kind === 'plan') return head + body;
  if (report.started) return `${head}${body}\nThe run will wait for this step.`;
  if (report.status === 'awaiting') return `${head}${body}\nOnce the plan is approved, the run waits for this step.`;
  if (!acceptsConfirmation(report)) return `${head}${body}\nThis run has ended. Confirm the step in the next run.`;
  const seen = manual.observable ? ' Each run also checks automatically whether the step is done.' : '';
  return `${head}${body}\n${message(say(report.reader, { verb: 'confirm', line, when: 'When the step is done' }))}${seen}`;
}
