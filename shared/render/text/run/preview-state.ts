import { offersFor } from '../../../advice/offers.ts';
import type { Reader } from '../../../advice/reader.ts';
import { phraseOf } from '../../../advice/sentences.ts';
import type { ActivePreview, PreviewState, SkippedPreview, WithheldPreview } from '../../../model/run/preview-state.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { quoted } from '../../../text/quoted.ts';
import { formatUtc } from '../../../time/timestamps.ts';
import { count } from '../labels.ts';

const causes = {
  label: 'label missing',
  draft: 'draft pull request',
  paths: 'none of the plan’s paths changed',
  closed: 'pull request closed',
} as const;

/** The report's title when a pull request gets no preview: it was skipped, queued, expired or removed. */
export const withheldTitle = (preview: WithheldPreview, report: Pick<RunReport, 'lines'>): string =>
  `${stateTitle(preview, report)}${preview.planError ? `; plan refused: ${preview.planError.code}` : ''}`;

function stateTitle(preview: WithheldPreview, { lines }: Pick<RunReport, 'lines'>): string {
  if (preview.state === 'queued') return preview.manual ? 'No free place' : 'Waiting for a free place';
  if (preview.state === 'expired') return 'Preview expired';
  return `${lines.length === 0 ? 'No preview' : 'Preview removed'}: ${causes[preview.reason]}`;
}

/** What counts as activity on the pull request, which is open if its preview has a state. A run that waits for approval cannot be repeated. */
function activity(reader: Reader): string {
  const [offer] = reader.isAwaiting ? [] : offersFor({ verb: 'apply' }, { ...reader, takesLineComments: true });
  return offer ? `push a commit or ${phraseOf(offer, reader)}` : 'push a commit';
}

/** Explains a preview's state and how to change it. Empty if there is nothing to say. Escape it for display. */
export function previewText(preview: PreviewState, reader: Reader): string {
  const text = stateText(preview, reader);
  if (preview.state === 'active' || !preview.planError) return text;
  return `${text} First fix the plan: ${preview.planError.message}`;
}

function stateText(preview: PreviewState, reader: Reader): string {
  switch (preview.state) {
    case 'active':
      return [
        ...(preview.fresh ? ['This preview was created again, so its data is fresh: earlier changes are gone.'] : []),
        removalText(preview, reader),
      ]
        .join(' ')
        .trim();
    case 'queued':
      return [
        `The policy allows ${count(preview.max, 'preview')} at a time.`,
        preview.manual
          ? `When a place is free, ${activity(reader)}. If a closed pull request still holds one, destroy its preview.`
          : 'This one starts by itself when a place is free, in order of arrival.',
      ].join(' ');
    case 'expired':
      return [
        `This preview had been idle since ${formatUtc(preview.idleSince)}.`,
        ...(preview.incomplete ? ['Its last apply had not succeeded.'] : []),
        `To bring it back with fresh data, ${activity(reader)}.`,
      ].join(' ');
    case 'skipped':
      return skippedText(preview);
  }
}

/** What would remove an active preview, and how to keep it. Empty if nothing would. */
export function removalText({ expiresAt, unmet = [] }: ActivePreview, reader: Reader): string {
  const expiry = expiresAt && `This preview and its data will be removed after ${formatUtc(expiresAt)}.`;
  if (unmet.length === 0) return expiry ? `${expiry} To keep it, ${activity(reader)}.` : '';
  const first = `To keep it, first ${unmet.map(remedyOf).join(', then ')}.`;
  if (!expiry) return `The policy has changed, so a push or retry now removes this preview and its data. ${first}`;
  const warning = 'The policy has changed, so a push or retry now removes it at once.';
  return `${expiry} ${warning} ${first} Only then ${activity(reader)}.`;
}

function remedyOf(preview: SkippedPreview): string {
  if (preview.reason === 'label') return `add the label ${quoted(preview.label)}`;
  return preview.reason === 'draft'
    ? 'mark the pull request as ready for review'
    : 'push a change to one of the plan’s `paths`';
}

export function skippedText(preview: SkippedPreview): string {
  if (preview.reason === 'closed') return 'A pull request has a preview only while it is open.';
  return preview.reason === 'paths'
    ? 'The pull request changes neither the plan file nor any of the plan’s `paths` in `lockkeeper.yaml`.'
    : `To get a preview, ${remedyOf(preview)}.`;
}
