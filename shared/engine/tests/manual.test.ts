import { expect, test } from 'vitest';
import {
  commitOf,
  createHarness,
  type Harness,
  planOf,
  planPath,
  scopeOf,
} from '../../../test/support/harness/harness.ts';
import { things } from '../../../test/support/ports/example-op.ts';
import { written } from '../../../test/support/ports/memory-table.ts';
import { step } from '../../adapters/manual/step.ts';
import { createRegistry } from '../../adapters/registry.ts';
import { LockkeeperError, RetryLater } from '../../errors/error.ts';
import { confirmStep, findStep } from '../../intake/requests/confirm-line.ts';
import { resumeById } from '../../lifecycle/control/resume.ts';
import type { Op } from '../../model/op/op.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { writeOverride } from '../../store/overrides/override.ts';

const registry = createRegistry([things as Op, step as Op]);
const harness = (): Harness => createHarness('installation', { registry });

const manual = {
  id: 'invite',
  adapter: 'manual',
  op: 'step',
  title: 'Invite the bot',
  instructions: 'Open **settings** and press Invite.',
};
const needing = { id: 'b', things: { y: '2' }, depends_on: ['invite'] };
const changes = [{ id: 'a', things: { x: '1' } }, manual, needing];

/** Confirms a step without checking permissions. */
async function confirmed(on: Harness, line = 'invite', by = 'kim'): Promise<void> {
  const found = await findStep(on.world(), scopeOf(7), line);
  if ('done' in found) throw new Error('it was done before');
  await confirmStep(on.world(), scopeOf(7), found, word(on, by));
  await on.quiet();
}

const word = (on: Harness, name: string) => ({
  by: { name, through: 'machine' as const },
  start: on.world().ids.fresh(),
  at: new Date(on.clock.now()).toISOString(),
});

test('an unconfirmed step blocks only its dependents and causes no rollback', async () => {
  const on = harness();
  const run = await on.release(7, 'one', changes);
  expect(run).toMatchObject({ phase: 'waiting', outcome: 'partial' });
  expect(await on.statuses(run.id)).toEqual({ a: 'applied', invite: 'waiting', b: 'waiting' });
  expect(on.provider.names()).toEqual(['x=1']);
  const report = await on.report(run.id);
  expect(report.lines.find((line) => line.id === 'invite')).toMatchObject({
    waitingFor: 'confirmation',
    problem: { code: 'MANUAL_STEP_PENDING' },
    manual: {
      title: 'Invite the bot',
      action: 'do',
      instructions: 'Open **settings** and press Invite.',
      observable: false,
    },
  });
  expect(report.lines.find((line) => line.id === 'b')).toMatchObject({
    waitingFor: 'confirmation',
    waitingOn: 'invite',
  });
});

test('a confirmation resumes the run and is recorded with its user', async () => {
  const on = harness();
  const run = await on.release(7, 'one', changes);
  await confirmed(on);
  expect(await on.run(run.id)).toMatchObject({ phase: 'done', outcome: 'complete' });
  expect(await on.statuses(run.id)).toEqual({ a: 'unchanged', invite: 'applied', b: 'applied' });
  const ledger = await readLedgerLine(on.memory.table, scopeOf(7), 'invite');
  expect(ledger?.entries).toMatchObject([
    { key: 'step:Invite the bot', record: { title: 'Invite the bot', how: 'confirmed', by: 'kim' } },
  ]);
  const again = await on.release(7, 'two', changes);
  expect(await on.statuses(again.id)).toEqual({ a: 'unchanged', invite: 'unchanged', b: 'unchanged' });
});

test('changed instructions need a new confirmation', async () => {
  const on = harness();
  await on.release(7, 'one', changes);
  await confirmed(on);
  const other = await on.release(7, 'two', [
    changes[0] as object,
    { ...manual, instructions: 'Do something else.' },
    needing,
  ]);
  expect(await on.statuses(other.id)).toEqual({ a: 'unchanged', invite: 'waiting', b: 'waiting' });
  const { by, at, start } = word(on, 'kim');
  await writeOverride(on.world(), scopeOf(7), `${start} again`, {
    kind: 'confirm',
    line: 'invite',
    by,
    at,
    shown: { key: 'x', mac: 'of something else' },
  });
  await resumeById(on.world(), other.id);
  await on.quiet();
  expect(await on.statuses(other.id)).toMatchObject({ invite: 'waiting' });
  expect((await on.report(other.id)).lines.find(({ id }) => id === 'invite')?.notes?.['unused']).toContain('kim');
});

test('a failure after a step was done rolls back what the run made, and leaves the step done', async () => {
  const on = harness();
  const run = await on.release(7, 'one', changes);
  on.provider.faults.fail(
    (call) => call.name === 'y',
    new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'no' }),
    10,
  );
  await confirmed(on);
  expect(await on.run(run.id)).toMatchObject({ outcome: 'failed' });
  expect(await on.statuses(run.id)).toEqual({ a: 'rolled_back', invite: 'applied', b: 'failed' });
  expect(on.provider.names()).toEqual([]);
  expect((await readLedgerLine(on.memory.table, scopeOf(7), 'invite'))?.entries).toMatchObject([
    { record: { by: 'kim' } },
  ]);
});

