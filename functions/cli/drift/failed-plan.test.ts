import { expect, test } from 'vitest';
import { enableDashboard, pushed } from '../../../shared/reporting/dashboard/dashboard.fixture.ts';
import { startScan } from '../../../shared/store/scans/start-scan.ts';
import { readFindings } from '../../../shared/store/scans/store-findings.ts';
import { commitOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import { createStackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { failIfUnread } from './all-plans.ts';
import { documentOfScan } from './scan-document.ts';
import { notesOf } from './text.ts';

test('a scan that fell back to a stack’s state says so, and fails a scheduled job', async () => {
  const stacks = createStackHarness();
  const { harness } = stacks;
  enableDashboard(harness, '{drift: {enabled: true}, stacks: {}}');
  await pushed(harness, 'one', [stackLine('net', { a: '1' })]);
  const of = { member: 'net', engine: 'terraform', node: null, observedAt: '2026-01-01T00:00:00Z' } as const;
  stacks.instead = () => ({
    format: 1,
    did: 'failed',
    cause: 'plan-failed',
    message: 'The plan failed.',
    toolOutput: 'CANARY',
    diagnostics: [],
    drift: [{ ...of, address: 'thing.a', read: 'state', status: 'recorded', fellBackFrom: 'plan' }],
  });
  const id = await startScan(harness.world(), {
    repository,
    plan: { name: 'main', path: planPath },
    environment: 'staging',
    commit: commitOf('one'),
    scan: { by: 'schedule', slot: 'first' },
  });
  await harness.quiet();
  const run = await harness.run(String(id));
  const scan = { run, findings: await readFindings(harness.world(), run) };
  const document = documentOfScan(scan, { read: 'live-read' }, '0.0.0');
  const ofLine = (line: string) => documentOfScan(scan, { read: 'live-read', resource: line, line }, '0.0.0');
  expect(ofLine('net').records).toEqual(document.records);
  expect(() => ofLine('nte')).toThrow('`nte` matches no line');
  expect(notesOf(document).join()).toMatch(/stack `net` failed.*The plan failed.*lockkeeper run output/);
  expect(JSON.stringify(document)).not.toContain('CANARY');
  const passed = { exit: 0, document: { ...document }, text: () => '' };
  expect(failIfUnread(passed)).toMatchObject({
    exit: 1,
    problem: { code: 'DRIFT_NOT_READ' },
  });
});
