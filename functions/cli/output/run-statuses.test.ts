import { describe, expect, it } from 'vitest';
import type { LineStatus, RunStatus } from '../../../shared/model/run/report.ts';
import type { CheckConclusion } from '../../../shared/ports/code-host.ts';
import { conclusionOf } from '../../../shared/render/github/check.ts';
import { renderComment } from '../../../shared/render/github/comment.ts';
import { outcomeOf } from '../../../shared/render/text/run/outcome.ts';
import { lineOf, reportOf } from '../../../test/support/reports/report.ts';
import { exitOfReport } from './exit-code.ts';

/** The exit code, check conclusion and headline of every run status. `test/scenarios/statuses.test.ts` names a scenario for each. */
const statuses: Readonly<Record<RunStatus, readonly [exit: number, conclusion: CheckConclusion, headline: string]>> = {
  complete: [0, 'success', '✅ Nothing to change'],
  partial: [0, 'neutral', '⏳ Nothing new applied'],
  awaiting: [2, 'action_required', '⏳ Waiting for approval'],
  failed: [1, 'failure', '❌ Apply failed'],
  rejected: [1, 'failure', '⛔ Rejected'],
  expired: [1, 'timed_out', '⏭️ Expired without approval'],
  cancelled: [1, 'cancelled', '⛔ Cancelled'],
  superseded: [0, 'neutral', '⏭️ Superseded'],
  stale: [0, 'neutral', '⏭️ Newer commit already applied'],
  skipped: [0, 'neutral', '⏭️ No preview'],
  'fenced-out': [3, 'failure', '❌ Lease lost'],
};

describe('each status that a run ends with', () => {
  it.each(Object.entries(statuses) as [RunStatus, (typeof statuses)[RunStatus]][])(
    '%s has one exit code, conclusion and headline: %j',
    (status, expected) => {
      const [exit, conclusion, headline] = expected;
      const report = reportOf({
        kind: 'apply',
        status,
        lines: [lineOf('a', { status: status === 'awaiting' ? 'create' : 'unchanged' })],
      });
      const { glyph, title } = outcomeOf(report);
      expect([exitOfReport(report), conclusionOf(report), `${glyph} ${title}`]).toEqual([
        exit,
        conclusion,
        expect.stringContaining(headline),
      ]);
      expect(renderComment(report).body).toContain(title);
    },
  );

  it('has a unique headline', () => {
    const headlines = Object.values(statuses).map(([, , headline]) => headline);
    expect(new Set(headlines).size).toBe(headlines.length);
  });
});

/** The exit code of a plan with a line in each status. */
const planned: Readonly<Record<string, number>> = {
  create: 0,
  update: 0,
  unchanged: 0,
  adopt: 0,
  pending: 0,
  todo: 0,
  run: 0,
  blocked: 1,
  error: 1,
};

it.each(Object.entries(planned))('a plan with a line that is %s exits with %i', (status, exit) => {
  const report = reportOf({
    kind: 'plan',
    status: exit === 0 ? 'complete' : 'failed',
    lines: [lineOf('a', { status: status as LineStatus })],
  });
  expect(exitOfReport(report)).toBe(exit);
});
