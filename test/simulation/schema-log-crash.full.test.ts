import { expect, it, onTestFinished } from 'vitest';
import type { Step } from '../scenarios/options.ts';
import { play } from '../scenarios/play.ts';
import { scenarioIn } from '../scenarios/run-files.ts';
import { openCloud } from '../support/harness/cloud.ts';

const scenario = scenarioIn('rules/loss-rule-added.yaml');
const drops = { migrates: [{ drops: ['users.legacy'], adds: [], skipped: [], listed: [], rows: 5 }] };
const staging = { main: true, files: { 'sql/1_a.sql': 'a' }, expect: { status: 'complete', ran: ['~migrate'] } };
const forecast = { unrehearsed: null, evidence: [{ difference: { changes: [{ name: 'users.legacy' }] } }] };
const production = {
  command: 'apply --env production --branch main',
  expect: { lines: { migrate: { report: { forecast } } } },
};

async function playWith(options: Partial<Step>): Promise<void> {
  const cloud = await openCloud('direct');
  onTestFinished(() => cloud.stop());
  await play(cloud, { ...scenario, steps: [drops, { ...staging, ...options }, production] as Step[] });
}

it.each(['before', 'after', 'lost'] as const)(
  'logs staging’s drop once, with the fault `%s` at each write',
  async (is) => {
    let after = 0;
    const sweep = async (): Promise<never> => {
      for (; ; after += 1) await playWith({ fault: { of: 'table.write', line: 'migrate', after, is } });
    };
    await expect(sweep()).rejects.toThrow('never triggered');
    expect(after).toBeGreaterThan(3);
  },
);

it('logs it once if every message arrives twice', async () => {
  await expect(playWith({ twice: true })).resolves.toBeUndefined();
});
