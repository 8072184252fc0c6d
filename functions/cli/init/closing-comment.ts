/** Keeps the comments that end a generated plan true after a later `init`. */

import type { Draft } from './draft.ts';
import { doubtsHeading } from './model/doubts.ts';
import { offerText } from './production-parts.ts';

/** One row for each sentence, so that no command is split. */
export const offerRows = (sentences: string): string => `# ${sentences.replaceAll(/(?<=\.) (?=[A-Z])/g, '\n# ')}\n`;

const offer = /(^\r?\n)?^# To add .*`\w+ init .*--production .*(\r?\n)(?:# With `rehearse`.*\r?\n)?/m;
const doubt = /^# - .*\r?\n(?:# {3}.*\r?\n)*/gm;
const emptyList = new RegExp(`(?:^\\r?\\n)?^# ${doubtsHeading}\\r?\\n(?!# - )`, 'm');

/** Offers only what production still lacks. With `hasNewApp`, also drops the doubts about the app's host. */
export function withCurrentComments(draft: Draft, hasNewApp: boolean): Draft {
  const rest = offerText(draft.plan, draft.path);
  const rows = rest === undefined ? undefined : Buffer.from(offerRows(rest)).toString('latin1');
  // Latin-1 keeps every other byte as it is.
  const text = draft.bytes
    .toString('latin1')
    .replace(offer, (_, gap = '', newline) => (rows ? `${gap}${rows.replaceAll('\n', newline)}` : ''))
    .replace(doubt, (entry) => (hasNewApp && entry.includes(' init --app-host ') ? '' : entry))
    .replace(emptyList, '');
  return { ...draft, bytes: Buffer.from(text, 'latin1') };
}
