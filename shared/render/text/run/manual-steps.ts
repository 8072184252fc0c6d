import type { ManualTodo } from '../../../model/run/report.ts';
import { plain } from '../escape.ts';
import { count } from '../labels.ts';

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
