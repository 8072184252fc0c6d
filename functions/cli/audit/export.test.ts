import { describe, expect, test } from 'vitest';
import { handleDeadStep } from '../../../shared/dispatch/dead-letter.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import { deliverUntil } from '../../../test/support/harness/deliver-until.ts';
import { gatedReleases } from '../../../test/support/harness/gated-releases.ts';
import { commitOf, createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { isInstalled } from '../../../test/support/installed-tools.ts';
import { about, upgraded } from '../../../test/upgrade/released/upgraded-installation.ts';
import { exported, parseCsv, receipt, recordsIn } from './export.fixture.ts';
import { chainOf, dayMs, preview, pushed, reject, withObjects } from './releases.fixture.ts';

/** On five days: a preview, an approved release, a rejected one, an expired one, and the preview's removal. */
async function week(): Promise<Harness> {
  const harness = createHarness();
  await harness.release(7, 'preview', preview(7, '1'));
  await answer(harness, await pushed(harness, 'approved'));
  await reject(harness, await pushed(harness, 'rejected'), '=1+1, not today');
  await pushed(harness, 'expired');
  await harness.sweep(8 * 24 * 60);
  harness.clock.advance(dayMs);
  await harness.close(7, 'preview');
  return harness;
}

describe('the audit trail', () => {
  test('is in time order, with rejected and expired releases and a closed pull request [SEC-373]', async () => {
    const records = await exported(await week());
    expect(records.map(({ environment, kind, status, chain }) => `${environment} ${kind} ${status} ${chain}`)).toEqual([
      'preview apply complete verified',
      'production apply complete verified',
      'production apply rejected none',
      'production hold recorded none',
      'production apply expired none',
      'preview destroy complete verified',
    ]);
    const change = { line: 'banner', resource: expect.stringContaining('banner') };
    expect(records[1]).toMatchObject({
      repository: 'acme/storefront',
      commit: commitOf('approved'),
      triggeredBy: 'mona',
      digest: expect.stringMatching(/^[0-9a-f]{64}$/),
      decisions: [{ verdict: 'approve', person: 'kim', through: 'github' }],
      changes: [{ ...change, action: 'create', result: 'applied' }],
    });
    expect(records[2]).toMatchObject({
      triggeredBy: 'mona',
      digest: expect.stringMatching(/^[0-9a-f]{64}$/),
      decisions: [{ verdict: 'reject', person: 'kim', reason: '=1+1, not today' }],
      changes: [{ ...change, action: 'update', result: 'not_applied' }],
    });
    expect(records[3]).toMatchObject({ triggeredBy: 'kim', run: records[2]?.run, hold: { cause: 'rejection' } });
    expect(records[5]?.changes).toMatchObject([
      { action: 'delete', resource: expect.stringContaining('pr7'), result: 'applied' },
    ]);
  });

  test('names the rules, the upstream receipt and the hotfix', async () => {
    const harness = await gatedReleases();
    const [staged] = await exported(harness, '--env', 'staging');
    expect(await exported(harness, '--env', 'production')).toMatchObject([
      { status: 'complete', allowedBy: [], upstream: { environment: 'staging', receipt: staged?.receipt } },
      { status: 'complete', allowedBy: ['banners'], decisions: [], digest: expect.any(String) },
      { status: 'rejected' },
      { kind: 'hold', hold: { cause: 'rejection' } },
      { status: 'expired' },
      { status: 'failed', denials: [{ rule: 'no debugging' }], error: { code: 'RULE_DENIED' } },

      { status: 'complete', hotfixes: [{ by: 'kim', reason: 'Checkout is down', skipped: ['order'] }] },
      { kind: 'hold_lift', hold: { cause: 'rejection', liftedBy: ['kim'] } },
    ]);
    const { stdout } = await receipt(harness, ['--export', 'csv', '--env', 'production']);
    for (const cells of ['"no debugging"', '"banners"', '"kim","order","Checkout is down"', `"${staged?.receipt}"`])
      expect(stdout).toContain(cells);
  });

  test('has a release that crashed for good', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', preview(7, '1'));
    const run = await harness.event('opened', 7, 'one');
    harness.bucket.faults.fail(({ op, key }) => op === 'put' && key.startsWith('receipts/'), new Error('died'), 1);
    await deliverUntil(harness, () =>
      harness.memory.items().some(({ phase, item }) => item === 'run' && phase === 'settling'),
    );
    harness.clock.advance(60_000);
    await handleDeadStep(harness.world(), { format: 1, run, group: '7101' });
    await harness.sweep();
    expect(await exported(harness)).toMatchObject([{ run, status: 'failed', chain: 'none' }]);
  });

  test('keeps a renamed plan’s receipts, which its file selects', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', preview(7, '1'));
    putPolicy(harness, JSON.stringify({ version: 1, plans: [{ name: 'shop', path: 'release.plan.yaml' }] }));
    harness.clock.advance(dayMs);
    harness.pull(7, 'two', preview(7, '2'));
    await harness.event('synchronize', 7, 'two');
    await harness.quiet();
    const plansOf = async (...flags: string[]) => new Set((await exported(harness, ...flags)).map(({ plan }) => plan));
    expect(await plansOf()).toEqual(new Set(['main', 'shop']));
    expect(await plansOf('--plan', 'release.plan.yaml')).toEqual(new Set(['main', 'shop']));
    expect(await plansOf('--plan', 'shop')).toEqual(new Set(['shop']));
  });

  test('is narrowed by a period that includes its start but not its end, and by the scope flags', async () => {
    const harness = await week();
    const [, approved = '', , , expired = ''] = (await exported(harness)).map(({ time }) => time);
    const statuses = async (...flags: string[]) => (await exported(harness, ...flags)).map(({ status }) => status);
    expect(await statuses('--since', approved, '--until', expired)).toEqual(['complete', 'rejected', 'recorded']);
    expect(await statuses('--until', approved.slice(0, 10))).toEqual(['complete']);
    expect(await statuses('--until', approved.replace('Z', '-00:01'))).toEqual(['complete', 'complete']);
    expect(await statuses('--since', '25h')).toEqual(['expired', 'complete']);
    expect(await statuses('--env', 'production')).toEqual(['complete', 'rejected', 'recorded', 'expired']);
    expect((await receipt(harness, ['--export', 'jsonl', '--env', 'prod'])).notes).toEqual([
      'No record names the environment prod. The trail has: preview, production.',
      'Exported 0 records.',
    ]);
    expect(await statuses('--branch', 'main')).toHaveLength(4);
    expect(await statuses('--pr', '7')).toHaveLength(2);
    expect(await statuses('--sha', commitOf('rejected').slice(0, 7))).toEqual(['rejected', 'recorded']);
    expect(await receipt(harness, ['--export', 'jsonl', '--since', '2099-01-01'])).toMatchObject({
      exit: 0,
      stdout: '',
      notes: ['Exported 0 records from 2099-01-01T00:00:00.000Z.'],
    });
  });

  test.each([
    ['--export csv --since yesterday', 'is not a valid date'],
    ['--export csv --since 2027-02-30', 'is not a valid date'],
    ['--export csv --until 2027-01-31T09:00', 'is not a valid date'],
    ['--export csv --since 2027-01-31 --until 2027-01-31', 'The period is empty'],
    ['--export xlsx', 'jsonl, csv'],
    ['--since 30d', 'need --export'],
    ['--export csv --json', 'cannot be combined'],
    ['5d41402abc4b --export csv', 'cannot be combined'],
  ])('refuses %s', (flags, message) => expect(receipt(createHarness(), flags.split(' '))).rejects.toThrow(message));

  test('reads a few receipts at a time, and none of a scope that was idle in the period', async () => {
    const harness = createHarness();
    await harness.release(8, 'old', preview(8, '1'));
    harness.clock.advance(10 * dayMs);
    for (let push = 0; push < 20; push++) await harness.release(7, `push ${push}`, preview(7, String(push)));
    const reading = { now: 0, most: 0, keys: new Set<string>() };
    const counted = withObjects(harness, (objects) => ({
      get(key, version) {
        reading.keys.add(key);
        reading.most = Math.max(reading.most, ++reading.now);
        return objects.get(key, version).finally(() => reading.now--);
      },
    }));
    const commits = (await exported(counted, '--since', '1d')).map(({ commit }) => commit);
    expect(commits).toEqual(Array.from({ length: 20 }, (_, push) => commitOf(`push ${push}`)));
    expect(reading.most).toBeLessThanOrEqual(8);
    expect(reading.keys).not.toContain(chainOf('preview/pr-8'));
  });

  test('holds no value of a resource, and masks a secret that only the CLI knows [SEC-374]', async () => {
    const harness = createHarness();
    await answer(harness, await pushed(harness, 'canary-value'));
    await reject(harness, await pushed(harness, 'two'), 'leaks a"canary,secret and https://app:canary-pw@db.example');
    const redactor = createRedactor();
    redactor.registerEnvironment({ API_TOKEN: 'a"canary,secret' });
    for (const format of ['jsonl', 'csv']) {
      const { stdout } = await receipt(harness, ['--export', format], redactor);
      expect(stdout).toContain('leaks');
      expect(stdout).not.toContain('canary');
    }
  });

  if (isInstalled('python3'))
    test('is the same in CSV', async () => {
      const harness = await week();
      const [header = [], ...rows] = parseCsv((await receipt(harness, ['--export', 'csv'])).stdout);
      expect(rows.map((row) => row.length)).toEqual(Array(6).fill(header.length));
      const records = rows.map((row) => Object.fromEntries(header.map((name, at) => [name, row[at]])));
      expect(records).toMatchObject(
        (await exported(harness)).map(({ time, run, status, chain }) => ({ time, run, status, chain })),
      );
      expect(records[1]).toMatchObject({
        approved_by: 'kim (github)',
        changes: expect.stringMatching(/^banner: create/),
      });
      expect(records[2]).toMatchObject({ rejected_by: 'kim (github)', rejection_reason: "'=1+1, not today" });
    });

  test.each(about)('has every receipt that 0.1.0 wrote: %s', async (story) => {
    const { harness, recorded } = await upgraded(story, 200);
    const links = Object.entries(recorded.objects).flatMap(([key, bodies]) =>
      /^receipts\/7101\/.*\/latest\.json$/.test(key) ? bodies : [],
    );
    const result = await receipt(harness, ['--export', 'jsonl']);
    expect(result.exit).toBe(0);
    expect(
      recordsIn(result)
        .map(({ run, status, chain }) => `${run} ${status} ${chain}`)
        .sort(),
    ).toEqual(
      links
        .map((body) => JSON.parse(body))
        .map(({ run, status }) => `${run} ${status} verified`)
        .sort(),
    );
  });
});
