import { describe, expect, it, onTestFinished } from 'vitest';
import { openCloud } from '../support/harness/cloud.ts';
import { createFixture } from './fixture.ts';
import type { Step } from './options.ts';
import { playOn } from './play.ts';
import { dropsColumn, mergeMigration, rehearsing } from './rehearsal.fixture.ts';

describe.each(['before', 'after', 'lost'] as const)('a rehearsal with the fault `%s`', (is) => {
  it.each(['provider.fetch', 'table.write'])('at any %s runs one job, and leaves no copy (P20)', async (of) => {
    const cloud = await openCloud('direct');
    onTestFinished(() => cloud.stop());
    let after = 0;
    const sweep = async (): Promise<never> => {
      for (; ; after += 1) {
        const expected = { status: 'awaiting', card: 'users.legacy', ran: ['~./migrate'], neon: [], ledger: {} };
        const faulty: Step = { ...mergeMigration, fault: { of, line: 'migrate', after, is }, expect: expected };
        const fixture = createFixture(cloud, { ...rehearsing, steps: [dropsColumn, faulty] });
        await playOn(fixture);
        const writes = cloud.sim.writes({ provider: 'neon' }).filter(({ status }) => Number(status) < 300);
        expect(writes.map(({ method }) => method)).toEqual(['POST', 'POST', 'DELETE']);
      }
    };
    await expect(sweep()).rejects.toThrow('never triggered');
    expect(after).toBeGreaterThan(10);
  });
});
