import { beforeEach, describe, expect, it } from 'vitest';
import { type CommandRecord, commandRecord } from '../../../../events/command-record.ts';
import { commandKey } from '../../../../shared/table/keys.ts';
import { stackAs } from '../../../../test/support/ports/cli-api.ts';
import type { MemoryQueues } from '../../../../test/support/ports/memory-queues.ts';
import type { MemoryTable } from '../../../../test/support/ports/memory-table.ts';
import { openWorkbench } from '../../../../test/support/ports/workbench.ts';
import { Interrupted } from '../../model/interrupted.ts';
import { type Asked, sendCommand, startedRun } from './command.ts';
import type { DeployedStack } from './installation.ts';

const asked: Asked = {
  intent: 'apply',
  owner: 'Acme',
  name: 'Storefront',
  path: 'release.plan.yaml',
  environment: 'preview',
  branch: 'feature',
  commit: 'a'.repeat(40),
  reconcile: false,
};

let memory: MemoryTable;
let queues: MemoryQueues;
let stack: DeployedStack;
let shown: string[];
beforeEach(() => {
  const bench = openWorkbench('deployed');
  ({ memory, queues } = bench);
  stack = stackAs(bench.world(), 'arn:aws:iam::111122223333:user/ada');
  shown = [];
});

const patience = (signal = new AbortController().signal) => ({ progress: { show: (step: string) => void shown.push(step), clear: () => undefined }, signal });
const itemOf = async (id: string): Promise<CommandRecord> => {
  const { pk: _pk, sk: _sk, ...attributes } = (await memory.table.get(commandKey(id))) ?? { pk: '', sk: '' };
  return commandRecord.parse(attributes);
};
const answer = (id: string, set: Record<string, unknown>) => memory.table.write(commandKey(id), { set: { status: 'done', ...set } }, { is: 'always' });

describe('a command', () => {
  it('is recorded as the controller reads it, due for the sweep, and queued after that', async () => {
    const id = await sendCommand(stack, asked);
    expect(await itemOf(id)).toMatchObject({
      intent: 'apply',
      repository: { id: 'acme/storefront', owner: 'Acme' },
      status: 'recorded',
      since: expect.any(String),
    });
    expect(queues.sent).toMatchObject([{ queue: 'control', message: { format: 1, run: id, group: 'acme/storefront' } }]);
  });

  it('writes nothing but its own item, in the partition of commands', async () => {
    await sendCommand(stack, asked);
    expect(memory.items().map(({ pk }) => pk.split('#')[0])).toEqual(['COMMAND']);
  });

  it('whose answer was lost was recorded once, and is queued', async () => {
    memory.faults.loseAnswer((call) => call.op === 'write');
    const id = await sendCommand(stack, asked);
    expect(memory.items()).toHaveLength(1);
    expect(queues.sent).toHaveLength(1);
    expect((await itemOf(id)).status).toBe('recorded');
  });

  it('that dies between item and message is left for the sweep', async () => {
    queues.faults.fail(() => true, new Error('the machine died here'));
    await expect(sendCommand(stack, asked)).rejects.toThrow('died here');
    expect(memory.items()).toMatchObject([{ status: 'recorded', since: expect.any(String) }]);
  });
});

describe('whoever asked', () => {
  it('is told the run that came of it', async () => {
    const id = await sendCommand(stack, asked);
    await answer(id, { run: 'the run' });
    expect(await startedRun(stack.store, id, patience())).toBe('the run');
  });

  it('is told why there is none, in the stack’s own words', async () => {
    const id = await sendCommand(stack, asked);
    await answer(id, { problem: { code: 'COMMIT_NOT_PUSHED', message: 'It is not there.', hint: 'Push it.' } });
    await expect(startedRun(stack.store, id, patience())).rejects.toMatchObject({ code: 'COMMIT_NOT_PUSHED', problem: { hint: 'Push it.' } });
  });

  it('is told by a newer stack with a code that this command does not know', async () => {
    const id = await sendCommand(stack, asked);
    await answer(id, { problem: { code: 'SOMETHING_NEW', message: 'It is new.' } });
    await expect(startedRun(stack.store, id, patience())).rejects.toMatchObject({ code: 'INTERNAL', message: 'SOMETHING_NEW: It is new.' });
  });

  it('waits meanwhile, and says so; leaving ends nothing and says how to look', async () => {
    const id = await sendCommand(stack, asked);
    const leaving = new AbortController();
    const waiting = startedRun(stack.store, id, patience(leaving.signal));
    leaving.abort();
    const left = await waiting.catch((error: unknown) => error);
    expect(left).toBeInstanceOf(Interrupted);
    expect((left as Interrupted).hint).toContain(id);
    expect(shown).toEqual(['Waiting for the stack']);
    expect((await itemOf(id)).status).toBe('recorded');
  });
});
