import { describe, expect, test } from 'vitest';
import { answer, askedRun, putPolicy } from '../../../test/support/ports/people.ts';
import { openWorkbench, type Workbench } from '../../../test/support/ports/workbench.ts';

const changes = [{ id: 'a', things: { x: '1' } }];

/** A harness with short timeouts and a lease TTL for one environment. */
function bench(environment: string, ttl: string): Workbench {
  const opened = openWorkbench();
  putPolicy(opened, JSON.stringify({ version: 1, environments: { [environment]: { lease_ttl: ttl } } }));
  return opened;
}

/** How long the scope's lease was granted for, ms. */
function stood({ memory }: Workbench): number {
  const lease = memory.items().find(({ sk }) => sk === 'LEASE');
  return Number(lease?.['expiresAt']) - Number(lease?.['grantedAt']);
}

describe('the lease TTL', () => {
  test('follows policy in an unprotected environment', async () => {
    const opened = bench('preview', '40s');
    expect((await opened.release(7, 'one', changes)).outcome).toBe('complete');
    expect(stood(opened)).toBe(40_000);
  });

  test('follows policy when the approval check takes the lease', async () => {
    const opened = bench('production', '50s');
    expect((await answer(opened, await askedRun(opened, changes))).outcome).toBe('complete');
    expect(stood(opened)).toBe(50_000);
  });

  test('defaults to the installation setting', async () => {
    const opened = bench('production', '50s');
    expect((await opened.release(7, 'one', changes)).outcome).toBe('complete');
    expect(stood(opened)).toBe(18_000);
  });

  test('fails the run if it is too short for this installation [MUT-36]', async () => {
    const opened = bench('preview', '17s');
    opened.pull(7, 'one', changes);
    const id = await opened.command({ commit: 'one' });
    await opened.quiet();
    const run = await opened.run(id);
    expect(run).toMatchObject({ outcome: 'failed', problem: { code: 'POLICY_INVALID' } });
    expect(run.problem?.message).toContain('this installation requires `18s` or more');
  });
});
