import type { HotfixGate } from '../../../model/approval/hotfix.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { formatUtc } from '../labels.ts';

const gateNames: Readonly<Record<HotfixGate, string>> = { order: 'the promotion order', window: 'the release window' };

/** `Hotfix by ada at 2026-01-05 20:00 UTC skipped the release window: checkout is down`. The caller must escape it. */
export const hotfixTexts = ({ hotfixes = [], status }: Partial<Pick<RunReport, 'hotfixes' | 'status'>>): string[] =>
  hotfixes.map(({ by, through, at, skipped, reason }) => {
    const who = through === 'machine' ? `${by} (unverified)` : by;
    const gates = skipped.map((gate) => gateNames[gate]).join(' and ');
    return `Hotfix by ${who} at ${formatUtc(at)} ${status === 'awaiting' ? 'may skip' : 'skipped'} ${gates}: ${reason}`;
  });
