import { describe, expect, it } from 'vitest';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import type { Row } from '../../store/dashboard/row.ts';
import type { Findings, LineFinding } from '../../store/scans/findings.ts';
import { bodyNow, harnessWithDashboard, pushed, rowsNow } from './dashboard.fixture.ts';
import { recordScanOnDashboard } from './record-scan.ts';

const line = (id: string, resources: LineFinding['resources'], more: Partial<LineFinding> = {}): LineFinding => ({
  id,
  adapter: 'example',
  op: 'things',
  looked: 'yes',
  resources,
  deeds: [],
  ...more,
});
const drifted = (label: string): LineFinding['resources'][number] => ({
  key: label,
  label,
  address: label,
  drifted: 'changed',
  change: {
    key: label,
    kind: 'update',
    label,
    fields: [
      { path: 'value', before: { state: 'literal', value: 'by hand' }, after: { state: 'literal', value: 'one' } },
    ],
  },
  firstSeen: '2026-01-06T08:00:00.000Z',
});
const findings = (
  run: string,
  fence: number,
  at: string,
  lines: readonly LineFinding[],
  more: Partial<Findings> = {},
): Findings => ({
  run,
  repository,
  plan: 'main',
  environment: 'staging',
  scope: 'main',
  commit: 'f'.repeat(40),
  by: 'schedule',
  startedAt: at,
  endedAt: at,
  asOf: { fence, at },
  lines,
  beside: [],
  ...more,
});
const found = async (harness: Harness, ...all: readonly Findings[]): Promise<Row> => {
  for (const one of all) await recordScanOnDashboard(harness.world(), { scan: { onDashboard: true } }, one);
  return rowsNow(harness)[0] as Row;
};
const repair = (digest: string) => ({ repair: { digest: digest.repeat(64), lines: [] } });
const [early, late] = ['2026-01-06T08:00:00.000Z', '2026-01-06T09:00:00.000Z'];

