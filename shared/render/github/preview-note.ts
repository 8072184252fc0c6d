/** The paragraph about a preview's state. In a comment it is marked, so that the sweep can replace it. */
import type { PreviewState } from '../../model/run/preview-state.ts';
import { message } from '../text/escape.ts';
import { expiryText, type PreviewReader, previewText } from '../text/preview-state.ts';

const marker = '<!-- lockkeeper preview -->';

const paragraph = (markdown: string): string => (markdown === '' ? '' : `\n${markdown} ${marker}\n`);

export const previewNote = (preview: PreviewState | undefined, reader: PreviewReader = 'github'): string =>
  paragraph(preview ? message(previewText(preview, reader)) : '');

export const expiryWarning = (expiresAt: string): string =>
  paragraph(`⚠️ **Expires soon.** ${message(expiryText(expiresAt, 'github'))}`);

/** Replaces the note in a plan's comment. `top` is below the marker and the headline, `bottom` above the footer. */
export function withPreviewNote(body: string, note: string, place: 'top' | 'bottom'): string {
  const without = body.replace(new RegExp(`\\n.* ${marker}\\n`), '');
  return place === 'top'
    ? without.replace(/^.*\n.*\n/, (head) => head + note)
    : without.replace(/(?:\n<sub>.*\n?)?$/, (foot) => note + foot);
}
