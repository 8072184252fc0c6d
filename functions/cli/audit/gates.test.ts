import { describe, expect, test } from 'vitest';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { freeze, unfreeze } from '../../../shared/store/freezes/freeze.ts';
import { gateEventsRoot } from '../../../shared/store/receipts/gate-event.ts';
import { sortState } from '../../../shared/store/sides/sort-state.ts';
import { isoNow } from '../../../shared/time/timestamps.ts';
import { answer } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { exported, receipt, recordsIn } from './export.fixture.ts';
import { pushed } from './releases.fixture.ts';

function origin(harness: Harness, start: string): Parameters<typeof unfreeze>[3] {
  harness.clock.advance(1000);
  return { by: { name: 'kim', through: 'aws', principal: 'arn:kim' }, start, at: isoNow(harness.clock) };
}
const freezes = (harness: Harness, reason: string, environment = 'production'): Promise<unknown> =>
  freeze(harness.world(), repository.id, environment, origin(harness, reason), '2h', reason);
const unfreezes = (harness: Harness): Promise<void> =>
  unfreeze(harness.world(), repository.id, 'production', origin(harness, 'unfreeze'));

const eventKeys = (harness: Harness): string[] => harness.bucket.keys().filter((key) => key.startsWith(gateEventsRoot));
const trail = async (harness: Harness, ...flags: string[]): Promise<string[]> =>
  (await exported(harness, ...flags)).map(({ kind, reason = '' }) => `${kind} ${reason}`.trim());
const crashAt = (harness: Harness, kind: string): void =>
  void harness.bucket.faults.fail(({ op, key }) => op === 'put' && key.includes(`/${kind}-`), new Error('died'), 1);

describe('freezes in the audit trail', () => {
  test('stand between the releases, also once they are replaced or lifted [SEC-650]', async () => {
    const harness = createHarness();
    await freezes(harness, 'year end');
    await freezes(harness, 'incident');
    await unfreezes(harness);
    await answer(harness, await pushed(harness, 'one'));
    await freezes(harness, 'load test', 'staging');
    const production = ['freeze year end', 'freeze incident', 'unfreeze', 'apply'];
    expect(await trail(harness)).toEqual([...production, 'freeze load test']);
    expect(await trail(harness, '--env', 'production', '--plan', 'main', '--branch', 'main')).toEqual(production);
    expect(await trail(harness, '--since', '1h')).toEqual(['apply', 'freeze load test']);
    expect(await trail(harness, '--pr', '7')).toEqual([]);
    const [first] = await exported(harness);
    expect(first).toMatchObject({ status: 'recorded', plan: '*', triggeredBy: 'kim', through: 'aws', changes: [] });
    expect(Date.parse(first?.until ?? '') - Date.parse(first?.time ?? '')).toBe(2 * 3_600_000);
  });

  test('appear once after a repeated command, and not for an unfreeze that changed nothing', async () => {
    const harness = createHarness();
    await unfreezes(harness);
    await freezes(harness, 'year end');
    await freezes(harness, 'year end');
    expect(await trail(harness)).toEqual(['freeze year end']);
  });

  test('survive a crash before their record, which the next command then writes [SEC-651]', async () => {
    const harness = createHarness();
    crashAt(harness, 'freeze');
    await expect(freezes(harness, 'year end')).rejects.toThrow();
    expect(eventKeys(harness)).toEqual([]);
    expect(await trail(harness)).toEqual(['freeze year end']);
    crashAt(harness, 'unfreeze');
    await expect(unfreezes(harness)).rejects.toThrow();
    await freezes(harness, 'incident');
    expect(eventKeys(harness)).toHaveLength(3);
    expect(await trail(harness)).toEqual(['freeze year end', 'unfreeze', 'freeze incident']);
  });

  test('carry no formula and no known secret [SEC-652]', async () => {
    const harness = createHarness();
    await freezes(harness, '=SUM(1) canary-secret');
    const redactor = createRedactor();
    redactor.registerEnvironment({ API_TOKEN: 'canary-secret' });
    const [csv, jsonl] = await Promise.all(['csv', 'jsonl'].map((as) => receipt(harness, ['--export', as], redactor)));
    expect(csv?.stdout).toContain(`"aws","'=SUM(1) `);
    expect(`${csv?.stdout}${jsonl?.stdout}`).not.toContain('canary');
  });

  test('fail the export if they are damaged or overwritten', async () => {
    const harness = createHarness();
    await freezes(harness, 'year end');
    const [key = ''] = eventKeys(harness);
    harness.bucket.plant(key, harness.bucket.bodies(key).join().replace('kim', 'sam'));
    harness.clock.advance(1000);
    harness.bucket.plant(key.replace('.json', '0.json'), '{"format":2}');
    const result = await receipt(harness, ['--export', 'jsonl']);
    expect(result).toMatchObject({ exit: 1, problem: { message: expect.stringContaining('2 faults') } });
    expect(recordsIn(result)).toMatchObject([{ triggeredBy: 'kim' }, { status: 'unreadable' }]);
  });

  test('go to their environment’s side when a database gets roles', async () => {
    const harness = createHarness();
    for (const environment of ['preview', 'production']) await freezes(harness, 'year end', environment);
    const sorted = sortState({ items: [], objects: [] }, (id, name) => id === repository.id && name === 'production');
    expect(eventKeys(harness).sort().flatMap(sorted.object)).toEqual(['preview', 'production']);
  });
});

test('the released columns keep their positions', async () => {
  const { stdout } = await receipt(createHarness(), ['--export', 'csv']);
  expect(stdout.replaceAll('"', '').split(',').slice(0, 27).join(' ')).toBe(
    'time repository plan environment scope kind status commit run round triggered_by digest approved_by rejected_by ' +
      'rejection_reason break_glass allowed_by_rules denied_by_rules hotfix_by hotfix_skipped hotfix_reason ' +
      'upstream_receipt changes error_code error receipt chain',
  );
});
