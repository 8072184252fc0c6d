import type { OutputEnd } from '../../store/runs/lines/shown-output.ts';
import { code, preformatted } from '../text/escape.ts';
import { count } from '../text/labels.ts';

/** What the rest of a check's summary leaves of GitHub's 65,535 bytes. One output always fits. */
const maxBytes = 31_000;

/** Markdown to append to a check's summary. */
export function failedOutputSection(ends: readonly OutputEnd[]): string {
  let text = '';
  for (const [at, { line, rows }] of ends.entries()) {
    const block = `\n\n**End of the output of line ${code(line)}**\n\n${preformatted(rows)}\n`;
    if (Buffer.byteLength(text + block) > maxBytes)
      return `${text}\nOmitted for length: the output of ${count(ends.length - at, 'line')}.\n`;
    text += block;
  }
  return text;
}
