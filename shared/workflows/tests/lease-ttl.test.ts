import { describe, expect, test } from 'vitest';
import { answer, putPolicy, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness } from '../../../test/support/harness/harness.ts';

const changes = [{ id: 'a', things: { x: '1' } }];

/** A harness with short timeouts and a lease TTL for one environment. */
function harness(environment: string, ttl: string): Harness {
  const opened = createHarness();
  putPolicy(opened, JSON.stringify({ version: 1, environments: { [environment]: { lease_ttl: ttl } } }));
  return opened;
}

/** How long the scope's lease was granted for, ms. */
function grantedTtl({ memory }: Harness): number {
  const lease = memory.items().find(({ sk }) => sk === 'LEASE');
  return Number(lease?.['expiresAt']) - Number(lease?.['grantedAt']);
}

describe('the lease TTL', () => {
  test('follows policy in an unprotected environment', async () => {
    const opened = harness('preview', '40s');
    expect((await opened.release(7, 'one', changes)).outcome).toBe('complete');
    expect(grantedTtl(opened)).toBe(40_000);
  });

  test('follows policy when the approval check takes the lease', async () => {
    const opened = harness('production', '50s');
    expect((await answer(opened, await runAwaitingApproval(opened, changes))).outcome).toBe('complete');
    expect(grantedTtl(opened)).toBe(50_000);
  });

  test('defaults to the installation setting', async () => {
    const opened = harness('production', '50s');
    expect((await opened.release(7, 'one', changes)).outcome).toBe('complete');
    expect(grantedTtl(opened)).toBe(18_000);
  });

  test('fails the run if it is too short for this installation [MUT-36]', async () => {
    const opened = harness('preview', '17s');
    opened.pull(7, 'one', changes);
    const id = await opened.command({ commit: 'one' });
    await opened.quiet();
    const run = await opened.run(id);
    expect(run).toMatchObject({ outcome: 'failed', progress: { problem: { code: 'POLICY_INVALID' } } });
    expect(run.progress.problem?.message).toContain('this installation requires `18s` or more');
  });
});
