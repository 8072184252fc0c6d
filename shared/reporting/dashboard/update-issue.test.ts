import { describe, expect, it } from 'vitest';
import { commitOf, createHarness, repository } from '../../../test/support/harness/harness.ts';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { setFreeze } from '../../approvals/set-freeze.ts';
import { RetryLater } from '../../errors/error.ts';
import { formatCheckboxMarker, parseCheckboxes } from '../../model/dashboard/marker.ts';
import { policyFrom } from '../../policy/read/read.ts';
import { markDashboardDirty } from '../../store/dashboard/issue-item.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import {
  bodyNow,
  boxesNow,
  edited,
  harnessWithDashboard,
  issueNow,
  pushed,
  requestsNow,
  rowsNow,
  selecting,
  sendIssueEvent,
  setPolicy,
  theIssue,
} from './dashboard.fixture.ts';
import { countIssueWrite, nextWriteAt } from './rate-limit.ts';
import { updateDashboardIssue } from './update-issue.ts';

const changes = [{ id: 'a', things: { x: '1' } }];

describe('the dashboard issue', () => {
  it('is not created unless policy enables it', async () => {
    const harness = createHarness('installation');
    await harness.push('one', changes);
    await harness.quiet();
    expect(harness.code.issues.kept).toEqual([]);
    expect(harness.memory.items().filter(({ pk }) => pk.startsWith('DASH#'))).toEqual([]);
  });

  it('is created by the first push and shows the row in sync', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    expect(rowsNow(harness)).toMatchObject([{ plan: 'main', environment: 'staging', applied: { by: 'mona' } }]);
    expect(bodyNow(harness)).toContain('### In sync (1)\n\n**`main` in `staging`**');
    expect(issueNow(harness)).toMatchObject({ number: theIssue(harness).number });
    expect(issueNow(harness).dirty).toBeUndefined();
    expect(harness.code.issues.kept).toHaveLength(1);
  });

  it('shows a failed run until the next success', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    await pushed(harness, 'two', [{ id: 'a', op: 'nonsense' }]);
    expect(bodyNow(harness)).toContain('### Plan failed (1)\n\n**`main` in `staging`** · `OP_UNKNOWN`');
    await pushed(harness, 'three', changes);
    expect(bodyNow(harness)).toContain('### In sync (1)');
  });

  it('shows a plan awaiting approval as pending, with a matching checkbox', async () => {
    const harness = harnessWithDashboard('{protected: true}');
    await pushed(harness, 'one', changes);
    expect(bodyNow(harness)).toContain('### Pending (1)');
    expect(bodyNow(harness)).toMatch(/1 to create · as of commit .* · run `\w{12}` is waiting for approval/);
    const [row] = rowsNow(harness);
    expect(boxesNow(harness).find(({ marker }) => marker.box === 'apply')?.marker).toMatchObject({
      digest: row?.pending?.digest,
      plan: 'main',
      environment: 'staging',
    });
  });

  it('is restored after manual edits', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const body = bodyNow(harness);
    for (const change of [
      () => '',
      (now: string) => now.slice(0, 60),
      (now: string) => `${now}\r\nhello`,
      (now: string) => now.replace('In sync', 'Broken'),
    ]) {
      await edited(harness, 'kim', change);
      await harness.quiet();
      expect(bodyNow(harness)).toBe(body);
    }
  });

  it('is not rewritten when unchanged', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const { writes } = harness.code.issues;
    await markDashboardDirty(harness.world(), repository);
    await harness.quiet();
    expect(harness.code.issues.writes).toBe(writes);
    expect(issueNow(harness).dirty).toBeUndefined();
  });

  it('shows a notice when disabled and is reused when enabled again', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const { number } = theIssue(harness);
    setPolicy(harness, '{}', '{enabled: false}');
    await pushed(harness, 'two', changes);
    expect(bodyNow(harness)).toMatch(
      /\*\*This dashboard is disabled\*\* as of 2026-\d\d-\d\d \d\d:\d\d UTC and .* `lockkeeper.yaml` on `main`/,
    );
    expect(boxesNow(harness)).toEqual([]);
    const { writes } = harness.code.issues;
    await pushed(harness, 'three', changes);
    await markDashboardDirty(harness.world(), repository);
    await harness.quiet();
    expect(harness.code.issues.writes).toBe(writes);
    setPolicy(harness, '{}');
    await pushed(harness, 'four', changes);
    expect(bodyNow(harness)).toContain('### In sync (1)');
    expect(theIssue(harness).number).toBe(number);
    expect(issueNow(harness)).not.toHaveProperty('off');
  });

  it('finishes active requests before showing the disabled notice', async () => {
    const harness = harnessWithDashboard();
    harness.code.people.set('mona', 'write');
    await pushed(harness, 'one', changes);
    await edited(harness, 'mona', selecting('rescan'));
    await harness.deliver(harness.queues.take() as Queued);
    harness.clock.advance(5000);
    await updateDashboardIssue(harness.world(), repository.id);
    expect(requestsNow(harness)).toMatchObject([{ box: 'rescan', state: 'asked' }]);
    setPolicy(harness, '{}', '{enabled: false}');
    await markDashboardDirty(harness.world(), repository);
    harness.clock.advance(5000);
    await updateDashboardIssue(harness.world(), repository.id);
    expect(bodyNow(harness)).toContain('[x] Rescan all');
    await harness.quiet();
    expect(requestsNow(harness)).toMatchObject([{ box: 'rescan', state: 'done' }]);
    harness.clock.advance(120_000);
    await harness.quiet();
    expect(bodyNow(harness)).toContain('This dashboard is disabled');
  });

  it('stops polling for an open request after an hour when turned off, and stays marked for the sweep', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    await edited(harness, 'mona', selecting('rescan'));
    await harness.deliver(harness.queues.take() as Queued);
    harness.clock.advance(5000);
    await updateDashboardIssue(harness.world(), repository.id);
    setPolicy(harness, '{}', '{enabled: false}');
    await markDashboardDirty(harness.world(), repository);
    for (const [minutes, requeued] of [
      [59, 1],
      [2, 0],
    ] as const) {
      const sent = harness.queues.sent.length;
      harness.clock.advance(minutes * 60_000);
      await updateDashboardIssue(harness.world(), repository.id);
      expect(harness.queues.sent.length - sent).toBe(requeued);
    }
    expect(issueNow(harness).dirty).toBeDefined();
  });

  it('shows scans in progress and drops finished runs', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const plan = { name: 'main', path: 'release.plan.yaml' };
    const id = await startScan(harness.world(), {
      repository,
      plan,
      environment: 'staging',
      commit: commitOf('one'),
      scan: { by: 'person', slot: 's' },
    });
    await harness.memory.table.write({ pk: `RUN#${id}`, sk: 'META' }, { set: { board: true } }, { is: 'always' });
    const begun = harness.queues.take() as Queued;
    await harness.memory.table.write(
      { pk: 'DASH#7101', sk: 'ROW#main#staging' },
      { set: { open: { run: 'gone', kind: 'destroy', commit: 'c', startedAt: 's' } } },
      { is: 'always' },
    );
    await markDashboardDirty(harness.world(), repository);
    await harness.quiet();
    expect(bodyNow(harness)).toContain('(read-only) · scanning `main` in `staging`');
    expect(rowsNow(harness)[0]).not.toHaveProperty('open');
    harness.queues.deliver(begun);
    await harness.quiet();
    expect(bodyNow(harness)).not.toContain('scanning');
  });

  it('is reopened when closed and recreated when deleted', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const { number } = theIssue(harness);
    harness.code.issues.close(number);
    await sendIssueEvent(harness, 'kim', 'closed');
    await harness.quiet();
    expect(theIssue(harness)).toMatchObject({ number, open: true });
    await sendIssueEvent(harness, 'kim', 'deleted');
    harness.code.issues.remove(number);
    await harness.quiet();
    expect(theIssue(harness).number).toBe(number + 1);
    expect(bodyNow(harness)).toContain('### In sync (1)');
  });

  it('is the open one with the lowest number of several, and the others are closed', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const { number } = theIssue(harness);
    const { issues } = harness.code.issues;
    await issues.create(repository, { title: 'Another', body: bodyNow(harness), label: 'lockkeeper', marker: /x/ });
    await harness.memory.table.write({ pk: 'DASH#7101', sk: 'ISSUE' }, { remove: ['number'] }, { is: 'always' });
    await markDashboardDirty(harness.world(), repository);
    await harness.quiet();
    expect(harness.code.issues.kept.map(({ open }) => open)).toEqual([true, false]);
    expect(issueNow(harness).number).toBe(number);
  });

  it('must have been created by the App', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const other = harness.code.issues.open('mallory', 'lockkeeper', bodyNow(harness));
    await harness.happens({
      format: 7,
      event: 'issues',
      action: 'edited',
      repository,
      sender: { login: 'mallory', type: 'User' },
      issue: { number: other },
    });
    await harness.memory.table.write({ pk: 'DASH#7101', sk: 'ISSUE' }, { remove: ['number'] }, { is: 'always' });
    await markDashboardDirty(harness.world(), repository);
    await harness.quiet();
    expect(issueNow(harness).number).toBe(theIssue(harness).number);
    expect(issueNow(harness).number).not.toBe(other);
  });

  it('is left untouched if a newer version wrote it, even after a user edit', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const newer = bodyNow(harness).replace('v="1"', 'v="2"').replace('In sync', 'Something new');
    await harness.code.issues.issues.write(repository, theIssue(harness).number, { body: newer });
    await edited(harness, 'kim', () => newer);
    await harness.quiet();
    expect(bodyNow(harness)).toBe(newer);
    await edited(harness, 'kim', () => `${newer}.`);
    await harness.quiet();
    expect(bodyNow(harness)).toBe(`${newer}.`);
  });

  it('ignores a marker version raised by a user (I7)', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const body = bodyNow(harness);
    await edited(harness, 'kim', (now) => now.replace('v="1"', 'v="2"'));
    await harness.quiet();
    expect(bodyNow(harness)).toBe(body);
  });

  it('reports disabled issues without blocking runs', async () => {
    const harness = harnessWithDashboard();
    harness.code.issues.off = true;
    await pushed(harness, 'one', changes);
    expect(harness.provider.names()).toEqual(['x=1']);
    expect(issueNow(harness).problem).toMatchObject({ code: 'ISSUES_OFF' });
    harness.code.issues.off = false;
    await markDashboardDirty(harness.world(), repository);
    await harness.quiet();
    expect(issueNow(harness).problem).toBeUndefined();
    expect(bodyNow(harness)).toContain('### In sync (1)');
  });

  it('is written at most once in three seconds, however much changes', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const at: number[] = [];
    harness.code.issues.onCall = (call) => void (call === 'write' && at.push(harness.clock.now()));
    for (let count = 0; count < 20; count += 1) {
      harness.code.issues.edit(theIssue(harness).number, 'kim', (body) => `${body}${count}`);
      await sendIssueEvent(harness);
      harness.clock.advance(400);
    }
    await harness.quiet();
    expect(at.length).toBeGreaterThan(0);
    expect(at.slice(1).every((one, index) => one - (at[index] ?? 0) >= 3000)).toBe(true);
    expect(at.length).toBeLessThanOrEqual(4);
  });

  it('shows a freeze until it ends', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const policy = policyFrom('version: 1\nenvironments: {staging: {}}\n');
    const word = (start: string) => ({
      by: { name: 'ada', through: 'github' as const },
      start,
      at: new Date(harness.clock.now()).toISOString(),
    });
    await setFreeze(
      harness.world(),
      { policy, repository, environment: 'staging' },
      { until: '2h', reason: 'the fair' },
      word('freeze'),
    );
    await harness.quiet();
    expect(bodyNow(harness)).toMatch(/\n🧊 `staging` is frozen until [-0-9: ]+ UTC by `ada`: the fair\.\n/);
    await setFreeze(harness.world(), { policy, repository, environment: 'staging' }, 'thaw', word('thaw'));
    await harness.quiet();
    expect(bodyNow(harness)).not.toContain('🧊');
  });

  it('stays unchanged without crashing while the policy is invalid', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const body = bodyNow(harness);
    setPolicy(harness, '{nonsense: 1}');
    await edited(harness, 'kim', () => 'gone');
    await harness.quiet();
    expect(bodyNow(harness)).toBe('gone');
    expect(harness.logged.filter(({ message }) => / died$/.test(message))).toEqual([]);
    setPolicy(harness, '{}');
    await edited(harness, 'kim', () => 'gone again');
    await harness.quiet();
    expect(bodyNow(harness)).toBe(body);
  });

  it('has one writer at a time', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    harness.code.issues.edit(theIssue(harness).number, 'kim', () => 'gone');
    harness.clock.advance(5000);
    await markDashboardDirty(harness.world(), repository);
    const { writes } = harness.code.issues;
    const both = await Promise.allSettled([
      updateDashboardIssue(harness.world(), repository.id),
      updateDashboardIssue(harness.world(), repository.id),
    ]);
    expect(both.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
    expect(both.find((one) => one.status === 'rejected')?.reason).toBeInstanceOf(RetryLater);
    await harness.quiet();
    expect(harness.code.issues.writes).toBe(writes + 1);
    expect(issueNow(harness).dirty).toBeUndefined();
  });

  it('is updated again for changes made during a write (I10)', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    const body = bodyNow(harness);
    const { issues } = harness.code.issues;
    const { write } = issues;
    issues.write = async (...asked) => {
      issues.write = write;
      const written = await write(...asked);
      harness.code.issues.edit(theIssue(harness).number, 'kim', () => 'gone');
      await markDashboardDirty(harness.world(), repository);
      return written;
    };
    await edited(harness, 'kim', () => 'edited');
    await harness.quiet();
    expect(bodyNow(harness)).toBe(body);
  });

  it('delays a write within three seconds of the last', async () => {
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    await edited(harness, 'kim', () => 'gone');
    await harness.quiet();
    await markDashboardDirty(harness.world(), repository);
    await expect(updateDashboardIssue(harness.world(), repository.id)).rejects.toThrow(RetryLater);
    harness.clock.advance(3000);
    await updateDashboardIssue(harness.world(), repository.id);
    expect(issueNow(harness).dirty).toBeUndefined();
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
    const harness = harnessWithDashboard();
    await pushed(harness, 'one', changes);
    await markDashboardDirty(harness.world(), repository);
    harness.code.issues.edit(theIssue(harness).number, 'kim', () => 'gone');
    harness.clock.advance(10_000);
    harness.queues.takeAt(0);
    expect(harness.queues.waiting()).toEqual([]);
    await harness.sweep();
    expect(bodyNow(harness)).toContain('### In sync (1)');
  });
});

