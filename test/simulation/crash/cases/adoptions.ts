/** A destroy restores an adopted resource's original value, unless it has since been changed outside Lockkeeper (P4). */
import { recordOverrideForRun } from '../../../../shared/store/overrides/adoption.ts';
import { overrideForLineCommand } from '../../../../shared/store/overrides/line-command.ts';
import type { NewOverride } from '../../../../shared/store/overrides/override.ts';
import { runIdOf } from '../../../../shared/store/runs/create-run.ts';
import { scopeOf } from '../../../support/harness/harness.ts';
import type { Call } from '../gate.ts';
import { pullHook } from '../hooks.ts';
import type { Simulator } from '../simulator.ts';
import type { Worker } from '../worker.ts';
import type { Case } from './case.ts';
import { close, deliverUntil, line } from './deliveries.ts';

const patches = ({ port, about }: Call): boolean => port === 'provider' && about.includes('"method":"PATCH"');

/** Lets pull request 7 adopt the existing `a`, and pauses its worker before the overwrite. */
async function startAdoption(simulator: Simulator): Promise<Worker> {
  const { harness } = simulator;
  harness.provider.edit('a', 'first');
  harness.clock.advance(1000);
  harness.pull(7, 'one', [{ id: 'a', things: { a: 'ours' } }]);
  const start = 'a command';
  const run = runIdOf(start, { plan: { name: 'main' }, environment: 'preview' });
  const said = overrideForLineCommand(
    { verb: 'adopt', line: 'a' },
    { name: 'kim', through: 'machine' },
    new Date(harness.clock.now()).toISOString(),
  );
  const writer = { table: harness.memory.table, clock: harness.clock, ids: { fresh: () => 'of a word' } };
  await recordOverrideForRun(writer, scopeOf(7), start, run, said as NewOverride);
  await harness.command({
    start,
    commit: 'one',
    scope: 'pr-7',
    branch: 'feat-7',
    pullRequest: 7,
    options: { busy: 'fail', adopt: 'a' },
  });
  const worker = await deliverUntil(simulator, line('a'));
  await worker.until(patches);
  return worker;
}

async function closed(simulator: Simulator, commit = 'one'): Promise<string | undefined> {
  await close(simulator, commit);
  await simulator.runUntilIdle();
  return simulator.harness.provider.find('a')?.value;
}

/** Crashes the worker between the overwrite and its ledger record. */
async function crashAfterOverwrite(simulator: Simulator): Promise<void> {
  const worker = await startAdoption(simulator);
  await worker.step('after');
  await simulator.runUntilIdle();
}

export const adoptionCases: readonly Case[] = [
  {
    id: 'adoption-crash',
    name: 'a line overwrites an adopted resource and crashes before recording it',
    source: 'm7-small 7c-1, findings 21',
    guards: ['I2'],
    async play(simulator) {
      await crashAfterOverwrite(simulator);
      const left = await closed(simulator);
      if (left !== 'first')
        throw new Error(`I2: expected the original value after the destroy, found ${left ?? 'nothing'}`);
    },
  },
  {
    id: 'adopted-update-retried',
    name: 'a later update of an adopted resource crashes and is retried',
    source: 'm7-small 7c-2, findings 21',
    guards: ['I2'],
    async play(simulator) {
      await crashAfterOverwrite(simulator);
      simulator.harness.clock.advance(1000);
      simulator.harness.pull(7, 'two', [{ id: 'a', things: { a: 'ours still' } }]);
      await simulator.hook(pullHook('synchronize', 7, 'two'));
      const worker = await deliverUntil(simulator, line('a'));
      await worker.until(patches);
      await worker.step('after');
      await simulator.runUntilIdle();
      const left = await closed(simulator, 'two');
      if (left !== 'first')
        throw new Error(`I2: expected the original value after the destroy, found ${left ?? 'nothing'}`);
    },
  },
  {
    id: 'adopted-then-changed',
    name: 'an adopted resource is changed by hand before its pull request is closed',
    source: 'm7-small 7c-4, findings 21',
    guards: ['I5'],
    async play(simulator) {
      await crashAfterOverwrite(simulator);
      simulator.harness.provider.edit('a', 'by hand');
      const left = await closed(simulator);
      if (left !== 'by hand')
        throw new Error(`I5: expected the manual change after the destroy, found ${left ?? 'nothing'}`);
    },
  },
];
