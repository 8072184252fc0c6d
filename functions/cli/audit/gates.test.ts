import { describe, expect, test } from 'vitest';
import type { Person } from '../../../shared/model/approval/decision.ts';
import { always } from '../../../shared/ports/table.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { freeze, unfreeze } from '../../../shared/store/freezes/freeze.ts';
import { setHold, updateHold } from '../../../shared/store/holds/holds.ts';
import { gateEventsRoot } from '../../../shared/store/receipts/gate-event.ts';
import { sortState } from '../../../shared/store/sides/sort-state.ts';
import { holdKey } from '../../../shared/table/keys.ts';
import { isoNow } from '../../../shared/time/timestamps.ts';
import { answer } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { exported, receipt, recordsIn } from './export.fixture.ts';
import { pushed, withObjects } from './releases.fixture.ts';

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

describe('holds in the audit trail', () => {
  const address = { repository: repository.id, plan: 'main', environment: 'production' };
  const person = (name: string): Person => ({ name, through: 'slack', principal: `U${name}` });
  const now = (harness: Harness): string => origin(harness, '').at;
  const holds = (harness: Harness): Promise<unknown> =>
    setHold(harness.world(), repository.id, {
      ...{ id: 'h1', plan: 'main', environment: 'production', scope: 'main', state: 'active', commit: 'abc1234' },
      cause: { is: 'person', by: person('kim'), reason: '@everyone wrong price' },
      ...{ at: now(harness), authors: ['mona'], refused: [], votes: [] },
    });
  const votes = (harness: Harness, name: string, lifts?: readonly string[]): Promise<unknown> =>
    updateHold(harness.world(), address, 'h1', () => {
      const at = now(harness);
      return {
        votes: [{ person: person(name), at }],
        ...(lifts && { state: 'ended', lifted: { at, by: [...lifts] } }),
      };
    });
  const expiry = (harness: Harness): unknown =>
    harness.memory.items().find(({ sk }) => sk.startsWith('HOLD#'))?.['ttl'];

  test('say who set, voted and lifted, also after the hold has expired [SEC-656]', async () => {
    const harness = createHarness();
    await holds(harness);
    await votes(harness, 'ada');
    await votes(harness, 'sam', ['ada', 'sam']);
    await holds(harness);
    expect(expiry(harness)).toBeTypeOf('number');
    await harness.memory.table.write(holdKey(address, 'h1'), { delete: true }, always);
    const hold = { id: 'h1', cause: 'person', summary: expect.stringContaining('kim stopped commit abc1234') };
    expect(await exported(harness, '--sha', 'abc1234', '--plan', 'main')).toMatchObject([
      { kind: 'hold', triggeredBy: 'kim', through: 'slack', hold: { ...hold, authors: ['mona'] } },
      { kind: 'hold_vote', triggeredBy: 'ada', principal: 'Uada', hold },
      { kind: 'hold_vote', triggeredBy: 'sam', hold },
      { kind: 'hold_lift', status: 'recorded', hold: { ...hold, liftedBy: ['ada', 'sam'] } },
    ]);
    expect(await trail(harness, '--plan', 'other')).toEqual([]);
    const { stdout } = await receipt(harness, ['--export', 'csv']);
    for (const cells of [`"slack","'@everyone wrong price",,"h1","person"`, '"ada; sam"'])
      expect(stdout).toContain(cells);
  });

  test('survive a crash before each record, and do not expire until they have one [SEC-657]', async () => {
    const harness = createHarness();
    const steps = [() => holds(harness), () => votes(harness, 'ada'), () => votes(harness, 'sam', ['sam'])];
    for (const [at, kind] of ['hold', 'vote', 'lift'].entries()) {
      crashAt(harness, kind);
      await expect(steps[at]?.()).rejects.toThrow();
    }
    const all = ['hold @everyone wrong price', 'hold_vote', 'hold_vote', 'hold_lift'];
    expect([await trail(harness), eventKeys(harness).length, expiry(harness)]).toEqual([all, 3, undefined]);
    await holds(harness);
    expect([await trail(harness), eventKeys(harness).length]).toEqual([all, 4]);
  });
});

test('a record says how much of its plan a release covered', async () => {
  const harness = createHarness();
  await answer(harness, await pushed(harness, 'one'));
  const selection = { only: ['stack'], target: ['module.db'], replace: ['a.b'] };
  const extentWith = async (fields: object): Promise<string> => {
    const changed = withObjects(harness, (objects) => ({
      async get(key, version) {
        const found = await objects.get(key, version);
        return found && { ...found, body: JSON.stringify({ ...JSON.parse(found.body), ...fields }) };
      },
    }));
    const [, row = ''] = (await receipt(changed, ['--export', 'csv'])).stdout.split('\r\n');
    return (
      row
        .split(/"(?:verified|broken)",/)[1]
        ?.replace(/[",]+/g, ' ')
        .trim() ?? ''
    );
  };
  expect(await extentWith({})).toBe('whole');
  expect(await extentWith({ selection })).toBe('partial stack module.db a.b');
  expect(await extentWith({ selection: { only: ['smoke'] }, promotion: { verifies: 'r1' } })).toBe(
    'verification smoke r1',
  );
  const ticked = { box: 'repair', digest: 'd', by: 'kim', at: isoNow(harness.clock) };
  expect(await extentWith({ ticked })).toBe('dashboard repair');
});

test('the released columns keep their positions', async () => {
  const { stdout } = await receipt(createHarness(), ['--export', 'csv']);
  expect(stdout.replaceAll('"', '').split(',').slice(0, 27).join(' ')).toBe(
    'time repository plan environment scope kind status commit run round triggered_by digest approved_by rejected_by ' +
      'rejection_reason break_glass allowed_by_rules denied_by_rules hotfix_by hotfix_skipped hotfix_reason ' +
      'upstream_receipt changes error_code error receipt chain',
  );
});