describe('recording a scan', () => {
  it.each(['plan', 'line'])('shows the failed %s’s own advice', async (scope) => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', [{ id: 'a', things: { x: '1' } }]);
    const problem = { code: 'POLICY_DENIED', message: 'The host is private.', hint: 'Run it in CI.' } as const;
    const failed = line('a', [], { looked: 'failed', failed: { step: 'preview', problem, times: 1, since: early } });

    await found(harness, findings('scan', 9, late, [], scope === 'plan' ? { problem } : { lines: [failed] }));
    await harness.quiet();

    expect(bodyNow(harness)).toContain('The host is private. **Next:** Run it in CI.');
  });

  it('shows the failure that blocked the other lines', async () => {
    const lines = (['DEPENDENCY_BLOCKED', 'PROVIDER_AUTH'] as const).map((code, index) =>
      line(`line${index}`, [], {
        looked: 'failed',
        failed: { step: 'preview', problem: { code, message: code }, times: 1, since: early },
      }),
    );
    const row = await found(createHarness(), findings('s1', 1, early, lines));
    expect(row.failed).toMatchObject({ line: 'line1', code: 'PROVIDER_AUTH' });
  });

  it('stores expected and live values with the detection time', async () => {
    const row = await found(createHarness(), findings('s1', 1, early, [line('a', [drifted('x')])], repair('a')));
    expect(row.drift).toMatchObject({
      digest: 'a'.repeat(64),
      counts: { changed: 1 },
      resources: [
        {
          line: 'a',
          label: 'x',
          kind: 'changed',
          firstSeen: early,
          fields: [{ path: 'value', before: 'one', after: 'by hand' }],
        },
      ],
    });
  });

  it('never replaces newer findings, despite clock skew (I11)', async () => {
    const harness = createHarness();
    const newer = findings('s2', 2, early, [line('a', [])]);
    expect(
      (await found(harness, newer, findings('s1', 1, late, [line('a', [drifted('x')])], repair('a')))).drift,
    ).toBeUndefined();
    expect((await found(harness, findings('s3', 2, late, [line('a', [drifted('x')])], repair('a')))).drift?.run).toBe(
      's3',
    );
  });

  it('keeps the run id of unchanged drift so that its checkbox stays valid', async () => {
    const harness = createHarness();
    const first = findings('s1', 1, early, [line('a', [drifted('x')])], repair('a'));
    expect((await found(harness, first, { ...first, run: 's2', asOf: { fence: 1, at: late } })).drift?.run).toBe('s1');
    expect(
      (await found(harness, { ...first, run: 's3', asOf: { fence: 1, at: late }, ...repair('b') })).drift?.run,
    ).toBe('s3');
  });

  it('keeps the row and counts the failure when a read fails', async () => {
    const harness = createHarness();
    const problem = { code: 'PROVIDER_TIMEOUT', message: 'nothing came' } as const;
    const failed = line('a', [drifted('x')], {
      looked: 'failed',
      failed: { step: 'check', problem, times: 3, since: early },
    });
    const row = await found(
      harness,
      findings('s1', 1, early, [line('a', [drifted('x')])], repair('a')),
      findings('s2', 1, late, [failed], repair('a')),
    );
    expect(row.drift?.digest).toBe('a'.repeat(64));
    expect(row.check).toMatchObject({ code: 'PROVIDER_TIMEOUT', times: 3, since: early });
    const broken = findings('s3', 1, '2026-01-06T10:00:00.000Z', [], {
      problem: { code: 'PLAN_MISSING', message: 'There is no plan file.' },
    });
    expect(await found(harness, broken)).toMatchObject({
      failed: { code: 'PLAN_MISSING' },
      drift: { digest: 'a'.repeat(64) },
    });
  });

  it('keeps pending changes of a busy line until every line is scanned', async () => {
    const harness = createHarness();
    const { drifted: _drifted, ...wanted } = drifted('x');
    const pending = line('a', [{ ...wanted, pending: true }]);
    const first = findings('s1', 1, early, [pending, line('b', [])], { apply: { digest: 'c'.repeat(64), lines: [] } });
    const busy = await found(
      harness,
      first,
      findings('s2', 1, late, [line('a', [], { looked: 'busy' }), line('b', [])]),
    );
    expect(busy).toMatchObject({ pending: { run: 's1', digest: 'c'.repeat(64) }, lastRead: { run: 's1' } });
    const seen = await found(harness, findings('s3', 1, late, [line('a', []), line('b', [])]));
    expect(seen).toMatchObject({ lastRead: { run: 's3' } });
    expect(seen.pending).toBeUndefined();
  });

  it('of some lines keeps pending changes and updates drift only if it covers all of it', async () => {
    const harness = createHarness();
    await found(harness, findings('s1', 1, early, [line('a', [drifted('x')]), line('b', [drifted('y')])], repair('a')));
    const partly = await found(harness, findings('s2', 1, late, [line('a', [])], { partial: true }));
    expect(partly.drift?.counts).toEqual({ changed: 2 });
    const all = await found(
      harness,
      findings('s3', 1, late, [line('a', []), line('b', [drifted('y')])], { partial: true, ...repair('b') }),
    );
    expect(all.drift).toMatchObject({ counts: { changed: 1 }, digest: 'b'.repeat(64) });
  });

  it('counts a drifted resource with pending changes only under Apply', async () => {
    const both = { ...drifted('x'), pending: true as const };
    const boxes = { ...repair('a'), apply: { digest: 'c'.repeat(64), lines: [] } };
    const row = await found(createHarness(), findings('s1', 1, early, [line('a', [both, drifted('y')])], boxes));
    expect(row.drift).toMatchObject({ counts: { changed: 1 }, resources: [{ label: 'y' }] });
    expect(row.pending?.changes).toMatchObject([
      { line: 'a', change: { label: 'x' }, drifted: 'changed', firstSeen: early },
    ]);
  });

  it('of some lines merges drift into pending changes, or marks the row uncertain', async () => {
    const harness = createHarness();
    const { drifted: _drifted, firstSeen: _firstSeen, ...wanted } = drifted('x');
    const boxes = { apply: { digest: 'c'.repeat(64), lines: [] } };
    await found(harness, findings('s1', 1, early, [line('a', [{ ...wanted, pending: true }])], boxes));
    const both = line('a', [{ ...drifted('x'), pending: true }]);
    expect((await found(harness, findings('s2', 1, late, [both], { partial: true }))).pending).toMatchObject({
      digest: 'c'.repeat(64),
      changes: [{ change: { label: 'x' }, drifted: 'changed', firstSeen: early }],
    });
    const clean = line('a', [{ ...wanted, pending: true }]);
    const again = await found(harness, findings('s3', 1, late, [clean], { partial: true }));
    expect(again.pending?.changes[0]).not.toHaveProperty('drifted');
    const nobodyLooked = await found(createHarness(), findings('s4', 1, late, [both], { partial: true }));
    expect(nobodyLooked).toMatchObject({ unsure: true, drift: { resources: [{ label: 'x' }] } });
    expect(nobodyLooked.drift).not.toHaveProperty('digest');
  });

  it('stores nothing without a dashboard', async () => {
    const harness = createHarness();
    await recordScanOnDashboard(
      harness.world(),
      { scan: {} },
      findings('s1', 1, early, [line('a', [drifted('x')])], repair('a')),
    );
    expect(harness.memory.items()).toEqual([]);
  });
});
