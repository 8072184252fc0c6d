import { describe, expect, test } from 'vitest';
import { commitOf, createHarness, type Harness } from '../../../test/support/harness/harness.ts';

const lines = [{ id: 'a', things: { a: '1' } }];
const checkOf = (harness: Harness, commit: string) =>
  [...harness.code.checks.values()].filter(
    (check) => check.commit === commitOf(commit) && check.name === 'lockkeeper / preview',
  );

/** A run that made a change, then lost its messages and its lease. */
async function deadRun(harness: Harness): Promise<string> {
  harness.pull(7, 'one', lines);
  const dead = await harness.event('opened', 7, 'one');
  while (harness.provider.writes.length === 0)
    await harness.deliver(harness.queues.take() as NonNullable<ReturnType<typeof harness.queues.take>>);
  while (harness.queues.nextAt() !== undefined)
    harness.queues.take() ?? harness.clock.set(harness.queues.nextAt() as number);
  harness.clock.advance(18_001);
  return dead;
}

describe('the check run of a run that lost its lease', () => {
  test('fails without affecting the comment or check of the new holder', async () => {
    const harness = createHarness();
    const dead = await deadRun(harness);
    expect(checkOf(harness, 'one')).toMatchObject([{ status: 'in_progress', externalId: dead }]);
    await harness.release(7, 'two', lines);
    const comments = [...harness.code.comments];
    await harness.sweep();
    await harness.sweep();
    expect(await harness.run(dead)).toMatchObject({ outcome: 'fenced-out' });
    expect(checkOf(harness, 'one')).toMatchObject([{ status: 'completed', conclusion: 'failure', externalId: dead }]);
    expect(checkOf(harness, 'two')).toMatchObject([{ status: 'completed', conclusion: 'success' }]);
    expect([...harness.code.comments]).toEqual(comments);
  });

  test('is left to the new holder if both run the same commit', async () => {
    const harness = createHarness();
    const dead = await deadRun(harness);
    const next = await harness.event('synchronize', 7, 'one');
    await harness.quiet();
    await harness.sweep();
    await harness.sweep();
    expect(await harness.run(dead)).toMatchObject({ outcome: 'fenced-out' });
    expect(checkOf(harness, 'one')).toMatchObject([{ status: 'completed', conclusion: 'success', externalId: next }]);
  });
});