test('a renamed line keeps what was done under its old name', async () => {
  const on = harness();
  await on.release(7, 'one', changes);
  await confirmed(on);
  const renamed = await on.release(7, 'two', [changes[0] as object, { ...manual, id: 'invited' }]);
  expect(await on.statuses(renamed.id)).toEqual({ a: 'unchanged', invited: 'unchanged' });
  expect((await readLedgerLine(on.memory.table, scopeOf(7), 'invite'))?.entries ?? []).toEqual([]);
});

test('destroy forgets a step that has no undo', async () => {
  const on = harness();
  await on.release(7, 'one', changes);
  await confirmed(on);
  const destroyed = await on.close(7, 'one');
  expect(destroyed).toMatchObject({ outcome: 'complete', kind: 'destroy' });
  expect(on.provider.names()).toEqual([]);
});

test("destroy keeps a step's dependencies until its undo is confirmed", async () => {
  const on = harness();
  const withUndo = [changes[0] as object, { ...manual, undo: 'Remove the bot.', depends_on: ['a'] }, needing];
  await on.release(7, 'one', withUndo);
  await confirmed(on);
  const destroyed = await on.close(7, 'one');
  expect(destroyed).toMatchObject({ phase: 'waiting', outcome: 'partial', kind: 'destroy' });
  expect(await on.statuses(destroyed.id)).toEqual({ a: 'waiting', b: 'destroyed', invite: 'waiting' });
  expect(on.provider.names()).toEqual(['x=1']);
  expect((await on.report(destroyed.id)).lines.find(({ id }) => id === 'invite')?.manual).toEqual({
    title: 'Invite the bot',
    action: 'undo',
    instructions: 'Remove the bot.',
    observable: false,
    confirm: 'lockkeeper run confirm invite --pr 7',
  });
  await confirmed(on);
  expect(await on.run(destroyed.id)).toMatchObject({ phase: 'done', outcome: 'complete' });
  expect(on.provider.names()).toEqual([]);
  expect(on.memory.items().filter(({ sk }) => sk.startsWith('CONFIRM#'))).toMatchObject([{ usedBy: destroyed.id }]);
});

test('a pull request inherits the completed steps of its branch', async () => {
  const on = harness();
  on.code.tips.set('feat-7', commitOf('zero'));
  on.code.commit(commitOf('zero'), planPath, planOf([manual]));
  await on.command({ commit: 'zero', branch: 'feat-7', scope: 'branch-feat-7' });
  await on.quiet();
  const found = await findStep(on.world(), scopeOf('branch-feat-7'), 'invite');
  if ('done' in found) throw new Error('it was done before');
  await confirmStep(on.world(), scopeOf('branch-feat-7'), found, word(on, 'kim'));
  await on.quiet();
  const run = await on.release(7, 'one', [manual]);
  expect(await on.statuses(run.id)).toEqual({ invite: 'unchanged' });
  expect((await readLedgerLine(on.memory.table, scopeOf('branch-feat-7'), 'invite'))?.entries ?? []).toEqual([]);
  expect((await readLedgerLine(on.memory.table, scopeOf(7), 'invite'))?.entries).toMatchObject([
    { record: { by: 'kim' } },
  ]);
});

test('a confirmation given while other lines are running is not lost (P5)', async () => {
  const on = harness();
  let phase: string | undefined;
  on.provider.faults.before(
    (call) => call.method === 'POST',
    async () => {
      const found = await findStep(on.world(), scopeOf(7), 'invite');
      if ('done' in found) throw new Error('it was done before');
      phase = found.run.phase;
      await confirmStep(on.world(), scopeOf(7), found, word(on, 'kim'));
    },
  );
  const run = await on.release(7, 'one', [manual, { id: 'z', things: { x: '1' } }]);
  expect(phase).toBe('applying');
  expect(run).toMatchObject({ phase: 'done', outcome: 'complete', round: 2 });
});

test('a rename interrupted by a crash is completed, and destroy asks for one undo (P4)', async () => {
  const on = harness();
  const undone = { ...manual, undo: 'Remove the bot.' };
  await on.release(7, 'one', [undone]);
  await confirmed(on);
  const isTaken = written('SCOPE#', 'LEDGER#invite');
  on.memory.faults.fail((call) => isTaken(call) && hasNewName(on), new RetryLater('died in between', 1));
  const run = await on.release(7, 'two', [{ ...undone, id: 'bot' }]);
  expect(await on.statuses(run.id)).toEqual({ bot: 'unchanged' });
  expect((await on.report(run.id)).drift).toEqual([]);
  expect((await readLedgerLine(on.memory.table, scopeOf(7), 'invite'))?.entries ?? []).toEqual([]);
  const closed = await on.close(7, 'two');
  expect(await on.statuses(closed.id)).toEqual({ bot: 'waiting' });
});

const hasNewName = (on: Harness): boolean =>
  on.memory.items().some(({ sk, entries }) => sk === 'LEDGER#bot' && (entries as unknown[]).length > 0);
