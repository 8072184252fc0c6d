import { expect, test } from 'vitest';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { keylessReasons } from '../../model/run/keyless.ts';
import type { RunReport } from '../../model/run/report.ts';
import { always } from '../../ports/table.ts';
import { writeOverride } from '../../store/overrides/override.ts';

const line = (id: string, value: string): object => ({ id, adapter: 'example', op: 'things', things: { [id]: value } });

/** Releases the lines, and then leaves the ledger as the review role gets it. */
async function releasedWithoutKeys(lines: readonly object[]): Promise<Harness> {
  let isReleased = false;
  const harness = createHarness('installation', { overridePorts: () => (isReleased ? { keyless: true } : {}) });
  await answer(harness, await runAwaitingApproval(harness, lines));
  for (const { pk, sk, entries } of harness.memory.items(({ sk }) => sk.startsWith('LEDGER#'))) {
    const shown = (entries as Record<string, unknown>[]).map(({ fingerprint: _fingerprint, ...entry }) => entry);
    await harness.memory.table.write({ pk, sk }, { set: { entries: shown } }, always);
  }
  isReleased = true;
  return harness;
}

async function plan(harness: Harness, lines: readonly object[]): Promise<RunReport> {
  const purpose = { name: 'local-branch-plan', branch: 'x' };
  return harness.report((await runAwaitingApproval(harness, lines, 'two', { intent: 'plan', purpose })).id);
}

const outcomes = ({ lines }: RunReport): (string | undefined)[] =>
  lines.map(({ status, notes }) => notes?.['planned after merge'] ?? status);

test('without keys, a managed resource that differs is neither a change nor drift until the release', async () => {
  const harness = await releasedWithoutKeys([line('same', '1'), line('edited', '1'), line('changed', '1')]);
  harness.provider.edit('edited', 'by hand');
  const report = await plan(harness, [line('same', '1'), line('edited', '1'), line('changed', '2'), line('new', '1')]);
  expect(outcomes(report)).toEqual(['unchanged', keylessReasons.differs, keylessReasons.differs, 'create']);
  expect(report).toMatchObject({ status: 'complete', drift: [] });
  expect(report.lines[2]?.changes).toMatchObject([{ fields: [{ after: { value: '2' } }] }]);
});

test('without keys, a line with accepted drift is planned after the merge', async () => {
  const harness = await releasedWithoutKeys([line('a', '1')]);
  harness.provider.remove('a');
  const by = { name: 'kim', through: 'machine' } as const;
  const times = { at: '2020-01-01T00:00:00.000Z', until: '2999-01-01T00:00:00.000Z' };
  await writeOverride(harness.world(), scopeOf('main', 'production'), 'x', { kind: 'accept', line: 'a', by, ...times });
  expect(outcomes(await plan(harness, [line('a', '1')]))).toEqual([keylessReasons.accepted]);
});
