import type { PreviewState, WithheldPreview } from '../../model/run/preview-state.ts';
import type { RunReport } from '../../model/run/report.ts';
import { quoted } from '../../text/quoted.ts';
import { formatUtc } from '../../time/timestamps.ts';
import { count } from './labels.ts';

const causes = {
  label: 'label missing',
  draft: 'draft pull request',
  paths: 'none of the plan’s paths changed',
  closed: 'pull request closed',
} as const;

/** The title of a run that withheld or removed a preview. */
export function withheldTitle(preview: WithheldPreview, { lines }: Pick<RunReport, 'lines'>): string {
  if (preview.state === 'queued') return 'Waiting for a free place';
  if (preview.state === 'expired') return 'Preview expired';
  return `${lines.length === 0 ? 'No preview' : 'Preview removed'}: ${causes[preview.reason]}`;
}

/** What counts as activity, for a reader on the pull request and for one in a terminal or job summary. */
const activities = {
  github: 'push a commit or comment `/lockkeeper retry`',
  cli: 'push a commit or apply the pull request again',
} as const;
export type PreviewReader = keyof typeof activities;

/** Explains a preview's state and how to change it. Empty if there is nothing to say. Escape it for display. */
export function previewText(preview: PreviewState, reader: PreviewReader): string {
  switch (preview.state) {
    case 'active':
      return [
        ...(preview.fresh ? ['This preview was created again, so its data is fresh: earlier changes are gone.'] : []),
        ...(preview.expiresAt === undefined ? [] : [expiryText(preview.expiresAt, reader)]),
      ].join(' ');
    case 'queued':
      return [
        `The policy allows ${count(preview.max, 'preview')} at a time.`,
        'This one starts by itself when a place is free, in order of arrival.',
      ].join(' ');
    case 'expired':
      return [
        `This preview had been idle since ${formatUtc(preview.idleSince)}.`,
        ...(preview.incomplete ? ['Its last apply had not succeeded.'] : []),
        `To bring it back with fresh data, ${activities[reader]}.`,
      ].join(' ');
    case 'skipped':
      return skippedText(preview);
  }
}

export const expiryText = (expiresAt: string, reader: PreviewReader): string =>
  `This preview and its data will be removed after ${formatUtc(expiresAt)}. To keep it, ${activities[reader]}.`;

function skippedText(preview: Extract<PreviewState, { state: 'skipped' }>): string {
  if (preview.reason === 'label') return `To get a preview, add the label ${quoted(preview.label)}.`;
  return {
    draft: 'To get a preview, mark the pull request as ready for review.',
    paths: 'The pull request changes neither the plan file nor any of the plan’s `paths` in `lockkeeper.yaml`.',
    closed: 'To get a preview, reopen the pull request.',
  }[preview.reason];
}
