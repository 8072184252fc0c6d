/** What a partial run leaves in the ledger and the head. test/scenarios/partial shows what users see. */

import { describe, expect, test } from 'vitest';
import type { Selection } from '../../../events/selection.ts';
import { answer } from '../../../test/support/harness/approvals.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { createStackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { ledgerLineOf } from '../../model/ledger/codec.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { readHead } from '../../store/ledger/head.ts';
import { runKey } from '../../table/keys.ts';
import { targetingOf } from '../stacks/state/targeting.ts';

const production = { environment: 'production', scope: 'main' };
const preview = { scope: 'pr-7', branch: 'feat-7' };

function open(where: object) {
  const self = createStackHarness();
  const { harness } = self;
  self.checksNewStates = true;
  let count = 0;
  function commit(lines: readonly object[]): void {
    harness.pull(7, `c${++count}`, lines);
    harness.code.commit(commitOf(`c${count}`), 'infra/net/main.tf', '');
  }
  async function start(selection?: Selection): Promise<Run> {
    harness.clock.advance(1000);
    const options = { busy: 'fail', ...(selection && { selection }) } as const;
    const id = await harness.command({ commit: `c${count}`, ...where, options });
    await harness.quiet();
    return harness.run(id);
  }
  async function apply(selection?: Selection): Promise<Run> {
    const run = await start(selection);
    return run.phase === 'awaiting' ? answer(harness, run) : run;
  }
  const entries = (): Entry[] =>
    harness.memory.items().flatMap((item) => (item.sk.startsWith('LEDGER#') ? ledgerLineOf(item).entries : []));
  return { self, harness, commit, start, apply, entries, live: () => Object.fromEntries(self.state().live) };
}

const net = (a: string, b: string): object => stackLine('net', { a, b }, { when_changed: true });
const app = stackLine('app', { a: '1' });
const targetA = { only: ['net'], target: ['thing.a'] };

describe.each([
  ['without approval', preview],
  ['with approval', production],
])('%s', (_, where) => {
  test.each(['1', '2'])('a targeted apply to %s is no release of the stack [MUT-283]', async (a) => {
    const { commit, apply, entries, live } = open(where);
    commit([net('1', '1')]);
    await apply();
    commit([net(a, '2')]);
    expect((await apply(targetA)).outcome).toBe('complete');
    expect(live()).toEqual({ 'thing.a': a, 'thing.b': '1' });
    expect(entries()).toMatchObject([{ record: { commit: commitOf('c1') } }]);
    await apply();
    expect(live()).toEqual({ 'thing.a': a, 'thing.b': '2' });
    expect(entries()).toMatchObject([{ record: { commit: commitOf('c2') } }]);
  });

  test('after a targeted first apply, the next one still may not delete what was there before', async () => {
    const { self, harness, commit, apply, live } = open(where);
    const found = () => new Map([['thing.old', '1']]);
    self.states.set('infra/net', { lineage: 'other', serial: 3, recorded: found(), live: found() });
    commit([net('1', '1')]);
    expect((await apply(targetA)).outcome).toBe('complete');
    const { lines } = await harness.report((await apply()).id);
    expect(lines).toMatchObject([{ problem: { code: 'STATE_CHANGED' } }]);
    expect(live()).toEqual({ 'thing.old': '1', 'thing.a': '1' });
  });

  test('a commit counts as released only after a run of the whole plan', async () => {
    const { harness, commit, apply } = open(where);
    const history = async (run: Run) =>
      (await readHead(harness.memory.table, runScope(run)))?.history.map(({ partial }) => partial);
    commit([net('1', '1'), app]);
    expect(await history(await apply({ only: ['net'] }))).toEqual([true]);
    expect(await history(await apply())).toEqual([undefined]);
    expect(await history(await apply({ only: ['net'] }))).toEqual([undefined]);
  });
});

test('a secret in an address ends the run, and reaches no plan document or report', async () => {
  const { self, harness, commit, start } = open(production);
  harness.secrets.set('TOKEN', 'CANARY-of-an-address');
  commit([app, stackLine('net', { a: { secret: 'env://TOKEN' } }, { depends_on: ['app'] })]);
  const run = await start({ only: ['net'], target: ['thing.CANARY-of-an-address'] });
  const report = await harness.report(run.id);
  expect([run.outcome, report?.problem?.code, self.jobs()]).toEqual(['failed', 'SECRET_IN_IDENTITY', []]);
  const stored = harness.bucket.keys().flatMap((key) => harness.bucket.bodies(key));
  expect(JSON.stringify([report, stored])).not.toContain('CANARY');
});

test('the digest binds the selection, and no selection supersedes another run [SEC-280]', async () => {
  const { harness, commit, start } = open(production);
  commit([
    { id: 'one', things: { x: '1' } },
    { id: 'two', things: { y: '1' }, depends_on: ['one'] },
  ]);
  const started = [await start(), await start({ only: ['two'] }), await start({ only: ['one', 'two'] })];
  const runs = await Promise.all(started.map(({ id }) => harness.run(id)));
  expect(runs.map(({ phase }) => phase)).toEqual(['awaiting', 'awaiting', 'awaiting']);
  expect(new Set(runs.map(({ approval }) => approval.request?.digest)).size).toBe(3);
});

test('a line that is left out is no orphan, and keeps its stack from another line [MUT-280]', async () => {
  const { harness, commit, apply, entries, live } = open(preview);
  commit([net('1', '1'), app]);
  await apply();
  await apply({ only: ['app'] });
  const before = entries();
  expect(before.map(({ orphan }) => orphan)).toEqual([undefined, undefined]);
  commit([net('1', '1'), app, stackLine('copy', { c: '1' }, { path: 'infra/net' })]);
  const { lines } = await harness.report((await apply({ only: ['copy'] })).id);
  expect(lines).toMatchObject([{ problem: { code: 'OWNED_BY_OTHER_SCOPE' } }]);
  expect([entries(), live()]).toEqual([before, { 'thing.a': '1', 'thing.b': '1' }]);
});

test('a partial run has a format that older versions refuse [MUT-281]', async () => {
  const { harness, commit, start } = open(production);
  commit([app]);
  const formatOf = async ({ id }: Run) => (await harness.memory.table.get(runKey(id)))?.['format'];
  expect([await formatOf(await start({ only: ['app'] })), await formatOf(await start())]).toEqual([8, 1]);
});

test('a later round of the run replaces nothing again [MUT-282]', () => {
  const purpose = { name: 'partial-apply', selection: { ...targetA, replace: ['thing.a'] } } as const;
  const after = (status: string) =>
    targetingOf({ request: { purpose } }, 'net', {
      spec: {},
      phase: 'applying',
      result: { status },
    } as RunLine);
  expect(after('waiting')).toEqual({ target: ['thing.a'], replace: ['thing.a'] });
  expect(after('applied')).toEqual({ target: ['thing.a'], isApplied: true });
});
