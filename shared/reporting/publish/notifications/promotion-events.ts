import { definedFields } from '../../../json/defined-fields.ts';
import { type Candidate, soakEnd } from '../../../model/promotion/promotion.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { reportedHotfixes } from '../../../model/run/reported-hotfixes.ts';
import type { Run } from '../../../model/run/run.ts';
import type { RunApproval } from '../../../model/run/run-approval.ts';
import { channelOf } from '../../../model/run/status/decision-channel.ts';
import { readIntactRun } from '../../../store/runs/run-store.ts';
import { isoTime } from '../../../time/timestamps.ts';
import { type AnnouncePorts, announce } from './announce.ts';

/**
 * Announces that a candidate's soak began or was stopped, as an event of the run that applied it.
 * @param to the environments that wait for it.
 */
export async function announceSoak(ports: AnnouncePorts, candidate: Candidate, to: readonly string[]): Promise<void> {
  const { state, stop, since, lines, checks } = candidate;
  // The soak starts again once the first checks have passed.
  const hasBegun = state === 'soaking' && (lines.length === 0 || checks.length > 0);
  const run = stop || hasBegun ? await readIntactRun(ports.table, candidate.run) : undefined;
  if (!run) return;
  if (!stop) {
    await announce(ports, run, 'promotion.soaking', { to: [...to], until: isoTime(soakEnd(candidate)) }, since);
    return;
  }
  const fields = { to: [...to], cause: stop.cause, lines: [...(stop.lines ?? [])], ...definedFields({ by: stop.run }) };
  await announce(ports, run, 'promotion.stopped', fields, `${since} ${stop.run}`);
}

/** Announces that a run has applied a commit that soaked upstream. */
export async function announcePromoted(
  ports: AnnouncePorts,
  run: Run,
  { status, promotion }: RunReport,
): Promise<void> {
  if (status !== 'complete' || !promotion?.from) return;
  const { environment, run: upstream, receipt } = promotion.from;
  await announce(ports, run, 'promotion.promoted', { from: { environment, run: upstream, receipt } });
}

/** Announces the hotfixes that a run uses as it starts writing. */
export async function announceHotfixes(ports: AnnouncePorts, run: Run, approval: RunApproval): Promise<void> {
  for (const hotfix of reportedHotfixes(approval, false).hotfixes ?? []) {
    const { by, reason, at, skipped } = hotfix;
    const fields = { by, through: channelOf(hotfix) ?? '', reason, skipped: [...skipped] };
    await announce(ports, run, 'promotion.hotfix', fields, `${by} ${at} ${skipped}`);
  }
}
