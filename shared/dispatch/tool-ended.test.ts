import { expect, test } from 'vitest';
import { createHarness } from '../../test/support/harness/harness.ts';
import type { Queued } from '../../test/support/ports/memory-queues.ts';
import { stackKeys } from '../../test/support/ports/test-keys.ts';
import { tokenVariable } from '../iac/jobs/job-environment.ts';
import { createToolToken } from '../iac/jobs/tool-token.ts';

const nonce = () => stackKeys.sealing.nonce();
const ended = (token: string): Queued => ({
  queue: 'control',
  at: 0,
  message: {
    format: 7,
    look: 'tool-job',
    variables: [{ name: tokenVariable, value: token, type: 'PLAINTEXT' }],
    group: 'tool-job',
  },
});

/** A run with two queued lines. */
async function applying() {
  const harness = createHarness();
  harness.pull(1, 'one', [
    { id: 'first', things: { first: '1' } },
    { id: 'second', things: { second: '1' }, depends_on: ['first'] },
  ]);
  const run = await harness.event('opened', 1, 'one');
  for (let taken = harness.queues.take('control'); taken; taken = harness.queues.take('control'))
    await harness.deliver(taken);
  return {
    harness,
    run,
    lines: () => harness.queues.sent.flatMap((one) => (one.queue === 'lines' ? [one.message] : [])),
  };
}

test('the end of a tool job queues its line immediately', async () => {
  const { harness, run, lines } = await applying();
  const before = lines().length;
  const { round, phase } = await harness.run(run);
  await harness.deliver(ended(createToolToken(run, 1, nonce)));
  expect(lines().slice(before)).toEqual([{ format: 1, run, round, phase, line: 'second', group: '7101' }]);
});

test('ignores events for unknown runs, unknown lines and finished runs', async () => {
  const { harness, run, lines } = await applying();
  const before = lines().length;
  for (const token of ['', 'no token', createToolToken('01UNKNOWN', 0, nonce), createToolToken(run, 7, nonce)])
    await harness.deliver(ended(token));
  expect(lines().length).toBe(before);
  await harness.quiet();
  const after = lines().length;
  await harness.deliver(ended(createToolToken(run, 0, nonce)));
  expect(lines().length).toBe(after);
});
