import { describe, expect, test } from 'vitest';
import { answer, localUser, runAwaitingApproval, writeDecision } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import type { LockkeeperError } from '../../errors/error.ts';
import { present } from '../../ports/table.ts';
import { freezeKey } from '../../table/keys.ts';
import { freeze, readFreeze, unfreeze } from './freeze.ts';

const changes = [{ id: 'a', things: { x: '1' } }];
const at = (harness: Harness, minutes = 0) => new Date(harness.clock.now() + minutes * 60_000).toISOString();
const by = { name: 'ada', through: 'github' } as const;
let words = 0;

/** Bypasses fault injection. */
const writer = (harness: Harness) => ({ ...harness.world(), table: harness.memory.table });

const freezes = (harness: Harness, environment: string, until = '2h', reason = 'year end', start = `word-${++words}`) =>
  freeze(writer(harness), repository.id, environment, { by, start, at: at(harness) }, until, reason);
const thaws = (harness: Harness, environment: string) =>
  unfreeze(writer(harness), repository.id, environment, { by, start: `word-${++words}`, at: at(harness) });

async function refusal(said: Promise<unknown>): Promise<string> {
  return said.then(
    () => 'taken',
    (error: LockkeeperError) => `${error.code}: ${error.message}`,
  );
}

async function previewRun(harness: Harness, more: object = {}) {
  harness.pull(7, 'one', changes);
  const id = await harness.command({ commit: 'one', environment: 'preview', scope: 'pr-7', ...more });
  await harness.quiet();
  return harness.run(id);
}

describe('a freeze', () => {
  test('holds until its end and not a moment longer, in its environment alone', async () => {
    const harness = createHarness();
    const { id } = repository;
    const { until } = await freezes(harness, 'production', '2h');
    expect(await readFreeze(harness.world(), id, 'production')).toEqual({
      environment: 'production',
      reason: 'year end',
      until,
      by: 'ada',
    });
    expect(await readFreeze(harness.world(), id, 'staging')).toBeUndefined();
    expect(await readFreeze(harness.world(), 'another', 'production')).toBeUndefined();
    harness.clock.advance(2 * 3_600_000 - 1);
    expect(await readFreeze(harness.world(), id, 'production')).toBeDefined();
    harness.clock.advance(1);
    expect(await readFreeze(harness.world(), id, 'production')).toBeUndefined();
  });

  test('needs a reason and an end, thirty days away at most', async () => {
    const harness = createHarness();
    expect(await refusal(freezes(harness, 'production', '31d'))).toContain('more than 30 days away');
    expect(await refusal(freezes(harness, 'production', '2020-01-01'))).toContain('is in the past');
    expect(await refusal(freezes(harness, 'production', 'friday'))).toContain('is not a valid date');
    expect(await refusal(freezes(harness, 'production', '2h', '  '))).toContain('A reason is required');
    expect(await readFreeze(harness.world(), repository.id, 'production')).toBeUndefined();
  });

  test('is not reinstated by a duplicate command', async () => {
    const harness = createHarness();
    const { id } = repository;
    const said = { by, start: 'first', at: at(harness) };
    await freeze(writer(harness), id, 'production', said, '2h', 'year end');
    harness.clock.advance(1000);
    await thaws(harness, 'production');
    await freeze(writer(harness), id, 'production', said, '2h', 'year end');
    expect(await readFreeze(harness.world(), id, 'production')).toBeUndefined();
    harness.clock.advance(1000);
    await freezes(harness, 'production', '1h', 'again');
    expect(await readFreeze(harness.world(), id, 'production')).toMatchObject({ reason: 'again' });
  });

  test('is ended by a later command despite a slow clock', async () => {
    const harness = createHarness();
    const { id } = repository;
    await freezes(harness, 'production');
    await unfreeze(writer(harness), id, 'production', { by, start: 'a clock that is behind', at: at(harness, -1) });
    expect(await readFreeze(harness.world(), id, 'production')).toBeUndefined();
    await freeze(writer(harness), id, 'production', { by, start: 'another', at: at(harness, -2) }, '3h', 'again');
    expect(await readFreeze(harness.world(), id, 'production')).toMatchObject({ reason: 'again' });
  });

  test('is written once despite a lost response or a race', async () => {
    const harness = createHarness();
    const { id } = repository;
    await freezes(harness, 'production', '2h', 'first');
    const meanwhile = { ...writer(harness) };
    let once = true;
    const table = {
      ...meanwhile.table,
      write: async (...given: Parameters<typeof meanwhile.table.write>) => {
        if (once) {
          once = false;
          await freezes(harness, 'production', '1h', 'second');
        }
        return meanwhile.table.write(...given);
      },
    };
    await unfreeze({ ...meanwhile, table }, id, 'production', { by, start: 'over the second', at: at(harness) });
    expect(await readFreeze(harness.world(), id, 'production')).toBeUndefined();
  });

  test('stays in force while its record is unreadable', async () => {
    const harness = createHarness();
    const { id } = repository;
    const damages = [
      { set: { until: 'soon' } },
      { set: { format: 2 } },
      { set: {}, remove: ['reason', 'writeId', 'start', 'until'] },
    ];
    for (const damage of damages) {
      await freezes(harness, 'preview');
      await harness.memory.table.write(freezeKey(id, 'preview'), damage, present);
      harness.clock.advance(30 * 24 * 3_600_000);
      expect(await readFreeze(harness.world(), id, 'preview')).toMatchObject({
        environment: 'preview',
        unreadable: true,
      });
      await thaws(harness, 'preview');
      expect(await readFreeze(harness.world(), id, 'preview')).toBeUndefined();
    }
    await freezes(harness, 'preview', '2h', 'anew');
    expect(await readFreeze(harness.world(), id, 'preview')).toMatchObject({ reason: 'anew' });
  });

  test('can be lifted, unless there is none', async () => {
    const harness = createHarness();
    await thaws(harness, 'staging');
    expect(harness.memory.items()).toEqual([]);
  });
});

