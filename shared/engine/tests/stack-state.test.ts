/** A stack is its state: what a destroy uses, and what happens when the state changes, moves or is shared. */

import { describe, expect, test } from 'vitest';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import { runUntilIdle } from '../../../test/support/harness/fault-sweep.ts';
import { commitOf, planPath, repository, scopeOf } from '../../../test/support/harness/harness.ts';
import { policyAt, scanned } from '../../../test/support/harness/scans.ts';
import {
  createStackHarness,
  type StackHarness,
  stackLine,
  stacksPolicy,
} from '../../../test/support/harness/stacks.ts';
import { type FakeState, toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import { hintOf } from '../../advice/sentences.ts';
import type { Problem } from '../../errors/error.ts';
import type { ToolOutcome } from '../../model/iac/tool-work.ts';
import { stackEntriesIn, stackInputsContext } from '../../model/kinds/stack.ts';
import { entryCodec, ledgerLineOf } from '../../model/ledger/codec.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { StackEntry } from '../../model/ledger/stack-entry.ts';
import type { Run } from '../../model/run/run.ts';
import { absent, present } from '../../ports/table.ts';
import { encrypt } from '../../secrets/encryption.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import { offering } from './steps.fixture.ts';

type Command = Parameters<StackHarness['harness']['command']>[0];
const production = { environment: 'production', scope: 'main' };
const preview = { scope: 'pr-7', branch: 'feat-7' };
const prune = { intent: 'prune', options: { busy: 'fail', confirmed: true } } as const;
const forget = (orphans: boolean): Partial<Command> => ({
  ...prune,
  options: { ...prune.options, forget: true, only: 'net', ...(orphans && { orphans: true }) },
});

function open(where: Partial<Command> = preview) {
  const self = createStackHarness();
  const { harness } = self;
  self.checksNewStates = true;
  let count = 0;
  async function command(more: Partial<Command>, approves = true): Promise<Run> {
    const id = await harness.command({ commit: `c${count}`, ...where, ...more });
    await harness.quiet();
    const run = await harness.run(id);
    return run.phase === 'awaiting' && approves ? answer(harness, run) : run;
  }
  function apply(lines: readonly object[], more: Partial<Command> = {}, approves = true): Promise<Run> {
    harness.pull(7, `c${++count}`, lines);
    return command(more, approves);
  }
  const problem = async (run: Run): Promise<Problem | undefined> =>
    (await harness.report(run.id)).lines.find((line) => line.problem)?.problem;
  const ledger = () => harness.memory.items().filter(({ sk }) => sk.startsWith('LEDGER#'));
  const entries = () => ledger().flatMap((item) => stackEntriesIn(ledgerLineOf(item)));
  const destroy = (more: Partial<Command> = {}): Promise<Run> => command({ intent: 'destroy', ...more });
  const live = (key?: string): string[] => [...self.state(key).live.keys()];
  async function rewrite(change: (entry: StackEntry) => StackEntry): Promise<void> {
    for (const item of ledger()) {
      const changed = stackEntriesIn(ledgerLineOf(item)).map((entry) => entryCodec.encode(change(entry)));
      await harness.memory.table.write(item, { set: { entries: changed } }, present);
    }
  }
  return { self, harness, command, apply, destroy, problem, ledger, entries, rewrite, live };
}

const empty = (lineage: string): FakeState => ({ lineage, serial: 0, recorded: new Map(), live: new Map() });
const copyOf = (state: FakeState, more: Partial<FakeState> = {}): FakeState => ({
  ...state,
  recorded: new Map(state.recorded),
  ...more,
});
function filled(lineage: string, address: string): FakeState {
  return { lineage, serial: 3, recorded: new Map([[address, '1']]), live: new Map([[address, '1']]) };
}
const destroyed = ({ lineage, serial }: FakeState): FakeState => ({ ...empty(lineage), serial: serial + 1 });
const losses: [change: string, next: (state: FakeState) => FakeState][] = [
  ['emptied', destroyed],
  ['missing', () => empty('new')],
  ['different', () => filled('other', 'thing.a')],
];
const net = stackLine('net', { a: '1' });
const [inWorkspace, workspace] = [{ ...net, workspace: 'own' }, 'infra/net#own'];

describe.each([
  ['without approval', preview],
  ['with approval', production],
])('%s', (_, where) => {
  test.each([{}, { when_changed: true }])(
    'a destroy uses the commit of a release that changed nothing (%j)',
    async (more) => {
      const { apply, entries } = open(where);
      await apply([{ ...net, ...more }]);
      expect((await apply([{ ...net, ...more }])).outcome).toBe('complete');
      expect(entries()).toMatchObject([{ record: { commit: commitOf('c2') } }]);
    },
  );

  test('a destroy does not use a commit whose apply failed', async () => {
    const { self, apply, destroy, entries, live } = open(where);
    await apply([net]);
    self.breaksAfter = 1;
    expect((await apply([stackLine('net', { a: '1', b: '1', c: '1' })])).outcome).not.toBe('complete');
    self.breaksAfter = undefined;
    expect(entries()).toMatchObject([{ record: { commit: commitOf('c1') } }]);
    await destroy();
    expect([self.runner.began.at(-1)?.work.variables, live()]).toEqual([{ a: '1' }, []]);
  });

  test.each(losses)('a state that is %s stops the apply, and the commit is not recorded', async (change, next) => {
    const { self, apply, problem, entries } = open(where);
    await apply([net]);
    self.states.set('infra/net', next(self.state()));
    const { serial } = self.state();
    expect(await problem(await apply([stackLine('net', { a: '2' })]))).toMatchObject({
      code: 'STATE_CHANGED',
      details: { change },
    });
    expect([self.state().serial, entries()[0]?.record.commit]).toEqual([serial, commitOf('c1')]);
  });

  describe.each([
    ['the default workspace', 'infra/net', {}],
    ['a named workspace', 'infra/net#own', { workspace: 'own' }],
  ])('in %s,', (_which, key, more) => {
    const lineOf = (a: string) => [stackLine('net', { a }, more)];
    const unread = { format: 1, toolOutput: '', ...toolFailed('apply-failed') } as const;

    describe.each([
      ['left no result', 'dies'],
      ['could not read the state back', unread],
    ] as const)('after an apply that %s', (_how, outcome) => {
      test.each(losses)('a state that is %s stops the apply until it is back', async (change, next) => {
        const { self, apply, problem, entries, live } = open(where);
        await apply(lineOf('1'));
        self.instead = (work) => (work.do === 'plan' ? undefined : outcome);
        await apply(lineOf('2'));
        self.instead = undefined;
        expect(entries()).toMatchObject([{ record: { observed: { unsure: true } } }]);
        const backup = self.state(key);
        self.states.set(key, next(backup));
        const before = live(key);
        expect(await problem(await apply(lineOf('2')))).toMatchObject({
          code: 'STATE_CHANGED',
          next: offering({ verb: 'forget', line: 'net' }),
          details: { change },
        });
        expect(live(key)).toEqual(before);
        self.states.set(key, backup);
        expect((await apply(lineOf('2'))).outcome).toBe('complete');
      });
    });

    test.each(['apply', 'destroy'])('a destroy that finished without a result stops no %s', async (next) => {
      const { self, apply, destroy, live } = open(where);
      await apply(lineOf('1'));
      self.instead = (work) => (work.do === 'plan' ? undefined : 'dies');
      expect((await destroy()).outcome).toBe('failed');
      self.instead = undefined;
      self.states.set(key, 'workspace' in more ? empty('new') : destroyed(self.state(key)));
      const { outcome } = await (next === 'apply' ? apply(lineOf('1')) : destroy());
      expect([outcome, live(key)]).toEqual(['complete', next === 'apply' ? ['thing.a'] : []]);
    });
  });

  test('a line that selects an empty state is refused until the state is copied there', async () => {
    const { self, apply, command, destroy, problem, live } = open(where);
    await apply([net]);
    const moved = [{ ...net, workspace: 'new' }];
    expect(await problem(await apply(moved))).toMatchObject({
      code: 'STATE_CHANGED',
      next: offering({ verb: 'forget', line: 'net' }),
    });
    expect(live('infra/net#new')).toEqual([]);
    self.states.set('infra/net#new', copyOf(self.state(), { lineage: 'migrated', ids: self.state().lineage }));
    expect((await apply(moved)).outcome).toBe('complete');
    await command(prune);
    expect(live()).toEqual(['thing.a']);
    await destroy();
    expect(live()).toEqual([]);
  });

  test('an older copy of the state is refused', async () => {
    const { self, apply, problem } = open(where);
    await apply([net]);
    self.states.set('infra/net#new', copyOf(self.state()));
    const grown = stackLine('net', { a: '1', b: '1' });
    await apply([grown]);
    expect(await problem(await apply([{ ...grown, workspace: 'new' }]))).toMatchObject({
      details: { change: 'outdated' },
    });
  });

  test.each([true, false])('a second line on one state is refused (state empty: %s)', async (isEmpty) => {
    const { self, apply, problem, live } = open(where);
    self.states.set('infra/app', self.state());
    if (!isEmpty) await apply([net]);
    expect(await problem(await apply([net, stackLine('app', { b: '1' })]))).toMatchObject({
      code: 'OWNED_BY_OTHER_SCOPE',
    });
    expect(live().length).toBeLessThan(2);
    expect(self.state().serial).toBe(live().length);
  });

  test('a first apply deletes nothing that was in the state', async () => {
    const { self, apply, problem, live, entries } = open(where);
    self.states.set('infra/net', filled('other', 'thing.old'));
    expect(await problem(await apply([net]))).toMatchObject({
      code: 'STATE_CHANGED',
      message: expect.stringContaining('thing.old'),
    });
    expect([live(), entries()]).toEqual([['thing.old'], []]);
  });

  test('a new line on the state of a removed line does not delete its resources', async () => {
    const { self, apply, problem, live } = open(where);
    self.states.set('infra/app', self.state());
    await apply([net]);
    expect(await problem(await apply([stackLine('app', { b: '1' })]))).toMatchObject({ code: 'STATE_CHANGED' });
    expect(live()).toEqual(['thing.a']);
  });

  test('a root that moves and moves back survives each prune, and is destroyed in the end', async () => {
    const { self, apply, command, destroy, live } = open(where);
    self.states.set('infra/app', self.state());
    for (const lines of [[net], [stackLine('app', { a: '1' })], [net]])
      expect((await apply(lines)).outcome).toBe('complete');
    await command(prune);
    expect(live()).toEqual(['thing.a']);
    await destroy();
    expect(live()).toEqual([]);
  });

  test('a stack that was destroyed by hand is removed, with a note', async () => {
    const { self, harness, apply, destroy, entries } = open(where);
    await apply([inWorkspace]);
    self.states.set(workspace, destroyed(self.state(workspace)));
    const { status, lines } = await harness.report((await destroy()).id);
    expect([status, entries()]).toEqual(['complete', []]);
    expect(lines[0]?.notes?.['destroyed']).toMatch(/already empty; unless .* they remain: .*destroy` in infra\/net/);
  });

  test.each([
    ['destroy', false],
    ['prune', false],
    ['destroy', true],
  ])(
    'a %s warns of a workspace that the tool finds deleted, or fails in another backend (%s)',
    async (intent, isElsewhere) => {
      const { self, harness, apply, command, problem, entries } = open(where);
      await apply([inWorkspace]);
      if (intent === 'prune') await apply([]);
      self.states.set(workspace, empty('new'));
      const { tool } = self.runner;
      self.runner.tool = (work, at) => {
        const { observed, ...outcome } = tool(work, at) as ToolOutcome;
        const location = isElsewhere && { location: '0123456789ab' };
        return { ...outcome, ...(observed && { observed: { ...observed, ...location, deleted: true } }) };
      };
      const run = await command(intent === 'prune' ? prune : { intent: 'destroy' });
      const isWarned = (await harness.report(run.id)).warnings.some(({ message }) =>
        message.includes('already deleted'),
      );
      expect([(await problem(run))?.code, isWarned, entries().length]).toEqual(
        isElsewhere ? ['STATE_CHANGED', false, 1] : [undefined, true, 0],
      );
    },
  );

  describe.each<[string, (state: FakeState) => FakeState]>([
    ['is gone', () => empty('new')],
    ['was replaced by an empty copy', (state) => ({ ...destroyed(state), serial: state.serial })],
  ])('a state that %s', (finding, next) => {
    test.each([
      ['destroy', 'restored'],
      ['destroy', 'forgotten'],
      ['prune', 'restored'],
      ['prune', 'forgotten'],
    ])('fails a %s until it is %s', async (intent, repair) => {
      const { self, harness, apply, command, problem, entries, live } = open(where);
      const remove = () => command(intent === 'prune' ? prune : { intent: 'destroy' });
      await apply([inWorkspace]);
      if (intent === 'prune') await apply([]);
      const backup = self.state(workspace);
      self.states.set(workspace, next(backup));
      const failed = await remove();
      expect(await problem(failed)).toMatchObject({
        code: 'STATE_CHANGED',
        message: expect.stringContaining(finding),
        next: offering({ verb: 'forget', line: 'net', flags: intent === 'prune' ? { orphans: true } : {} }),
      });
      expect(failed.outcome).toBe('failed');
      expect([(await harness.report(failed.id)).lines[0]?.notes?.['destroyed'], entries().length]).toEqual([
        undefined,
        1,
      ]);
      self.states.set(workspace, backup);
      await (repair === 'restored' ? remove() : command(forget(intent === 'prune')));
      expect([entries(), live(workspace)]).toEqual([[], repair === 'restored' ? [] : ['thing.a']]);
    });
  });

  test.each([
    ['an apply', inWorkspace, workspace],
    ['a destroy', net, 'infra/net'],
  ])('%s with an unknown outcome does not hide a lost state from a destroy', async (job, line, key) => {
    const { self, apply, destroy, problem, entries } = open(where);
    await apply([line]);
    self.instead = (work) => (work.do === 'plan' ? undefined : 'dies');
    await (job === 'an apply' ? apply([{ ...line, variables: { a: '2' } }]) : destroy());
    self.instead = undefined;
    self.states.set(key, empty('new'));
    expect(await problem(await destroy())).toMatchObject({ code: 'STATE_CHANGED', details: { change: 'missing' } });
    expect(entries()).toHaveLength(1);
  });

  test('a root that moved is destroyed in full, although its workspace goes with the newer entry', async () => {
    const { self, apply, destroy, entries } = open(where);
    const state = self.state(workspace);
    self.states.set('infra/app#own', state);
    await apply([inWorkspace]);
    await apply([{ ...inWorkspace, path: 'infra/app' }]);
    expect(entries()).toHaveLength(2);
    const { tool } = self.runner;
    self.runner.tool = (work, at) => {
      const outcome = tool(work, at) as ToolOutcome;
      if (outcome.did === 'applied') Object.assign(state, { lineage: 'new', serial: 0 });
      return outcome;
    };
    expect([(await destroy()).outcome, entries(), state.live.size]).toEqual(['complete', [], 0]);
  });

  describe.each([
    ['first', []],
    ['later', [net]],
  ])('a %s apply whose state lacks what it created', (_which, earlier) => {
    const grown = [stackLine('net', { a: '1', b: '1' })];
    async function afterLoss(end: 'refused' | 'killed' | 'dies') {
      const opened = open(where);
      const { self, harness, apply, destroy } = opened;
      if (earlier.length > 0) await apply(earlier);
      const { tool } = self.runner;
      let saved = self.state();
      self.runner.tool = (work, at) => {
        const state = self.state();
        const [before, serial] = [copyOf(state), state.serial];
        const outcome = tool(work, at) as ToolOutcome;
        if (outcome.did !== 'applied' || state.serial === serial) return outcome;
        saved = copyOf(state);
        self.states.set('infra/net', { ...before, live: new Map(before.recorded) });
        const { observed } = tool({ ...work, do: 'plan' }, at) as ToolOutcome;
        const how = end === 'killed' ? { killed: true as const } : { unsavedState: 'e30=' };
        const failure = toolFailed('apply-failed', { ...how, ...(outcome.plan && { planned: outcome.plan }) });
        return end === 'dies' ? end : { format: 1, toolOutput: '', ...failure, ...(observed && { observed }) };
      };
      const failed = await apply(grown);
      self.runner.tool = tool;
      const said = async (): Promise<string> => {
        const { status, kept = [], lines } = await harness.report((await destroy()).id);
        return [status, ...kept, lines[0]?.notes?.['destroyed'] ?? []].flat().join(': ');
      };
      return { ...opened, failed, said, push: () => self.states.set('infra/net', saved) };
    }

    test.each([true, false])('stops a destroy until the state is pushed (applied again: %s)', async (isApplied) => {
      const { apply, destroy, problem, failed, push, said, live } = await afterLoss('refused');
      expect(await problem(await destroy())).toMatchObject({
        code: 'STATE_CHANGED',
        next: offering({ verb: 'unsaved', run: failed.id, line: 'net' }),
      });
      push();
      if (isApplied) expect((await apply(grown)).outcome).toBe('complete');
      expect([await said(), live()]).toEqual(['complete: terraform infra/net', []]);
    });

    test.each([
      ['refused', true],
      ['killed', false],
      ['dies', false],
    ] as const)('is named by the destroy (%s, applied again: %s)', async (end, isApplied) => {
      const { apply, failed, said } = await afterLoss(end);
      if (isApplied) await apply(grown);
      expect(await said()).toMatch(`complete: terraform infra/net (run ${failed.id.slice(0, 12)} may have created`);
    });
  });

  test('two lines swap their roots by way of new ids', async () => {
    const { apply, destroy, problem, live } = open(where);
    const app = stackLine('app', { b: '1' });
    const named = (one: string, other: string) => [
      { ...net, id: one },
      { ...app, id: other },
    ];
    await apply(named('live', 'idle'));
    expect(await problem(await apply(named('idle', 'live')))).toMatchObject({
      message: expect.stringContaining('belongs to line live, which is still in the plan'),
      hint: expect.stringContaining('give line live a new id'),
    });
    for (const lines of [named('x', 'y'), named('idle', 'live')]) expect((await apply(lines)).outcome).toBe('complete');
    await destroy();
    expect([live(), live('infra/app')]).toEqual([[], []]);
  });

  test.each([0, 1])('a line takes over the root of a removed line, whichever was applied last (%i)', async (last) => {
    const { apply, command, live } = open(where);
    const app = stackLine('app', { b: '1' });
    await apply([last === 0 ? app : net]);
    await apply([net, app]);
    await apply(last === 0 ? [stackLine('net', { a: '2' }), app] : [net, stackLine('app', { b: '2' })]);
    expect((await apply([{ ...app, id: 'net' }])).outcome).toBe('complete');
    await command(prune);
    expect([live(), live('infra/app')]).toEqual([[], ['thing.b']]);
  });

  test('a destroy that cannot read the state fails, and says how to give it up', async () => {
    const { self, apply, destroy, problem, entries } = open(where);
    await apply([net]);
    self.runner.tool = () => ({ format: 1, toolOutput: '', ...toolFailed('plan-failed') });
    expect(hintOf((await problem(await destroy())) as Problem)).toContain('lockkeeper resource forget net');
    expect(entries()).toHaveLength(1);
  });

  test('a destroy that cannot use its files says that they are those of the last release', async () => {
    const { self, apply, destroy, problem, entries } = open(where);
    await apply([net]);
    self.runner.tool = () => ({ format: 1, toolOutput: '', ...toolFailed('source-unusable') });
    expect(hintOf((await problem(await destroy())) as Problem)).toMatch(
      /last released commit.*lockkeeper resource forget net/,
    );
    expect(entries()).toHaveLength(1);
  });

  test('a destroy leaves what somebody else put into a state that was empty', async () => {
    const { self, harness, apply, destroy, entries, live } = open(where);
    await apply([stackLine('net', {})]);
    self.states.set('infra/net', filled('other', 'thing.theirs'));
    expect(await harness.report((await destroy()).id)).toMatchObject({
      status: 'complete',
      kept: ['terraform infra/net (its state has resources that Lockkeeper did not create)'],
    });
    expect([live(), entries()]).toEqual([['thing.theirs'], []]);
  });

  test('a destroy leaves a stack whose claim another scope holds', async () => {
    const { harness, apply, destroy, entries, live } = open(where);
    const claims = () => harness.memory.items(({ sk }) => sk === 'CLAIM');
    await apply([net]);
    for (const claim of claims()) await harness.memory.table.write(claim, { set: { scope: scopeOf(8) } }, present);
    expect((await destroy()).outcome).toBe('complete');
    expect([live(), entries(), claims()]).toMatchObject([['thing.a'], [], [{ scope: scopeOf(8) }]]);
  });

  test('a root that moves twice survives the prune, and is destroyed in the end', async () => {
    const { self, apply, command, destroy, entries, live } = open(where);
    for (const id of ['net', 'app', 'web']) {
      self.states.set(`infra/${id}`, self.state());
      expect((await apply([stackLine(id, { a: '1' })])).outcome).toBe('complete');
    }
    await command(prune);
    expect([live(), entries()]).toMatchObject([['thing.a'], [{ key: 'infra/web', createdBy: 'lockkeeper' }]]);
    await destroy();
    expect(live()).toEqual([]);
  });

  test.each(['net', 'app'])(
    'a moved root that an earlier version recorded as adopted by line %s is still destroyed after a prune',
    async (id) => {
      const { self, apply, command, destroy, entries, rewrite, live } = open(where);
      self.states.set('infra/app', self.state());
      await apply([net]);
      await apply([{ ...net, id, path: 'infra/app' }]);
      await rewrite((entry) => {
        const { succeeds: _succeeds, ...stack } = entry.record;
        return entry.key === 'infra/app' ? { ...entry, createdBy: 'adopted', record: stack } : entry;
      });
      expect((await command(prune)).outcome).toBe('complete');
      expect([live(), entries()]).toMatchObject([['thing.a'], [{ key: 'infra/app', createdBy: 'lockkeeper' }]]);
      await destroy();
      expect(live()).toEqual([]);
    },
  );

  test('a destroy refuses a state that was replaced', async () => {
    const { self, apply, destroy, problem, live } = open(where);
    await apply([net]);
    self.states.set('infra/net', filled('other', 'thing.a'));
    expect(await problem(await destroy())).toMatchObject({ code: 'STATE_CHANGED' });
    expect(live()).toEqual(['thing.a']);
  });

  test('an entry of an earlier version is checked by its lineage, and then applies and destroys', async () => {
    const { self, harness, apply, destroy, problem, ledger, live } = open(where);
    await apply([net]);
    for (const item of ledger()) {
      const entries = stackEntriesIn(ledgerLineOf(item)).map(
        ({ record: { observed: _observed, fresh: _fresh, ...record }, ...entry }) => ({ ...entry, record }),
      );
      await harness.memory.table.write(
        item,
        { set: { entries: entries.map((entry) => entryCodec.encode(entry as Entry)) } },
        present,
      );
    }
    const state = self.state();
    self.states.set('infra/net', empty('new'));
    expect(await problem(await apply([net]))).toMatchObject({ code: 'STATE_CHANGED' });
    self.states.set('infra/net', state);
    expect((await destroy()).outcome).toBe('complete');
    expect(live()).toEqual([]);
  });
});

test.each(['restored', 'forgotten'])('a close fails on its check until its lost state is %s', async (repair) => {
  const { self, harness, command, entries, live } = open();
  await harness.release(7, 'c0', [inWorkspace]);
  const backup = self.state(workspace);
  self.states.set(workspace, empty('new'));
  const { id, outcome } = await harness.close(7, 'c0');
  expect([outcome, entries().length]).toEqual(['failed', 1]);
  expect([...harness.code.checks.values()].at(-1)).toMatchObject({ conclusion: 'failure' });
  expect(JSON.stringify([...harness.code.comments.values()])).toContain('/lockkeeper forget net');
  if (repair === 'restored') self.states.set(workspace, backup);
  else await command(forget(false));
  harness.clock.advance(3_600_000);
  await harness.sweep();
  const run = await harness.run(id);
  expect([run.outcome, run.timers.resumeAt, entries(), live(workspace)]).toEqual(['complete', undefined, [], []]);
});

test('a destroy does not use a commit that was never approved', async () => {
  const { apply, entries } = open(production);
  await apply([net]);
  expect((await apply([stackLine('net', { a: '2' })], {}, false)).phase).toBe('awaiting');
  expect(entries()).toMatchObject([{ record: { commit: commitOf('c1') } }]);
});

test('a preview cannot take the state of production, even one that production no longer declares', async () => {
  const { self, apply, problem, live } = open(production);
  self.states.set('infra/app', self.state());
  await apply([net]);
  await apply([stackLine('web', {})]);
  const run = await apply([stackLine('app', { a: '2' })], { ...preview, environment: 'preview' });
  expect(await problem(run)).toMatchObject({
    code: 'OWNED_BY_OTHER_SCOPE',
    message: expect.stringContaining('production'),
  });
  expect([live(), self.state().live.get('thing.a')]).toEqual([['thing.a'], '1']);
});

test('a state that another line has claimed but not yet filled is refused to a second scope', async () => {
  const { self, apply, problem } = open(production);
  self.states.set('infra/app', self.state());
  await apply([stackLine('net', {})]);
  expect(
    await problem(await apply([stackLine('app', { a: '1' })], { ...preview, environment: 'preview' })),
  ).toMatchObject({ code: 'OWNED_BY_OTHER_SCOPE' });
});

test('a destroy removes the stack from the index of states', async () => {
  const { harness, apply, destroy } = open();
  const listed = (): unknown[] =>
    harness.memory.items().flatMap(({ pk, stacks }) => (pk.startsWith('STATE#') ? stacks : []));
  await apply([net]);
  await apply([stackLine('net', { b: '1' })]);
  expect(listed()).toHaveLength(3);
  await destroy();
  expect(listed()).toEqual([]);
});

test.each(['restored', 'deleted'])('a damaged state index stops a destroy until it is %s', async (repair) => {
  const { harness, apply, destroy, problem, live } = open();
  const { table } = harness.memory;
  await apply([net]);
  const listings = harness.memory.items(({ pk }) => pk.startsWith('STATE#'));
  for (const { pk, sk } of listings) await table.write({ pk, sk }, { set: { stacks: null } }, present);
  expect(await problem(await destroy())).toMatchObject({
    code: 'RECEIPT_CORRUPT',
    hint: expect.stringMatching(/^Restore the item STATE#\w+ STATE from a backup/),
  });
  for (const { pk, sk, ...put } of listings)
    await table.write({ pk, sk }, repair === 'restored' ? { put } : { delete: true }, present);
  expect([(await destroy()).outcome, live()]).toEqual(['complete', []]);
});

test('the halves of a split state are separate stacks', async () => {
  const { self, apply } = open();
  await apply([stackLine('net', { a: '1', b: '1' })]);
  self.states.set('infra/app', { ...filled(self.state().lineage, 'thing.b') });
  for (const part of [self.state().live, self.state().recorded]) part.delete('thing.b');
  expect((await apply([stackLine('app', { b: '1' }), net])).outcome).toBe('complete');
});

test('an undo of the run that moved a root keeps its resources', async () => {
  const { self, apply, command, live } = open();
  self.states.set('infra/app', self.state());
  await apply([net]);
  const moved = await apply([stackLine('app', { a: '1' })]);
  await command({ intent: 'prune', options: { ...prune.options, undo: moved.id } });
  expect(live()).toEqual(['thing.a']);
});

test('a stack is kept once it has imported a resource', async () => {
  const { self, apply, destroy, live } = open();
  await apply([net]);
  const changes = [{ address: 'thing.old', type: 'thing', actions: ['import' as const], paths: [] }];
  self.instead = () => ({
    format: 1,
    toolOutput: '',
    did: 'applied',
    changes,
    differs: [],
    outputs: {},
    resources: [],
  });
  await apply([net]);
  self.instead = undefined;
  await destroy();
  expect(live()).toEqual(['thing.a']);
});

test('a state that keeps changing fails the line after a few jobs', async () => {
  const { self, apply, problem } = open();
  self.instead = () => ({
    format: 1,
    toolOutput: '',
    ...toolFailed('state-unexpected'),
    observed: { resources: [], providers: [] },
  });
  expect(await problem(await apply([net]))).toMatchObject({ code: 'TOOL_FAILED' });
  expect(self.jobs()).toHaveLength(4);
});

test('jobs mask the earlier values of a secret, up to the destroy; unmerged code does not receive them', async () => {
  const { self, harness, apply, destroy } = open(production);
  const lastMask = (): readonly string[] | undefined => self.runner.began.at(-1)?.work.mask.toSorted();
  const values = ['CANARY-1', 'CANARY-2', 'CANARY-3'];
  for (const value of values) {
    harness.secrets.set('K', value);
    await apply([stackLine('net', { a: { secret: 'env://K' } })]);
  }
  expect(lastMask()).toEqual(values);
  putPolicy(harness, stacksPolicy({}, { plan_on_pull_request: true }));
  await apply([net], { intent: 'plan', options: { busy: 'fail', afterMerge: true } });
  expect(lastMask()).toEqual([]);
  await destroy();
  expect(lastMask()).toEqual(values);
  expect(JSON.stringify([harness.memory.items(), harness.logged])).not.toContain('CANARY');
});

describe('a first apply asks about its state', () => {
  test('and goes on in the same job', async () => {
    const { self, apply, live } = open();
    expect((await apply([net])).outcome).toBe('complete');
    expect([self.jobs(), live()]).toEqual([['plan-and-apply'], ['thing.a']]);
    await apply([net]);
    expect(self.runner.began.map(({ work }) => work.asks)).toEqual([true, undefined]);
  });

  test('and a second job applies if the answer is never stored', async () => {
    const { self, harness, apply, live } = open();
    harness.bucket.faults.loseResponse(({ op, key }) => op === 'put' && key.endsWith('/answer'), 'never');
    const { id } = await apply([net]);
    await runUntilIdle(harness);
    expect((await harness.run(id)).outcome).toBe('complete');
    expect([self.jobs(), live(), self.state().serial]).toEqual([['plan-and-apply', 'plan-and-apply'], ['thing.a'], 1]);
  });

  test('and writes nothing to a state that another line took meanwhile [MUT-270]', async () => {
    const { self, harness, apply, problem, live } = open();
    const { memory, bucket } = harness;
    await apply([net]);
    self.states.set('infra/app', self.state());
    // The index lists `net` only after `app` has judged the state, as if both had started together.
    const listings = memory.items((item) => item.pk.startsWith('STATE#') && JSON.stringify(item).includes('infra/net'));
    for (const { pk, sk } of listings) await memory.table.write({ pk, sk }, { delete: true }, present);
    memory.faults.before(
      (call) => call.op === 'write' && call.key.pk.startsWith('STATE#') && JSON.stringify(call).includes('infra/app'),
      () => Promise.all(listings.map(({ pk, sk, ...put }) => memory.table.write({ pk, sk }, { put }, absent))),
    );
    const run = await apply([stackLine('app', { a: '1', b: '1' })], { scope: 'pr-8', branch: 'feat-8' });
    expect([(await problem(run))?.code, live()]).toEqual(['OWNED_BY_OTHER_SCOPE', ['thing.a']]);
    expect(bucket.keys().filter((key) => key.endsWith('/answer'))).toHaveLength(2);
  });
});

test('a destroy refuses variables in a form that this version does not know', async () => {
  const { harness, apply, destroy, problem, rewrite, live } = open();
  await apply([net]);
  await rewrite((entry) => {
    const sealed = encrypt(harness.world().keys.sealing, '{"variables":[]}', stackInputsContext(entry));
    return { ...entry, record: { ...entry.record, sealed } };
  });
  expect(await problem(await destroy())).toMatchObject({
    code: 'SEAL_UNREADABLE',
    message: expect.stringContaining('another version of Lockkeeper'),
  });
  expect(live()).toEqual(['thing.a']);
});

test('an apply that is killed at its time limit says what to raise, and that its changes are unknown', async () => {
  const { self, harness, apply, problem } = open();
  putPolicy(harness, stacksPolicy({ time_limit: '5m' }));
  self.runner.deaf = true;
  self.instead = () => 'works';
  expect(await problem(await apply([net]))).toMatchObject({
    code: 'WAIT_TIMEOUT',
    message: expect.stringMatching(/timed out and was killed.*`stacks.time_limit`.*may have made some changes/),
  });
});

test('a scan does not report a state as lost if a release wrote it meanwhile', async () => {
  const { harness, runner, states, state } = createStackHarness();
  const policy = { ...scanned, environments: { preview: { ...scanned.environments.preview, stacks: {} } } };
  function push(commit: string, things: object): Promise<string> {
    harness.code.history.push(commitOf(commit));
    policyAt(harness, commit, policy);
    return harness.push(commit, [stackLine('net', things)]);
  }
  await push('one', { a: '1' });
  await harness.quiet();
  const { tool } = runner;
  let read: Awaited<ReturnType<typeof tool>> | undefined;
  runner.tool = async (work, at) => {
    if (work.do !== 'plan') return tool(work, at);
    if (!read) {
      const saved = state();
      states.set('infra/net', empty('new'));
      read = await tool(work, at);
      states.set('infra/net', saved);
      await push('two', { a: '1', b: '1' });
    }
    return state().live.has('thing.b') ? read : 'works';
  };
  const id = await startScan(harness.world(), {
    repository,
    plan: { name: 'main', path: planPath },
    environment: 'preview',
    commit: commitOf('one'),
    scan: { by: 'schedule', slot: 'first' },
  });
  await harness.quiet();
  const { result } = (await harness.lines(String(id)))['net'] ?? {};
  expect([result?.problem, result?.scanned?.looked]).toEqual([undefined, 'busy']);
});
