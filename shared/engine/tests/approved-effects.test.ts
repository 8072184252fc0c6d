/** I14: an approved effect is applied, found already true in its run, or the run fails. */

import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { releaseLine } from '../../../test/support/harness/clusters.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { exitCodeByStatus } from '../../model/run/status/exit-code.ts';
import { stackKind } from '../kinds/stack.ts';
import { appOf, openScope, production } from './cluster.fixture.ts';

describe('a kind that skips an approved change', () => {
  test.each(['unchanged', 'skipped'] as const)('and calls it %s fails the run', async (status) => {
    const { apply, shop } = openScope(production);
    await apply([releaseLine({ a: '1' })]);
    const outcome: JobOutcome = { result: { status, changes: [], outputs: {} } };
    const spy = vi.spyOn(stackKind, 'apply').mockResolvedValue(outcome);
    onTestFinished(() => spy.mockRestore());

    const report = await apply([releaseLine({ a: '2' })]);

    expect(shop().live).toEqual({ a: '1' });
    expect(report).toMatchObject({ status: 'failed', problem: { code: 'NOT_APPLIED' } });
    expect(exitCodeByStatus[report.status]).toBe(1);
  });
});

test('a release without changes needs no evidence', async () => {
  const { apply } = openScope(production);
  await apply([releaseLine({ a: '1' })]);
  const report = await apply([releaseLine({ a: '1' })]);
  expect([report.status, appOf(report)?.status]).toEqual(['complete', 'unchanged']);
});