describe('a dashboard request', () => {
  const asking = async () => {
    const harness = harnessWithDashboard('{protected: true}');
    await pushed(harness, 'one', changes);
    return harness;
  };

  it('is recorded once with its author', async () => {
    const harness = await asking();
    await edited(harness, 'kim', selecting('rescan'));
    await sendIssueEvent(harness, 'kim');
    await harness.quiet();
    expect(requestsNow(harness)).toMatchObject([{ box: 'rescan', by: { login: 'kim', type: 'User' } }]);
  });

  it('is attributed correctly when webhooks arrive out of order', async () => {
    const harness = await asking();
    await edited(harness, 'kim', selecting('rescan'));
    harness.code.issues.edit(theIssue(harness).number, 'lee', selecting('apply'));
    await harness.quiet();
    expect(Object.fromEntries(requestsNow(harness).map(({ box, by }) => [box, by?.login]))).toEqual({
      rescan: 'kim',
      apply: 'lee',
    });
  });

  it('is not lost between the read and write of the issue', async () => {
    const harness = await asking();
    harness.code.issues.edit(theIssue(harness).number, 'lee', (body) => `${body}.`);
    await sendIssueEvent(harness, 'lee');
    harness.code.issues.onCall = (call) => {
      if (call !== 'write') return;
      harness.code.issues.onCall = undefined;
      harness.code.issues.edit(theIssue(harness).number, 'kim', selecting('rescan'));
    };
    await harness.quiet();
    expect(boxesNow(harness).some(({ checked }) => checked)).toBe(false);
    await sendIssueEvent(harness, 'kim');
    await harness.quiet();
    expect(requestsNow(harness)).toMatchObject([{ box: 'rescan', by: { login: 'kim' } }]);
  });

  it('for a rescan is shown next to the checkbox', async () => {
    const harness = await asking();
    harness.code.people.set('mona', 'write');
    expect(bodyNow(harness)).not.toContain('last requested');
    await edited(harness, 'mona', selecting('rescan'));
    await harness.quiet();
    expect(bodyNow(harness)).toMatch(/- \[ \] Rescan all \(read-only\) · last requested [-0-9: ]+ UTC by `mona` <!--/);
  });

  const comments = (harness: Awaited<ReturnType<typeof asking>>): string[] =>
    [...harness.code.comments.values()].filter((body) => body.includes('lockkeeper ticks:'));

  it('that is refused shares one comment and mention per user per ten minutes', async () => {
    const harness = await asking();
    for (let count = 0; count < 12; count += 1) {
      await edited(harness, 'sam', selecting('rescan'));
      await harness.quiet();
      harness.clock.advance(3000);
    }
    const notices = comments(harness);
    expect(notices.length).toBeLessThanOrEqual(2);
    expect(notices[0]?.match(/@sam/g)).toHaveLength(1);
    expect(notices[0]?.match(/NOT_AN_APPROVER/g)?.length).toBeGreaterThan(4);
    harness.clock.advance(600_000);
    await edited(harness, 'sam', selecting('rescan'));
    await harness.quiet();
    expect(comments(harness)).toHaveLength(notices.length + 1);
  });

  it('from a bot is refused without a comment', async () => {
    const harness = await asking();
    harness.code.issues.edit(theIssue(harness).number, 'renovate[bot]', selecting('rescan'), 'Bot');
    await sendIssueEvent(harness, 'renovate[bot]');
    await harness.quiet();
    expect(requestsNow(harness)).toMatchObject([{ state: 'refused', notified: true }]);
    expect(comments(harness)).toEqual([]);
  });

  it('can be withdrawn before processing and made again', async () => {
    const harness = await asking();
    harness.code.issues.edit(theIssue(harness).number, 'kim', selecting('apply'));
    harness.clock.advance(2000);
    harness.code.issues.edit(theIssue(harness).number, 'kim', (body) => body.replaceAll('[x]', '[ ]'));
    await sendIssueEvent(harness, 'kim');
    await harness.quiet();
    expect(requestsNow(harness)).toEqual([]);
  });

  it.each(['repair', 'rescan', 'apply'])('with a forged sequence number is ignored: %s (I7)', async (box) => {
    const harness = await asking();
    const row = `<!-- lockkeeper:${box} plan="${box === 'rescan' ? '' : 'main'}" env="${box === 'rescan' ? '' : 'staging'}" run="r" digest="${'e'.repeat(64)}" no="999999" -->`;
    const forged = (body: string) => parseCheckboxes(body).find(({ marker }) => marker.box === box)?.marker;
    await edited(harness, 'sam', (body) => {
      const marker = forged(body);
      return marker
        ? selecting(box)(body.replace(formatCheckboxMarker(marker), formatCheckboxMarker({ ...marker, no: 999_999 })))
        : `${body}\n- [x] all ${row}`;
    });
    await harness.quiet();
    expect(requestsNow(harness)).toEqual([]);
    expect(boxesNow(harness).map(({ marker, checked }) => [marker.no, checked])).toEqual([
      [0, false],
      [0, false],
    ]);
    await edited(harness, 'mona', selecting('rescan'));
    await harness.quiet();
    expect(requestsNow(harness)).toMatchObject([{ by: { login: 'mona' }, no: 0 }]);
  });

  it('is accepted after earlier requests for its checkbox have expired', async () => {
    const harness = await asking();
    await edited(harness, 'kim', selecting('rescan'));
    await harness.quiet();
    harness.clock.advance(600_000);
    await edited(harness, 'kim', (body) => `${body}.`);
    await harness.quiet();
    harness.clock.advance(600_000);
    const [tick] = requestsNow(harness) as unknown as { pk: string; sk: string }[];
    await harness.memory.table.write({ pk: tick?.pk ?? '', sk: tick?.sk ?? '' }, { delete: true }, { is: 'always' });
    await edited(harness, 'kim', selecting('rescan'));
    await harness.quiet();
    expect(requestsNow(harness)).toMatchObject([{ box: 'rescan', no: 1 }]);
  });

  it('for an unknown row is ignored (I7)', async () => {
    const harness = await asking();
    await edited(
      harness,
      'kim',
      (body) =>
        `${body}\n${`- [x] all <!-- lockkeeper:apply plan="main" env="nowhere" run="r" digest="${'e'.repeat(64)}" no="0" -->`}`,
    );
    await harness.quiet();
    expect(requestsNow(harness)).toEqual([]);
    expect(bodyNow(harness)).not.toContain('nowhere');
  });
});
