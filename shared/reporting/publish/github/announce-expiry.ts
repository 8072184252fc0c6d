import { readerAt } from '../../../advice/reader.ts';
import { commentMarker, expiryWarning, previewNote, withPreviewNote } from '../../../render/github/comment.ts';
import { type PlanSection, showsWait } from '../../../render/github/plans-comment.ts';
import { code } from '../../../render/text/escape.ts';
import type { PreviewRecord } from '../../../store/previews/preview-record.ts';
import { isoTime } from '../../../time/timestamps.ts';
import type { OutboxPorts } from '../outbox/outbox.ts';
import { readSection, showSection } from './plans-comment.ts';

/** Updates the date of expiry in the plan's comment. The origin stays, so that any later result replaces it (P12). */
export async function announceExpiry(ports: OutboxPorts, { target, preview, warned }: PreviewRecord): Promise<void> {
  const { repository, pullRequest, environment, plan, commit } = target;
  const place = { repository, pullRequest, environment, topic: 'result' } as const;
  const active = preview.state === 'active' ? preview : undefined;
  const stored = await readSection(ports, place, plan.name);
  const isAwaiting = active && showsWait(stored?.section);
  const reader = readerAt({ mode: 'installation' }, 'comment', { environment, pullRequest, isAwaiting });
  const note = warned && active ? expiryWarning(active, reader) : previewNote(preview, reader);
  const headline = `### ✅ Lockkeeper, ${code(environment, 60)}: Preview of ${code(plan.path)}.`;
  const texts = [`${commentMarker(plan.name, environment)}\n${headline}\n`];
  const section: PlanSection = stored?.section ?? { plan: plan.name, commit, glyph: '✅', title: 'Active', texts };
  // With several plans, the comment folds the sections that succeeded, and shows only their titles.
  const title = `${section.title.replace(warningSuffix, '')}${warned ? warningSuffix : ''}`;
  const amended = {
    ...section,
    title,
    texts: section.texts.map((text) => withPreviewNote(text, note, warned || active?.unmet ? 'top' : 'bottom')),
  };
  await showSection(ports, place, amended, stored?.origin ?? { run: '', startedAt: never, progress: 0, at: never });
}

const warningSuffix = ' · ⚠️ **expires soon**';
const never = isoTime(0);
