/** With a fault at any call, the tool runs once and its result is recorded (P9). */

import { expect } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { type ExtraState, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import type { Harness } from '../../../test/support/harness/harness.ts';
import { type StackHarness, stackLine, stacksOn, withRoot } from '../../../test/support/harness/stacks.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import { runScope } from '../../model/run/run.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';

const benches = new WeakMap<Harness, StackHarness>();
const stacks = (harness: Harness): StackHarness => benches.get(harness) as StackHarness;

/** The command of each started job. */
const jobs = (harness: Harness): string[] => stacks(harness).jobs();

const registry = withRoot;

/** The tool's states and jobs. */
const extra: ExtraState = {
  describe: (harness) => [
    jobs(harness),
    harness.runner.processes().map(({ state, at }) => [state, at]),
    [...stacks(harness).states.values()].map(({ serial, recorded, live }) => [serial, [...recorded], [...live]]),
  ],
  keep(harness) {
    const { states } = stacks(harness);
    const kept = structuredClone(states);
    return () => {
      states.clear();
      for (const [key, state] of structuredClone(kept)) states.set(key, state);
    };
  },
};

sweepFaults(
  'with a fault',
  {
    'a stack is approved and applied': [
      async (harness) => {
        harness.pull(7, 'one', [stackLine('net', { a: '1' })]);
        const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
        await harness.quiet();
        for (let times = 0; times < 4 && (await harness.run(id)).phase !== 'awaiting'; times += 1)
          await harness.sweep();
        expect((await harness.run(id)).phase).toBe('awaiting');
        return id;
      },
      async (harness, id) => {
        const run = await harness.run(id);
        await harness.sweep();
        await answer(harness, run);
        await runUntilIdle(harness);
        expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'complete' });
        expect([...stacks(harness).state().live]).toEqual([['thing.a', '1']]);
        expect(jobs(harness).filter((job) => job === 'apply')).toHaveLength(1);
      },
    ],
  },
  {
    registry,
    extra,
    async first(harness) {
      benches.set(harness, stacksOn(harness));
    },
  },
);

sweepFaults(
  'with a fault',
  {
    'a stack is destroyed with its pull request': [
      async (harness) => {
        const gone = await harness.close(7, 'one');
        await runUntilIdle(harness);
        if ((await harness.run(gone.id)).outcome !== 'complete') await harness.sweep(120);
        expect(await harness.run(gone.id)).toMatchObject({ phase: 'done', outcome: 'complete' });
        expect(stacks(harness).state().live.size).toBe(0);
        expect(jobs(harness)).toEqual(['plan-and-apply', 'plan-and-apply of a destroy']);
      },
    ],
  },
  {
    registry,
    extra,
    async first(harness) {
      benches.set(harness, stacksOn(harness));
      await harness.release(7, 'one', [stackLine('net', { a: '1' })]);
      expect([...stacks(harness).state().live]).toEqual([['thing.a', '1']]);
    },
  },
);

sweepFaults(
  'with a fault',
  {
    'of two lines that start on one empty state, one applies': [
      async (harness) => {
        const run = await harness.release(7, 'one', [stackLine('net', { a: '1' }), stackLine('app', { b: '1' })]);
        await runUntilIdle(harness);
        const { lines } = await harness.report(run.id);
        expect(lines.flatMap(({ problem }) => problem?.code ?? [])).toEqual(['OWNED_BY_OTHER_SCOPE']);
        expect(stacks(harness).state().serial).toBeLessThanOrEqual(1);
        expect(harness.memory.items().filter(({ pk }) => pk.startsWith('CLAIM#')).length).toBeLessThanOrEqual(1);
      },
    ],
  },
  {
    registry,
    extra,
    async first(harness) {
      const self = stacksOn(harness);
      self.checksNewStates = true;
      self.states.set('infra/app', self.state());
      benches.set(harness, self);
    },
  },
);

sweepFaults(
  'with a fault',
  {
    'a release that excludes a unit is the one that its destroy will use': [
      async (harness) => {
        const run = await harness.release(7, 'two', [stackLine('net', { a: 'off' }, { tool: 'terragrunt' })]);
        await runUntilIdle(harness);
        expect(await harness.run(run.id)).toMatchObject({ outcome: 'complete' });
        const ledger = await readLedgerLine(harness.memory.table, runScope(run), 'net');
        expect(ledger?.entries).toMatchObject([{ record: { commit: run.commit } }]);
        expect([...stacks(harness).state().live]).toEqual([['thing.a', '1']]);
      },
    ],
  },
  {
    registry,
    extra,
    async first(harness) {
      const self = stacksOn(harness);
      benches.set(harness, self);
      await harness.release(7, 'one', [stackLine('net', { a: '1' }, { tool: 'terragrunt' })]);
      self.instead = ({ variables }) =>
        variables['a'] === 'off' ? { format: 1, toolOutput: '', ...toolFailed('excluded') } : undefined;
    },
  },
);
