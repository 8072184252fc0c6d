import { describe, expect, test } from 'vitest';
import { createHarness, repository, scopeOf } from '../../../test/support/harness/harness.ts';
import { authorizeActor } from '../../approvals/decisions/authorize.ts';
import { policyOf } from '../../policy/policy.ts';
import { overrideKey } from '../../table/keys.ts';
import { adoptionCovers, recordOverrideForRun } from './adoption.ts';
import { assertLineExists, overrideForLineCommand } from './line-command.ts';
import {
  consumeOverride,
  isOverrideActive,
  isUnused,
  type NewOverride,
  type Override,
  parseUntil,
  readOverride,
  writeOverride,
} from './override.ts';

const scope = scopeOf(7);
const at = '2026-01-01T00:00:00.000Z';
const kim = { name: 'kim', through: 'machine' } as const;
const lift: NewOverride = { kind: 'lift', line: 'a', by: kim, at };

describe('an override', () => {
  test('is stored despite a lost response', async () => {
    const harness = createHarness();
    harness.memory.faults.loseResponse((call) => call.op === 'write' && call.key.sk === 'LIFT#a', 'done', 1);
    await writeOverride(harness.world(), scope, 'start-1', lift);
    expect(await readOverride(harness.memory.table, scope, 'lift', 'a')).toMatchObject(lift);
  });

  test('is replaced by a newer one, but not by a delayed older one', async () => {
    const harness = createHarness();
    const later: NewOverride = { ...lift, at: '2026-01-02T00:00:00.000Z', by: { name: 'ada', through: 'github' } };
    await writeOverride(harness.world(), scope, 'start-2', later);
    await writeOverride(harness.world(), scope, 'start-1', lift);
    expect(await readOverride(harness.memory.table, scope, 'lift', 'a')).toMatchObject(later);
  });

  test('is not revived by a duplicate once consumed (I10)', async () => {
    const harness = createHarness();
    await writeOverride(harness.world(), scope, 'start-1', lift);
    const found = (await readOverride(harness.memory.table, scope, 'lift', 'a')) as Override;
    await consumeOverride(harness.world(), scope, 'run-1', found);
    await writeOverride(harness.world(), scope, 'start-1', lift);
    const again = (await readOverride(harness.memory.table, scope, 'lift', 'a')) as Override;
    expect([isUnused(again, 'run-1'), isUnused(again, 'run-2')]).toEqual([true, false]);
  });

  test('is not consumed by a run acting on its predecessor', async () => {
    const harness = createHarness();
    await writeOverride(harness.world(), scope, 'start-1', lift);
    const found = (await readOverride(harness.memory.table, scope, 'lift', 'a')) as Override;
    await writeOverride(harness.world(), scope, 'start-2', { ...lift, at: '2026-01-02T00:00:00.000Z' });
    await consumeOverride(harness.world(), scope, 'run-1', found);
    expect(isUnused((await readOverride(harness.memory.table, scope, 'lift', 'a')) as Override, 'run-2')).toBe(true);
  });

  test('in a newer format is refused', async () => {
    const harness = createHarness();
    await harness.memory.table.write(overrideKey(scope, 'accept', 'a'), { put: { format: 2 } }, { is: 'absent' });
    await expect(readOverride(harness.memory.table, scope, 'accept', 'a')).rejects.toMatchObject({
      code: 'RECEIPT_VERSION',
    });
  });

  test('expires conservatively under clock skew [MUT-23]', () => {
    const until = { until: '2026-01-01T00:01:00.000Z' } as Override;
    const world = (now: string) => ({ clock: { now: () => Date.parse(now) }, timing: { skew: 30_000 } });
    expect(isOverrideActive(until, world('2026-01-01T00:00:29.999Z'))).toBe(true);
    expect(isOverrideActive(until, world('2026-01-01T00:00:30.000Z'))).toBe(false);
  });
});

describe('an adoption override', () => {
  const held = { key: 'k1', mac: 'aa' };
  const shown = { ...lift, for: 'run-1', found: [{ identity: 'x', held }] } as Override;
  const run = { id: 'run-1', round: 1, request: { options: { adopt: 'a' } } };

  test('lets only its run adopt only what was shown [SEC-30] [MUT-22]', () => {
    expect(adoptionCovers(shown, run, 'x', held)).toBe(true);
    expect(adoptionCovers(shown, run, 'y', held)).toBe(false);
    expect(adoptionCovers(shown, run, 'x', { ...held, mac: 'bb' })).toBe(false);
    expect(adoptionCovers(shown, run, 'x', { ...held, key: 'k2' })).toBe(false);
    expect(adoptionCovers(shown, run, 'x', undefined)).toBe(false);
    expect(adoptionCovers(shown, { ...run, id: 'run-2' }, 'x', held)).toBe(false);
  });

  test("given before anything was shown applies to its run's first round", () => {
    const { found: _none, ...blind } = shown;
    expect(adoptionCovers(blind as Override, run, 'y', held)).toBe(true);
    expect(adoptionCovers(blind as Override, { ...run, round: 2 }, 'y', held)).toBe(false);
  });

  test('from an earlier version allows nothing', () => {
    expect(adoptionCovers(lift as Override, run, 'x', held)).toBe(false);
  });

  test('given later wins despite a slow clock', async () => {
    const harness = createHarness();
    await recordOverrideForRun(harness.world(), scope, 'start-1', 'run-1', { ...lift, at: '2026-01-02T00:00:00.000Z' });
    await recordOverrideForRun(harness.world(), scope, 'start-2', 'run-2', lift);
    expect(await readOverride(harness.memory.table, scope, 'lift', 'a')).toMatchObject({ for: 'run-2' });
  });

  test('is not overwritten by a duplicate of an older one (I10)', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', []);
    const first = await harness.command({ commit: 'one', start: 'start-1', options: { busy: 'fail', adopt: 'a' } });
    await recordOverrideForRun(harness.world(), scope, 'start-2', 'run-2', lift);
    await recordOverrideForRun(harness.world(), scope, 'start-1', first, { ...lift, at: '2026-01-02T00:00:00.000Z' });
    expect(await readOverride(harness.memory.table, scope, 'lift', 'a')).toMatchObject({ for: 'run-2' });
  });
});

