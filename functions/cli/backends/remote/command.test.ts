import { beforeEach, describe, expect, it } from 'vitest';
import { type CommandRecord, commandRecord } from '../../../../events/command-record.ts';
import { anyReader } from '../../../../shared/advice/reader.ts';
import { say } from '../../../../shared/advice/sentences.ts';
import { commandCodec } from '../../../../shared/model/event/codec.ts';
import { commandKey } from '../../../../shared/table/keys.ts';
import { stackAs } from '../../../../test/support/harness/cli-api.ts';
import { createHarness } from '../../../../test/support/harness/harness.ts';
import type { MemoryQueues } from '../../../../test/support/ports/memory-queues.ts';
import type { MemoryTable } from '../../../../test/support/ports/memory-table.ts';
import { Interrupted } from '../../../queries/interrupted.ts';
import { type CommandRequest, sendCommand, waitForRunId } from './command.ts';
import type { Installation } from './installation.ts';

const request: CommandRequest = {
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
let installation: Installation;
let shown: string[];
beforeEach(() => {
  const harness = createHarness('installation');
  ({ memory, queues } = harness);
  installation = stackAs(harness.world(), 'arn:aws:iam::111122223333:user/ada');
  shown = [];
});

const polling = (signal = new AbortController().signal) => ({
  progress: { show: (step: string) => void shown.push(step), clear: () => undefined },
  signal,
});
const itemOf = async (id: string): Promise<CommandRecord> => {
  const { pk: _pk, sk: _sk, ...attributes } = (await memory.table.get(commandKey(id))) ?? { pk: '', sk: '' };
  return commandCodec.decode(commandRecord.parse(attributes));
};
const respond = (id: string, set: Record<string, unknown>) =>
  memory.table.write(commandKey(id), { set: { status: 'done', ...set } }, { is: 'always' });

describe('a command', () => {
  it('is recorded for the controller and the sweep, then queued', async () => {
    const id = await sendCommand(installation, request);
    expect(await itemOf(id)).toMatchObject({
      intent: 'apply',
      repository: { id: 'acme/storefront', owner: 'Acme' },
      status: 'recorded',
      since: expect.any(String),
    });
    expect(queues.sent).toMatchObject([
      { queue: 'control', message: { format: 1, run: id, group: 'acme/storefront' } },
    ]);
  });

  it('writes only its own item', async () => {
    await sendCommand(installation, request);
    expect(memory.items().map(({ pk }) => pk.split('#')[0])).toEqual(['COMMAND']);
  });

  it('is recorded once and queued after a lost response', async () => {
    memory.faults.loseResponse((call) => call.op === 'write');
    const id = await sendCommand(installation, request);
    expect(memory.items()).toHaveLength(1);
    expect(queues.sent).toHaveLength(1);
    expect((await itemOf(id)).status).toBe('recorded');
  });

  it('is left for the sweep after a crash before queueing', async () => {
    queues.faults.fail(() => true, new Error('the machine died here'));
    await expect(sendCommand(installation, request)).rejects.toThrow('died here');
    expect(memory.items()).toMatchObject([{ status: 'recorded', since: expect.any(String) }]);
  });
});

describe('waiting for a command', () => {
  it('returns the run id', async () => {
    const id = await sendCommand(installation, request);
    await respond(id, { run: 'the run' });
    expect(await waitForRunId(installation.store, id, polling())).toBe('the run');
  });

  it('throws the installation’s error', async () => {
    const id = await sendCommand(installation, request);
    await respond(id, { problem: { code: 'COMMIT_NOT_PUSHED', message: 'It is not there.', hint: 'Push it.' } });
    await expect(waitForRunId(installation.store, id, polling())).rejects.toMatchObject({
      code: 'COMMIT_NOT_PUSHED',
      problem: { hint: 'Push it.' },
    });
  });

  it('handles an unknown error code from a newer installation', async () => {
    const id = await sendCommand(installation, request);
    await respond(id, { problem: { code: 'SOMETHING_NEW', message: 'It is new.' } });
    await expect(waitForRunId(installation.store, id, polling())).rejects.toMatchObject({
      code: 'INTERNAL',
      message: 'SOMETHING_NEW: It is new.',
    });
  });

  it('shows progress, and explains how to find the run if interrupted', async () => {
    const id = await sendCommand(installation, request);
    const leaving = new AbortController();
    const waiting = waitForRunId(installation.store, id, polling(leaving.signal));
    leaving.abort();
    const left = await waiting.catch((error: unknown) => error);
    expect(left).toBeInstanceOf(Interrupted);
    expect(say(anyReader, ...(left as Interrupted).advice)).toContain(id);
    expect(shown).toEqual(['Waiting for the installation']);
    expect((await itemOf(id)).status).toBe('recorded');
  });
});