describe('while an environment is frozen', () => {
  test('an unprotected apply is refused with the end time, reason, user and a hint [SEC-15]', async () => {
    const harness = createHarness();
    await freezes(harness, 'preview');
    const run = await previewRun(harness);
    expect(run).toMatchObject({ phase: 'done', outcome: 'failed', progress: { problem: { code: 'FROZEN' } } });
    expect(run.progress.problem?.message).toMatch(/^preview is frozen until .* by ada: year end\.$/);
    expect(harness.provider.writes).toEqual([]);
    expect(harness.memory.items().find((item) => item.sk === 'LEASE')).toMatchObject({ released: true });
    harness.clock.advance(2 * 3_600_000);
    expect((await previewRun(harness)).outcome).toBe('complete');
  });

  test('plans run and mention the freeze', async () => {
    const harness = createHarness();
    await freezes(harness, 'preview');
    const run = await previewRun(harness, { intent: 'plan' });
    expect(run.outcome).toBe('complete');
    expect((await harness.report(run.id)).warnings.map(({ code }) => code)).toContain('FROZEN');
  });

  test('an approved run waits and resumes when the freeze ends', async () => {
    const harness = createHarness();
    await freezes(harness, 'production');
    const run = await answer(harness, await runAwaitingApproval(harness, changes));
    expect(run).toMatchObject({
      phase: 'awaiting',
      approval: { freeze: { environment: 'production', reason: 'year end' } },
    });
    expect([...harness.code.checks.values()].map(({ text = '', summary }) => `${summary} ${text}`).join(' ')).toContain(
      'is frozen until',
    );
    for (let times = 0; times < 3; times += 1) await harness.sweep();
    expect(harness.provider.writes).toEqual([]);
    harness.clock.advance(2 * 3_600_000);
    await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
    expect(harness.states.open.size).toBe(0);
  });

  test('an approval that runs out meanwhile applies nothing', async () => {
    const harness = createHarness();
    await freezes(harness, 'production', '9d');
    const run = await answer(harness, await runAwaitingApproval(harness, changes));
    harness.clock.advance(3 * 86_400_000);
    await harness.sweep();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'done', outcome: 'expired' });
    expect(harness.provider.writes).toEqual([]);
  });

  test('it is shown once, and once more when it ends', async () => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, changes);
    await freezes(harness, 'production');
    await harness.sweep();
    expect(await harness.run(run.id)).toMatchObject({ approval: { freeze: { q: 1, reason: 'year end' } } });
    const check = () =>
      [...harness.code.checks.values()].map(({ text = '', summary }) => `${summary} ${text}`).join(' ');
    expect(check()).toContain('is frozen until');
    harness.code.checks.clear();
    await harness.sweep();
    expect(check()).toBe('');
    harness.clock.advance(2 * 3_600_000);
    await harness.sweep();
    expect((await harness.run(run.id)).approval.freeze).toBeUndefined();
    expect(check()).not.toContain('is frozen until');
  });

  test('a damaged freeze record holds an approved run until it is repaired (P7)', async () => {
    const harness = createHarness();
    await freezes(harness, 'production');
    const run = await runAwaitingApproval(harness, changes);
    await harness.memory.table.write(freezeKey(repository.id, 'production'), { set: { until: 'soon' } }, present);
    await answer(harness, run);
    for (let times = 0; times < 3; times += 1) await harness.sweep();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'awaiting', approval: { freeze: { unreadable: true } } });
    expect(harness.provider.writes).toEqual([]);
    expect(JSON.stringify([...harness.code.checks.values()])).toContain(
      'production is frozen because its freeze record cannot be read (it is corrupt)',
    );
    await thaws(harness, 'production');
    await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });

  test('a record damaged just before the approval check sends the run back to waiting', async () => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, changes);
    let said = false;
    harness.code.onAsk = (question) => {
      if (question !== 'file' || said) return; // The approval check is reading the plan.
      said = true;
      void harness.memory.table.write(
        freezeKey(repository.id, 'production'),
        { put: { until: 'soon' } },
        { is: 'always' },
      );
    };
    const parked = await answer(harness, run);
    harness.code.onAsk = undefined;
    expect(parked).toMatchObject({ phase: 'awaiting', approval: { request: run.approval.request } });
    expect(harness.provider.writes).toEqual([]);
    await thaws(harness, 'production');
    await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });

  test('a rejection ends its run', async () => {
    const harness = createHarness();
    await freezes(harness, 'production');
    expect((await answer(harness, await runAwaitingApproval(harness, changes), 'reject')).outcome).toBe('rejected');
  });

  test('a freeze between decision and approval check holds the run without looping [MUT-8]', async () => {
    const harness = createHarness();
    const run = await runAwaitingApproval(harness, changes);
    let said = false;
    harness.code.onAsk = (question) => {
      if (question !== 'file' || said) return; // The approval check is reading the plan.
      said = true;
      void freezes(harness, 'production');
    };
    const parked = await answer(harness, run);
    harness.code.onAsk = undefined;
    expect(parked).toMatchObject({ phase: 'awaiting' });
    for (let times = 0; times < 3; times += 1) await harness.sweep();
    expect(harness.provider.writes).toEqual([]);
    expect(harness.memory.items().find((item) => item.sk === 'LEASE')).toMatchObject({ released: true });
    harness.clock.advance(1000);
    await thaws(harness, 'production');
    await harness.sweep();
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });

  test('a preview whose line writes a frozen environment waits, too', async () => {
    const harness = createHarness();
    await freezes(harness, 'production');
    const elsewhere = [{ id: 'a', things: { x: '1' }, environment: 'production' }];
    const run = await runAwaitingApproval(harness, elsewhere, 'one', { environment: 'preview', scope: 'branch-x' });
    await writeDecision(harness, run, 'approve', localUser);
    await harness.sweep();
    expect(await harness.run(run.id)).toMatchObject({ phase: 'awaiting' });
    expect(harness.provider.writes).toEqual([]);
  });

  test('a manual destroy is refused, but a closed pull request is cleaned up', async () => {
    const harness = createHarness();
    const run = await harness.release(7, 'one', changes);
    expect(run.outcome).toBe('complete');
    await freezes(harness, 'preview');
    const typed = await harness.command({ commit: 'one', environment: 'preview', scope: 'pr-7', intent: 'destroy' });
    await harness.quiet();
    expect(await harness.run(typed)).toMatchObject({ outcome: 'failed', progress: { problem: { code: 'FROZEN' } } });
    expect(await harness.close(7, 'one')).toMatchObject({ kind: 'destroy', outcome: 'complete' });
    expect(harness.provider.writes.at(-1)).toMatchObject({ method: 'DELETE' });
  });
});
