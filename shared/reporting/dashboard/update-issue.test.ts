import { describe, expect, it } from 'vitest';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { commitOf, openWorkbench, repository } from '../../../test/support/ports/workbench.ts';
import { setFreeze } from '../../approvals/set-freeze.ts';
import { RetryLater } from '../../errors/retry-later.ts';
import { formatCheckboxMarker, parseCheckboxes } from '../../model/dashboard/marker.ts';
import { policyFrom } from '../../policy/read.ts';
import { markDashboardDirty } from '../../store/dashboard/mark-dirty.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import {
  benchWithBoard,
  bodyNow,
  boxesNow,
  edited,
  issueNow,
  pushed,
  rowsNow,
  setPolicy,
  theIssue,
  ticking,
  ticksNow,
  told,
} from './dashboard-bench.fixture.ts';
import { countIssueWrite, nextWriteAt } from './rate-limit.ts';
import { updateDashboardIssue } from './update-issue.ts';

const changes = [{ id: 'a', things: { x: '1' } }];

describe('the dashboard issue', () => {
  it('is not created unless policy enables it (R2.30)', async () => {
    const bench = openWorkbench('deployed');
    await bench.push('one', changes);
    await bench.quiet();
    expect(bench.code.issues.kept).toEqual([]);
    expect(bench.memory.items().filter(({ pk }) => pk.startsWith('DASH#'))).toEqual([]);
  });

  it('is created by the first push and shows the row in sync', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    expect(rowsNow(bench)).toMatchObject([{ plan: 'main', environment: 'staging', applied: { by: 'mona' } }]);
    expect(bodyNow(bench)).toContain('### In sync (1)\n\n**`main` in `staging`**');
    expect(issueNow(bench)).toMatchObject({ number: theIssue(bench).number });
    expect(issueNow(bench).dirty).toBeUndefined();
    expect(bench.code.issues.kept).toHaveLength(1);
  });

  it('shows a failed run until the next success', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    await pushed(bench, 'two', [{ id: 'a', op: 'nonsense' }]);
    expect(bodyNow(bench)).toContain('### Plan failed (1)\n\n**`main` in `staging`** · `OP_UNKNOWN`');
    await pushed(bench, 'three', changes);
    expect(bodyNow(bench)).toContain('### In sync (1)');
  });

  it('shows a plan awaiting approval as pending, with a matching checkbox', async () => {
    const bench = benchWithBoard('{protected: true}');
    await pushed(bench, 'one', changes);
    expect(bodyNow(bench)).toContain('### Pending (1)');
    expect(bodyNow(bench)).toMatch(/1 to create · as of commit .* · run `\w{12}` is waiting for approval/);
    const [row] = rowsNow(bench);
    expect(boxesNow(bench).find(({ marker }) => marker.box === 'apply')?.marker).toMatchObject({
      digest: row?.pending?.digest,
      plan: 'main',
      environment: 'staging',
    });
  });

  it('is restored after manual edits', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const body = bodyNow(bench);
    for (const change of [() => '', (now: string) => now.slice(0, 60), (now: string) => `${now}\r\nhello`, (now: string) => now.replace('In sync', 'Broken')]) {
      await edited(bench, 'kim', change);
      await bench.quiet();
      expect(bodyNow(bench)).toBe(body);
    }
  });

  it('is not rewritten when unchanged', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const { writes } = bench.code.issues;
    await markDashboardDirty(bench.world(), repository);
    await bench.quiet();
    expect(bench.code.issues.writes).toBe(writes);
    expect(issueNow(bench).dirty).toBeUndefined();
  });

  it('shows a notice when disabled and is reused when enabled again', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const { number } = theIssue(bench);
    setPolicy(bench, '{}', '{enabled: false}');
    await pushed(bench, 'two', changes);
    expect(bodyNow(bench)).toMatch(/\*\*This dashboard is disabled\*\* as of 2026-\d\d-\d\d \d\d:\d\d UTC and .* `lockkeeper.yaml` on `main`/);
    expect(boxesNow(bench)).toEqual([]);
    const { writes } = bench.code.issues;
    await pushed(bench, 'three', changes);
    await markDashboardDirty(bench.world(), repository);
    await bench.quiet();
    expect(bench.code.issues.writes).toBe(writes);
    setPolicy(bench, '{}');
    await pushed(bench, 'four', changes);
    expect(bodyNow(bench)).toContain('### In sync (1)');
    expect(theIssue(bench).number).toBe(number);
    expect(issueNow(bench)).not.toHaveProperty('off');
  });

  it('finishes active requests before showing the disabled notice', async () => {
    const bench = benchWithBoard();
    bench.code.people.set('mona', 'write');
    await pushed(bench, 'one', changes);
    await edited(bench, 'mona', ticking('rescan'));
    await bench.deliver(bench.queues.take() as Queued);
    bench.clock.advance(5000);
    await updateDashboardIssue(bench.world(), repository.id);
    expect(ticksNow(bench)).toMatchObject([{ box: 'rescan', state: 'asked' }]);
    setPolicy(bench, '{}', '{enabled: false}');
    await markDashboardDirty(bench.world(), repository);
    bench.clock.advance(5000);
    await updateDashboardIssue(bench.world(), repository.id);
    expect(bodyNow(bench)).toContain('[x] Rescan all');
    await bench.quiet();
    expect(ticksNow(bench)).toMatchObject([{ box: 'rescan', state: 'done' }]);
    bench.clock.advance(120_000);
    await bench.quiet();
    expect(bodyNow(bench)).toContain('This dashboard is disabled');
  });

  it('stops polling for an open request after an hour when turned off, and stays marked for the sweep', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    await edited(bench, 'mona', ticking('rescan'));
    await bench.deliver(bench.queues.take() as Queued);
    bench.clock.advance(5000);
    await updateDashboardIssue(bench.world(), repository.id);
    setPolicy(bench, '{}', '{enabled: false}');
    await markDashboardDirty(bench.world(), repository);
    for (const [minutes, requeued] of [
      [59, 1],
      [2, 0],
    ] as const) {
      const sent = bench.queues.sent.length;
      bench.clock.advance(minutes * 60_000);
      await updateDashboardIssue(bench.world(), repository.id);
      expect(bench.queues.sent.length - sent).toBe(requeued);
    }
    expect(issueNow(bench).dirty).toBeDefined();
  });

  it('shows scans in progress and drops finished runs', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const plan = { name: 'main', path: 'release.plan.yaml' };
    const id = await startScan(bench.world(), { repository, plan, environment: 'staging', commit: commitOf('one'), scan: { by: 'person', slot: 's' } });
    await bench.memory.table.write({ pk: `RUN#${id}`, sk: 'META' }, { set: { board: true } }, { is: 'always' });
    const begun = bench.queues.take() as Queued;
    await bench.memory.table.write(
      { pk: 'DASH#7101', sk: 'ROW#main#staging' },
      { set: { open: { run: 'gone', kind: 'destroy', commit: 'c', startedAt: 's' } } },
      { is: 'always' },
    );
    await markDashboardDirty(bench.world(), repository);
    await bench.quiet();
    expect(bodyNow(bench)).toContain('(read-only) · scanning `main` in `staging`');
    expect(rowsNow(bench)[0]).not.toHaveProperty('open');
    bench.queues.deliver(begun);
    await bench.quiet();
    expect(bodyNow(bench)).not.toContain('scanning');
  });

  it('is reopened when closed and recreated when deleted', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const { number } = theIssue(bench);
    bench.code.issues.close(number);
    await told(bench, 'kim', 'closed');
    await bench.quiet();
    expect(theIssue(bench)).toMatchObject({ number, open: true });
    await told(bench, 'kim', 'deleted');
    bench.code.issues.remove(number);
    await bench.quiet();
    expect(theIssue(bench).number).toBe(number + 1);
    expect(bodyNow(bench)).toContain('### In sync (1)');
  });

  it('is the open one with the lowest number of several, and the others are closed', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const { number } = theIssue(bench);
    const { issues } = bench.code.issues;
    await issues.create(repository, { title: 'Another', body: bodyNow(bench), label: 'lockkeeper', marker: /x/ });
    await bench.memory.table.write({ pk: 'DASH#7101', sk: 'ISSUE' }, { remove: ['number'] }, { is: 'always' });
    await markDashboardDirty(bench.world(), repository);
    await bench.quiet();
    expect(bench.code.issues.kept.map(({ open }) => open)).toEqual([true, false]);
    expect(issueNow(bench).number).toBe(number);
  });

  it('must have been created by the App', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const other = bench.code.issues.open('mallory', 'lockkeeper', bodyNow(bench));
    await bench.happens({ format: 7, event: 'issues', action: 'edited', repository, sender: { login: 'mallory', type: 'User' }, issue: { number: other } });
    await bench.memory.table.write({ pk: 'DASH#7101', sk: 'ISSUE' }, { remove: ['number'] }, { is: 'always' });
    await markDashboardDirty(bench.world(), repository);
    await bench.quiet();
    expect(issueNow(bench).number).toBe(theIssue(bench).number);
    expect(issueNow(bench).number).not.toBe(other);
  });

  it('is left untouched if a newer version wrote it, even after a user edit', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const newer = bodyNow(bench).replace('v="1"', 'v="2"').replace('In sync', 'Something new');
    await bench.code.issues.issues.write(repository, theIssue(bench).number, { body: newer });
    await edited(bench, 'kim', () => newer);
    await bench.quiet();
    expect(bodyNow(bench)).toBe(newer);
    await edited(bench, 'kim', () => `${newer}.`);
    await bench.quiet();
    expect(bodyNow(bench)).toBe(`${newer}.`);
  });

  it('ignores a marker version raised by a user (I7)', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const body = bodyNow(bench);
    await edited(bench, 'kim', (now) => now.replace('v="1"', 'v="2"'));
    await bench.quiet();
    expect(bodyNow(bench)).toBe(body);
  });

  it('reports disabled issues without blocking runs', async () => {
    const bench = benchWithBoard();
    bench.code.issues.off = true;
    await pushed(bench, 'one', changes);
    expect(bench.provider.names()).toEqual(['x=1']);
    expect(issueNow(bench).problem).toMatchObject({ code: 'ISSUES_OFF' });
    bench.code.issues.off = false;
    await markDashboardDirty(bench.world(), repository);
    await bench.quiet();
    expect(issueNow(bench).problem).toBeUndefined();
    expect(bodyNow(bench)).toContain('### In sync (1)');
  });

  it('is written at most once in three seconds, however much changes', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const at: number[] = [];
    bench.code.issues.onCall = (call) => void (call === 'write' && at.push(bench.clock.now()));
    for (let count = 0; count < 20; count += 1) {
      bench.code.issues.edit(theIssue(bench).number, 'kim', (body) => `${body}${count}`);
      await told(bench);
      bench.clock.advance(400);
    }
    await bench.quiet();
    expect(at.length).toBeGreaterThan(0);
    expect(at.slice(1).every((one, index) => one - (at[index] ?? 0) >= 3000)).toBe(true);
    expect(at.length).toBeLessThanOrEqual(4);
  });

  it('shows a freeze until it ends', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const policy = policyFrom('version: 1\nenvironments: {staging: {}}\n');
    const word = (start: string) => ({ by: { name: 'ada', through: 'github' as const }, start, at: new Date(bench.clock.now()).toISOString() });
    await setFreeze(bench.world(), { policy, repository, environment: 'staging' }, { until: '2h', reason: 'the fair' }, word('freeze'));
    await bench.quiet();
    expect(bodyNow(bench)).toMatch(/\n🧊 `staging` is frozen until [-0-9: ]+ UTC by `ada`: the fair\.\n/);
    await setFreeze(bench.world(), { policy, repository, environment: 'staging' }, 'thaw', word('thaw'));
    await bench.quiet();
    expect(bodyNow(bench)).not.toContain('🧊');
  });

  it('stays unchanged without crashing while the policy is invalid', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const body = bodyNow(bench);
    setPolicy(bench, '{nonsense: 1}');
    await edited(bench, 'kim', () => 'gone');
    await bench.quiet();
    expect(bodyNow(bench)).toBe('gone');
    expect(bench.logged.filter(({ message }) => / died$/.test(message))).toEqual([]);
    setPolicy(bench, '{}');
    await edited(bench, 'kim', () => 'gone again');
    await bench.quiet();
    expect(bodyNow(bench)).toBe(body);
  });

  it('has one writer at a time', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    bench.code.issues.edit(theIssue(bench).number, 'kim', () => 'gone');
    bench.clock.advance(5000);
    await markDashboardDirty(bench.world(), repository);
    const { writes } = bench.code.issues;
    const both = await Promise.allSettled([updateDashboardIssue(bench.world(), repository.id), updateDashboardIssue(bench.world(), repository.id)]);
    expect(both.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
    expect(both.find((one) => one.status === 'rejected')?.reason).toBeInstanceOf(RetryLater);
    await bench.quiet();
    expect(bench.code.issues.writes).toBe(writes + 1);
    expect(issueNow(bench).dirty).toBeUndefined();
  });

  it('is updated again for changes made during a write (I10)', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    const body = bodyNow(bench);
    const { issues } = bench.code.issues;
    const { write } = issues;
    issues.write = async (...asked) => {
      issues.write = write;
      const written = await write(...asked);
      bench.code.issues.edit(theIssue(bench).number, 'kim', () => 'gone');
      await markDashboardDirty(bench.world(), repository);
      return written;
    };
    await edited(bench, 'kim', () => 'edited');
    await bench.quiet();
    expect(bodyNow(bench)).toBe(body);
  });

  it('delays a write within three seconds of the last', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    await edited(bench, 'kim', () => 'gone');
    await bench.quiet();
    await markDashboardDirty(bench.world(), repository);
    await expect(updateDashboardIssue(bench.world(), repository.id)).rejects.toThrow(RetryLater);
    bench.clock.advance(3000);
    await updateDashboardIssue(bench.world(), repository.id);
    expect(issueNow(bench).dirty).toBeUndefined();
  });

  it('slows down after 300 writes in an hour', () => {
    const now = Date.parse('2026-01-06T09:30:00.000Z');
    const item = { repository, wroteAt: now, hour: now / 3_600_000 - 0.5 };
    expect([299, 300].map((writes) => nextWriteAt({ ...item, writes }, now) - now)).toEqual([3000, 20_000]);
    expect(nextWriteAt({ ...item, writes: 300 }, now + 3_600_000) - now).toBe(3000);
    expect(countIssueWrite({ ...item, writes: 300 }, now)).toMatchObject({ writes: 301 });
    expect(countIssueWrite({ ...item, writes: 300 }, now + 3_600_000)).toMatchObject({ writes: 1 });
  });

  it('is updated by the sweep if its messages are lost', async () => {
    const bench = benchWithBoard();
    await pushed(bench, 'one', changes);
    await markDashboardDirty(bench.world(), repository);
    bench.code.issues.edit(theIssue(bench).number, 'kim', () => 'gone');
    bench.clock.advance(10_000);
    bench.queues.takeAt(0);
    expect(bench.queues.waiting()).toEqual([]);
    await bench.sweep();
    expect(bodyNow(bench)).toContain('### In sync (1)');
  });
});