describe('a line command', () => {
  const now = Date.parse(at);

  test.each([
    ['2026-01-31', '2026-01-31T00:00:00.000Z'],
    ['2026-01-31T18:00:00+02:00', '2026-01-31T16:00:00.000Z'],
    ['7d', '2026-01-08T00:00:00.000Z'],
    ['90m', '2026-01-01T01:30:00.000Z'],
  ])('until %s', (written, until) => {
    expect(parseUntil(written, now)).toBe(until);
  });

  test.each(['2025-12-31', '2026-01-01', '2026-02-31', 'tomorrow', '0d', '', '-7d'])('not until %j', (written) => {
    expect(() => parseUntil(written, now)).toThrow(expect.objectContaining({ code: 'USAGE' }));
  });

  test('an acceptance has an end and a reason', () => {
    const accept = { verb: 'accept', line: 'a', until: '7d', reason: 'the vendor asked for it' } as const;
    expect(overrideForLineCommand(accept, kim, at)).toMatchObject({
      kind: 'accept',
      until: '2026-01-08T00:00:00.000Z',
      reason: 'the vendor asked for it',
    });
    for (const said of [
      { ...accept, reason: ' ' },
      { verb: 'accept', line: 'a', until: '7d' } as const,
      { verb: 'accept', line: 'a', reason: 'x' } as const,
    ])
      expect(() => overrideForLineCommand(said, kim, at)).toThrow(expect.objectContaining({ code: 'USAGE' }));
  });

  test('for an unknown line lists the valid ones', () => {
    expect(() => assertLineExists('a', ['a', 'b'])).not.toThrow();
    expect(() => assertLineExists('c', ['a', 'b'])).toThrow('There is no line `c`. Available lines: `a` and `b`.');
  });
});

describe('permission to override', () => {
  const principal = 'arn:aws:sts::111122223333:assumed-role/operators/ada';
  const policy = policyOf({
    version: 1,
    environments: {
      production: { approvers: [{ github: 'ada', aws: principal }, { github: 'robot' }] },
      live: { protected: true },
    },
  });
  const judged = (
    by: Parameters<typeof authorizeActor>[1],
    environments: readonly string[],
    mode: 'local' | 'installation' = 'installation',
  ) => {
    const harness = createHarness(mode);
    for (const [login, permission] of [
      ['ada', 'read'],
      ['bob', 'write'],
      ['cyd', 'maintain'],
      ['eve', 'triage'],
      ['robot', 'admin'],
    ] as const)
      harness.code.people.set(login, permission);
    harness.code.bots.add('robot');
    return authorizeActor(harness.world(), by, { repository, policy, environments });
  };
  const through = (name: string) => ({ name, through: 'github' }) as const;

  test.each([
    ['a local user, in a local run', kim, ['production'], 'local'],
    ['a user with write access, in an unprotected environment', through('bob'), ['preview'], 'installation'],
    ['an approver, where policy names them', through('ada'), ['production'], 'installation'],
    ['an approver by their principal', { name: 'ada', through: 'aws', principal }, ['production'], 'installation'],
    ['a maintainer, if the policy lists no approvers', through('cyd'), ['live'], 'installation'],
  ] as const)('%s', async (_, by, environments, mode) => {
    await expect(judged(by, environments, mode)).resolves.toBeUndefined();
  });

  test.each([
    ['NOT_AN_APPROVER', 'who may not push', through('eve'), ['preview']],
    ['NOT_AN_APPROVER', 'who may push, where an approver decides', through('bob'), ['preview', 'production']],
    ['NOT_AN_APPROVER', 'who approves in one of two protected environments', through('ada'), ['production', 'live']],
    ['APPROVER_NOT_A_PERSON', 'with only a local identity, on an installation', kim, ['preview']],
    ['APPROVER_NOT_A_PERSON', 'whose account is an app’s, whatever it may do', through('robot'), ['preview']],
    ['APPROVER_NOT_A_PERSON', 'whose account is an app’s, where policy names it', through('robot'), ['production']],
    ['NOT_AN_APPROVER', 'unknown to GitHub', through('zoe'), ['preview']],
    [
      'APPROVER_NOT_A_PERSON',
      'with somebody else’s principal',
      { name: 'bob', through: 'aws', principal },
      ['preview'],
    ],
  ] as const)('%s for a user %s [SEC-29]', async (code, _, by, environments) => {
    await expect(judged(by, environments)).rejects.toMatchObject({ code });
  });
});
