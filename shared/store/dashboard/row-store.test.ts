import { expect, test } from 'vitest';
import { createHarness, repository } from '../../../test/support/harness/harness.ts';
import { readRows, updateRow } from './row-store.ts';

test('two updates of a row at once are both kept', async () => {
  const ports = createHarness().world();
  const source = { run: 'one', commit: 'abc', asOf: { fence: 1, at: '2026-03-01T00:00:00.000Z' } };
  const pending = { ...source, digest: 'def', counts: {}, changes: [] };
  const drift = { ...source, digest: 'ghi', counts: {}, resources: [] };
  const at = { repository, plan: 'main', environment: 'preview' };
  await Promise.all([{ pending }, { drift }].map((part) => updateRow(ports, at, (before) => ({ ...before, ...part }))));
  expect(await readRows(ports.table, repository.id)).toMatchObject([{ pending, drift }]);
});