describe('a dashboard request', () => {
  const asking = async () => {
    const bench = benchWithBoard('{protected: true}');
    await pushed(bench, 'one', changes);
    return bench;
  };

  it('is recorded once with its author', async () => {
    const bench = await asking();
    await edited(bench, 'kim', ticking('rescan'));
    await told(bench, 'kim');
    await bench.quiet();
    expect(ticksNow(bench)).toMatchObject([{ box: 'rescan', by: { login: 'kim', type: 'User' } }]);
  });

  it('is attributed correctly when webhooks arrive out of order', async () => {
    const bench = await asking();
    await edited(bench, 'kim', ticking('rescan'));
    bench.code.issues.edit(theIssue(bench).number, 'lee', ticking('apply'));
    await bench.quiet();
    expect(Object.fromEntries(ticksNow(bench).map(({ box, by }) => [box, by?.login]))).toEqual({ rescan: 'kim', apply: 'lee' });
  });

  it('is not lost between the read and write of the issue', async () => {
    const bench = await asking();
    bench.code.issues.edit(theIssue(bench).number, 'lee', (body) => `${body}.`);
    await told(bench, 'lee');
    bench.code.issues.onCall = (call) => {
      if (call !== 'write') return;
      bench.code.issues.onCall = undefined;
      bench.code.issues.edit(theIssue(bench).number, 'kim', ticking('rescan'));
    };
    await bench.quiet();
    expect(boxesNow(bench).some(({ ticked }) => ticked)).toBe(false);
    await told(bench, 'kim');
    await bench.quiet();
    expect(ticksNow(bench)).toMatchObject([{ box: 'rescan', by: { login: 'kim' } }]);
  });

  it('for a rescan is shown next to the checkbox', async () => {
    const bench = await asking();
    bench.code.people.set('mona', 'write');
    expect(bodyNow(bench)).not.toContain('last requested');
    await edited(bench, 'mona', ticking('rescan'));
    await bench.quiet();
    expect(bodyNow(bench)).toMatch(/- \[ \] Rescan all \(read-only\) · last requested [-0-9: ]+ UTC by `mona` <!--/);
  });

  const comments = (bench: Awaited<ReturnType<typeof asking>>): string[] =>
    [...bench.code.comments.values()].filter((body) => body.includes('lockkeeper ticks:'));

  it('that is refused shares one comment and mention per user per ten minutes', async () => {
    const bench = await asking();
    for (let count = 0; count < 12; count += 1) {
      await edited(bench, 'sam', ticking('rescan'));
      await bench.quiet();
      bench.clock.advance(3000);
    }
    const told = comments(bench);
    expect(told.length).toBeLessThanOrEqual(2);
    expect(told[0]?.match(/@sam/g)).toHaveLength(1);
    expect(told[0]?.match(/NOT_AN_APPROVER/g)?.length).toBeGreaterThan(4);
    bench.clock.advance(600_000);
    await edited(bench, 'sam', ticking('rescan'));
    await bench.quiet();
    expect(comments(bench)).toHaveLength(told.length + 1);
  });

  it('from a bot is refused without a comment', async () => {
    const bench = await asking();
    bench.code.issues.edit(theIssue(bench).number, 'renovate[bot]', ticking('rescan'), 'Bot');
    await told(bench, 'renovate[bot]');
    await bench.quiet();
    expect(ticksNow(bench)).toMatchObject([{ state: 'refused', told: true }]);
    expect(comments(bench)).toEqual([]);
  });

  it('can be withdrawn before processing and made again', async () => {
    const bench = await asking();
    bench.code.issues.edit(theIssue(bench).number, 'kim', ticking('apply'));
    bench.clock.advance(2000);
    bench.code.issues.edit(theIssue(bench).number, 'kim', (body) => body.replaceAll('[x]', '[ ]'));
    await told(bench, 'kim');
    await bench.quiet();
    expect(ticksNow(bench)).toEqual([]);
  });

  it.each(['repair', 'rescan', 'apply'])('with a forged sequence number is ignored: %s (I7)', async (box) => {
    const bench = await asking();
    const row = `<!-- lockkeeper:${box} plan="${box === 'rescan' ? '' : 'main'}" env="${box === 'rescan' ? '' : 'staging'}" run="r" digest="${'e'.repeat(64)}" no="999999" -->`;
    const forged = (body: string) => parseCheckboxes(body).find(({ marker }) => marker.box === box)?.marker;
    await edited(bench, 'sam', (body) => {
      const marker = forged(body);
      return marker ? ticking(box)(body.replace(formatCheckboxMarker(marker), formatCheckboxMarker({ ...marker, no: 999_999 }))) : `${body}\n- [x] all ${row}`;
    });
    await bench.quiet();
    expect(ticksNow(bench)).toEqual([]);
    expect(boxesNow(bench).map(({ marker, ticked }) => [marker.no, ticked])).toEqual([
      [0, false],
      [0, false],
    ]);
    await edited(bench, 'mona', ticking('rescan'));
    await bench.quiet();
    expect(ticksNow(bench)).toMatchObject([{ by: { login: 'mona' }, no: 0 }]);
  });

  it('is accepted after earlier requests for its checkbox have expired', async () => {
    const bench = await asking();
    await edited(bench, 'kim', ticking('rescan'));
    await bench.quiet();
    bench.clock.advance(600_000);
    await edited(bench, 'kim', (body) => `${body}.`);
    await bench.quiet();
    bench.clock.advance(600_000);
    const [tick] = ticksNow(bench) as unknown as { pk: string; sk: string }[];
    await bench.memory.table.write({ pk: tick?.pk ?? '', sk: tick?.sk ?? '' }, { delete: true }, { is: 'always' });
    await edited(bench, 'kim', ticking('rescan'));
    await bench.quiet();
    expect(ticksNow(bench)).toMatchObject([{ box: 'rescan', no: 1 }]);
  });

  it('for an unknown row is ignored (I7)', async () => {
    const bench = await asking();
    await edited(
      bench,
      'kim',
      (body) => `${body}\n${`- [x] all <!-- lockkeeper:apply plan="main" env="nowhere" run="r" digest="${'e'.repeat(64)}" no="0" -->`}`,
    );
    await bench.quiet();
    expect(ticksNow(bench)).toEqual([]);
    expect(bodyNow(bench)).not.toContain('nowhere');
  });
});
