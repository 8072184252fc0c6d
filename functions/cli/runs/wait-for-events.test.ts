import { setImmediate } from 'node:timers/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import type { Run } from '../../../shared/model/run/run.ts';
import { commitOf, createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { Interrupted } from '../../queries/interrupted.ts';
import type { RecoverableSession } from '../model/session.ts';
import { type EventWaitOptions, waitForEvents } from './wait-for-events.ts';

let harness: Harness;
let waiting: Run;
let shown: string[];
beforeEach(async () => {
  harness = createHarness('local');
  shown = [];
  waiting = await harness.release(7, 'one', [
    { id: 'a', things: { x: '1' } },
    { id: 'b', things: { y: '${lines.a.url}/callback' } },
  ]);
  expect(waiting).toMatchObject({ phase: 'waiting', outcome: 'partial' });
});

/** Waits for the run while delivering queued messages. */
async function wait(options: EventWaitOptions, signal: AbortSignal = new AbortController().signal) {
  const world = harness.world();
  const session = { holds: true, store: world, since: 0 };
  const sessions = { current: () => session } as unknown as RecoverableSession;
  const progress = {
    show: (step: string, detail?: string) => void shown.push(`${step}: ${detail}`),
    clear: () => undefined,
  };
  let over = false;
  const result = waitForEvents(sessions, waiting, { progress, signal, everyMs: 1 }, options).finally(() => {
    over = true;
  });
  result.catch(() => undefined);
  while (!over) {
    await harness.quiet();
    await setImmediate();
  }
  return result;
}

describe('waitForEvents', () => {
  it('polls without writing if there are no webhooks, then resumes', async () => {
    const before = harness.provider.writes.length;
    harness.clock.advance(1000);
    const looks = () => harness.provider.calls.filter(({ path }) => path.startsWith('deployments/')).length;
    const first = looks();
    harness.provider.faults.before(
      ({ path }) => path.startsWith('deployments/') && looks() > first + 3,
      () => harness.provider.deploy(commitOf('one'), 'success'),
    );
    const { run, problem } = await wait({ seconds: 600, providerPollMs: 0 });
    expect(problem).toBeUndefined();
    expect(run).toMatchObject({ phase: 'done', outcome: 'complete', round: 2 });
    expect(harness.provider.writes.length).toBe(before + 1);
    expect(harness.provider.find('y')?.value).toMatch(/\/callback$/);
    expect(shown[0]).toContain('Waiting for deploy: line b, 0 of 600 s');
  });

  it('skips the line with EXTERNAL_FAILED if the event fails, and keeps applied changes', async () => {
    harness.provider.deploy(commitOf('one'), 'failure');
    const { run } = await wait({ seconds: 600, providerPollMs: 0 });
    expect(run.outcome).toBe('failed');
    expect((await harness.report(run.id)).lines).toMatchObject([
      { status: 'unchanged' },
      { status: 'skipped', problem: { code: 'EXTERNAL_FAILED' } },
    ]);
    expect(harness.provider.names()).toEqual(['x=1']);
  });

  it('times out with WAIT_TIMEOUT, leaving the run able to resume', async () => {
    const { run, problem } = await wait({ seconds: 0, providerPollMs: 0 });
    expect(problem).toMatchObject({ code: 'WAIT_TIMEOUT', message: expect.stringContaining('line b') });
    expect(run.phase).toBe('waiting');
    expect(harness.provider.names()).toEqual(['x=1']);
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect((await harness.run(run.id)).outcome).toBe('complete');
  });

  it('does not poll the provider if webhooks deliver events', async () => {
    const calls = harness.provider.calls.length;
    const { problem } = await wait({ seconds: 0 });
    expect(problem?.code).toBe('WAIT_TIMEOUT');
    expect(harness.provider.calls.length).toBe(calls);
  });

  it('stops on Ctrl-C and explains how to continue', async () => {
    const controller = new AbortController();
    controller.abort();
    await expect(wait({ seconds: 600, providerPollMs: 0 }, controller.signal)).rejects.toThrow(Interrupted);
    expect((await harness.run(waiting.id)).phase).toBe('waiting');
  });
});
