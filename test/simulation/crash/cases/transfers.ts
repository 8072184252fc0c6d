/** Ownership transfer from a branch scope to a pull request, racing with destroys of either scope (P4). */
import { commitOf, planOf, planPath } from '../../../support/harness/harness.ts';
import type { Call } from '../gate.ts';
import { pullHook } from '../hooks.ts';
import { newest, thingsAt } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import type { Worker } from '../worker.ts';
import { deletes } from './calls.ts';
import type { Case } from './case.ts';
import {
  close,
  crashWithoutRedelivery,
  deliverDue,
  deliverUntil,
  line,
  pastLease,
  runOf,
  runUntilCall,
} from './deliveries.ts';

const lines = [{ id: 'a', things: { x: '1' } }];
const branch = { commit: 'zero', branch: 'feat-7', scope: 'branch-feat-7' } as const;

const writesIn =
  (scope: string, sk: string, text: string): ((call: Call) => boolean) =>
  ({ port, method, about }) =>
    port === 'table' &&
    method === 'write' &&
    about.includes(`${scope}"`) &&
    about.includes(`"sk":"${sk}"`) &&
    about.includes(text);

/** The copy of line `a` is about to be written into the pull request's scope. */
const copies = writesIn('#pr-7', 'LEDGER#a', '"thing:x"');

/** A claim is about to be given to the pull request's scope. */
const swaps = ({ port, method, about }: Call): boolean =>
  port === 'table' && method === 'write' && about.includes('"sk":"CLAIM"') && about.includes('#pr-7"');

/** Creates `x` on the branch, opens its pull request, and pauses the transfer at the first matching call. */
async function startTransfer(simulator: Simulator, fits: (call: Call) => boolean): Promise<Worker> {
  const { harness } = simulator;
  harness.code.commit(commitOf('zero'), planPath, planOf(lines));
  await harness.command(branch);
  await simulator.runUntilIdle();
  harness.clock.advance(1000);
  harness.pull(7, 'one', lines);
  await simulator.hook(pullHook('opened', 7, 'one'));
  return runUntilCall(simulator, fits);
}

/** Crashes the transfer after that call and lets both leases expire. */
async function crashAt(simulator: Simulator, fits: (call: Call) => boolean): Promise<void> {
  const worker = await startTransfer(simulator, fits);
  await worker.step();
  crashWithoutRedelivery(simulator, worker);
  simulator.harness.clock.advance(pastLease);
}

/** Destroys the branch scope from the CLI. */
const destroyBranch = (simulator: Simulator): Promise<string> =>
  simulator.harness.command({ ...branch, intent: 'destroy', options: { busy: 'wait' } });

const ownerOf = ({ harness }: Simulator): string =>
  String(harness.memory.items().find(({ sk }) => sk === 'CLAIM')?.['scope']).replace(/.*#/, '') || 'nobody';

export const transferCases: readonly Case[] = [
  {
    id: 'transfer-crash-then-destroy',
    name: 'a transfer crashes after its first write, and both scopes are destroyed, the old one first',
    source: 'm7-small 7e claim first, findings 23, combined handover HM claim swapped before the copy',
    guards: ['I8'],
    async play(simulator) {
      await crashAt(simulator, (call) => copies(call) || swaps(call));
      await destroyBranch(simulator);
      await deliverDue(simulator);
      await close(simulator);
      await simulator.runUntilIdle();
      if (thingsAt(simulator.harness).length > 0)
        throw new Error(`I8: both scopes are destroyed, and ${thingsAt(simulator.harness).join()} is there`);
    },
  },
  {
    id: 'transfer-crash-after-copy',
    name: 'a transfer crashes between copy and claim, and the pull request is closed',
    source: 'm7-small 7e by entry, findings 23, combined handover HM an entry without its claim is destroyed',
    guards: ['I5'],
    async play(simulator) {
      await crashAt(simulator, copies);
      await close(simulator);
      await deliverDue(simulator);
      if (ownerOf(simulator) === 'branch-feat-7' && thingsAt(simulator.harness).length === 0)
        throw new Error('I5: the pull request destroy deleted x, which the branch still owns');
      await simulator.runUntilIdle();
    },
  },
  {
    id: 'late-transfer',
    name: 'a transfer moves the claim after the old lease has expired, while a destroy is about to delete',
    source: 'combined handover HT',
    guards: ['I5', 'I9'],
    async play(simulator) {
      const late = await startTransfer(simulator, copies);
      const run = runOf(late);
      simulator.harness.clock.advance(pastLease);
      await destroyBranch(simulator);
      const others = await deliverUntil(
        simulator,
        (mail) => line('a')(mail) && 'run' in mail.message && mail.message.run !== run,
      );
      await others.until(deletes);
      await late.run();
      const owner = ownerOf(simulator);
      await others.step();
      if (owner === 'pr-7') throw new Error('I5: the branch destroy deleted x, which the pull request owns');
      await others.run();
      await simulator.runUntilIdle();
      if (newest(simulator)?.phase !== 'done')
        throw new Error(`I11: the last run is stuck in ${newest(simulator)?.phase}`);
    },
  },
];
