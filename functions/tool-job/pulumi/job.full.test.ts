import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ToolOutcome, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { openBackend, type PulumiFaults } from '../../../test/support/tools/pulumi/stack.ts';
import { openJobFixture, workOn } from '../job.fixture.ts';
import { demo } from './driver.fixture.ts';

/** Whole jobs with the fake Pulumi as a child process. */

const bin = fileURLToPath(new URL('../../../test/support/tools/pulumi/bin.ts', import.meta.url));
const bucket = (properties: object) => ({ type: 'aws:s3/bucket:Bucket', properties });
const program = { name: 'shop', runtime: 'yaml', resources: { a: bucket({ size: 1 }), b: bucket({ of: '${a.id}' }) } };

async function openJobs() {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-pulumi-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const [programs, states] = [join(folder, 'bin'), join(folder, 'backend')];
  for (const made of [programs, states]) mkdirSync(made);
  writeFileSync(join(programs, 'pulumi'), `#!/bin/sh\nexec "${process.execPath}" "${bin}" "$@"\n`, { mode: 0o755 });
  openBackend(states).write('dev', { resources: [], outputs: {}, pending: [] });
  const fixture = openJobFixture({ times: { progressMs: 50 } });
  const source = await fixture.source({ 'stack/Pulumi.yaml': JSON.stringify(program) });
  const usual = {
    tool: 'pulumi',
    root: { path: 'stack', stack: 'dev', varFiles: [] },
    environment: { PULUMI_BACKEND_URL: pathToFileURL(states).href },
  } as const;
  return {
    fixture,
    world: () => openBackend(states).world(),
    mischief: (more: PulumiFaults) => writeFileSync(join(states, 'mischief.json'), JSON.stringify(more)),
    /** Resolves when the fake reaches its scripted hang. */
    hangs: () => expect.poll(() => existsSync(join(states, 'hangs.json'))).toBe(true),
    job: (more: Partial<ToolWork> = {}, meanwhile?: Parameters<typeof fixture.job>[1]): Promise<ToolOutcome> =>
      fixture.job(workOn(source, { ...usual, drift: false, ...more }), meanwhile, { programs: [programs] }),
  };
}

describe('a Pulumi job', () => {
  it('applies the plan that another job saved, and rejects an altered one', async () => {
    const { fixture, job, world } = await openJobs();
    const planned = await job();
    expect(planned, planned.toolOutput).toMatchObject({
      did: 'planned',
      plan: { changes: [{ actions: ['create'] }, { actions: ['create'] }] },
    });
    if (planned.did !== 'planned') return;
    const plan = await fixture.saved(planned.plan);
    const { changes } = planned.plan;
    const altered = { ...plan, sha256: 'f'.repeat(64) };
    expect(await job({ do: 'apply', approved: { plan: altered, changes } })).toMatchObject({
      did: 'failed',
      cause: 'plan-altered',
    });
    expect(world()).toEqual({});
    expect(await job({ do: 'apply', approved: { plan, changes } })).toMatchObject({
      did: 'applied',
      differs: [],
      resources: [demo('a'), demo('b')],
    });
    expect(fixture.leftBehind()).toEqual([]);
  });

  it('interrupts Pulumi on cancellation and reports progress', async () => {
    const { job, mischief, hangs, world } = await openJobs();
    mischief({ hangs: 'create:b' });
    const outcome = await job({ do: 'plan-and-apply' }, async ({ cancel, reports }) => {
      await hangs();
      await expect
        .poll(async () => (await reports()).at(-1))
        .toMatchObject({
          output: { text: expect.stringContaining(`${demo('a')}: create done`) },
          resources: { done: 1, total: 2, addresses: [demo('b')] },
        });
      await cancel();
    });
    expect(outcome, outcome.toolOutput).toMatchObject({
      did: 'failed',
      cause: 'stopped',
      done: [demo('a')],
      notDone: [demo('b')],
      planned: { changes: [{}, {}] },
    });
    expect(Object.keys(world())).toEqual(['a']);
  });

  it('reads progress from the state after Pulumi is killed', async () => {
    const { job, mischief } = await openJobs();
    mischief({ dies: 'create:b' });
    const outcome = await job({ do: 'plan-and-apply' });
    expect(outcome, outcome.toolOutput).toMatchObject({
      did: 'failed',
      cause: 'apply-failed',
      message: 'pulumi up was killed.',
      done: [demo('a')],
      notDone: [demo('b')],
    });
  });

  it('stops a preview that prints 130 MB, but lets such an update finish', async () => {
    const { job, mischief } = await openJobs();
    const bytes = 130 * 1024 * 1024;
    mischief({ plays: { preview: { exit: 0, bytes } } });
    expect(await job()).toMatchObject({ did: 'failed', cause: 'output-too-large' });
    mischief({ plays: { up: { exit: 0, bytes } } });
    expect(await job({ do: 'plan-and-apply' })).toMatchObject({
      did: 'failed',
      cause: 'not-understood',
      done: [],
      notDone: [demo('a'), demo('b')],
    });
  });
});
