/** The paragraph about a preview's state. In a comment it is marked, so that the sweep can replace it. */
import type { Reader } from '../../advice/reader.ts';
import type { ActivePreview, PreviewState } from '../../model/run/preview-state.ts';
import { message } from '../text/escape.ts';
import { previewText, removalText } from '../text/run/preview-state.ts';

const marker = '<!-- lockkeeper preview -->';

const paragraph = (text: string, lead = ''): string => (text === '' ? '' : `\n${lead}${message(text)} ${marker}\n`);

export const previewNote = (preview: PreviewState | undefined, reader: Reader): string =>
  paragraph(preview ? previewText(preview, reader) : '');

export const expiryWarning = (preview: ActivePreview, reader: Reader): string =>
  paragraph(removalText(preview, reader), '⚠️ **Expires soon.** ');

/** Replaces the note in a plan's comment. `top` is below the marker and the headline, `bottom` above the footer. */
export function withPreviewNote(body: string, note: string, place: 'top' | 'bottom'): string {
  const without = body.replace(new RegExp(`\\n.* ${marker}\\n`), '');
  return place === 'top'
    ? without.replace(/^.*\n.*\n/, (head) => head + note)
    : without.replace(/(?:\n<sub>.*\n?)?$/, (foot) => note + foot);
}
