import { describe, expect, it } from 'vitest';
import { createHarness } from '../../../test/support/harness/harness.ts';
import type { RunReport } from '../../model/run/report.ts';
import { validateStoredReport } from './validate-report.ts';

async function stored(): Promise<RunReport> {
  const harness = createHarness();
  const { id } = await harness.release(7, 'one', [{ id: 'a', things: { a: '1' } }]);
  return harness.report(id);
}

describe('a stored report', () => {
  it('may have fields from a newer version', async () => {
    const report = { ...(await stored()), added: 'later' };
    expect(validateStoredReport(report, 'It')).toBe(report);
  });

  it.each<[string, string, (report: RunReport) => object]>([
    [
      'a line without a status',
      'lines.0.status',
      ({ lines: [first] }) => ({ lines: [{ ...first, status: undefined }] }),
    ],
    [
      'a line with an unknown status',
      'lines.0.status',
      ({ lines: [first] }) => ({ lines: [{ ...first, status: '__proto__' }] }),
    ],
    ['changes that are no list', 'lines.0.changes', ({ lines: [first] }) => ({ lines: [{ ...first, changes: '' }] })],
    [
      'a note that is no text',
      'lines.0.notes.a',
      ({ lines: [first] }) => ({ lines: [{ ...first, notes: { a: null } }] }),
    ],
    ['a warning with an unknown code', 'warnings.0', () => ({ warnings: [{ code: 'constructor', message: 'x' }] })],
    ['a time that is none', 'question.expiresAt', () => ({ approvalRequest: { digest: 'd', expiresAt: 'soon' } })],
  ])('with %s is reported as corrupt, with the path', async (_what, at, change) => {
    const report = await stored();
    const damaged = { ...report, ...change(report) } as RunReport;
    expect(() => validateStoredReport(damaged, 'The report of run r')).toThrow(
      `The report of run r is corrupt at ${at} and cannot be shown.`,
    );
  });
});
