import type { Hotfix, HotfixGate } from '../../../model/approval/hotfix.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { formatUtc } from '../labels.ts';

const orderNames = {
  none: ['the promotion order'],
  alone: ['the rehearsal'],
  too: ['the promotion order', 'the rehearsal'],
} as const;

export const gatesText = (gates: readonly HotfixGate[], rehearsal: Hotfix['rehearsal']): string =>
  gates.flatMap((gate) => (gate === 'order' ? orderNames[rehearsal ?? 'none'] : 'the release window')).join(' and ');

/** `Hotfix by ada at 2026-01-05 20:00 UTC skipped the release window: checkout is down`. The caller must escape it. */
export const hotfixTexts = ({ hotfixes = [], status }: Partial<Pick<RunReport, 'hotfixes' | 'status'>>): string[] =>
  hotfixes.map(({ by, through, at, skipped, reason, rehearsal }) => {
    const who = through === 'machine' ? `${by} (unverified)` : by;
    const gates = gatesText(skipped, rehearsal);
    return `Hotfix by ${who} at ${formatUtc(at)} ${status === 'awaiting' ? 'may skip' : 'skipped'} ${gates}: ${reason}`;
  });
