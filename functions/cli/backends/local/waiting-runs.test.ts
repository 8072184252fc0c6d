/** Commands that only read, on a state folder. test/e2e/runners/takeover.full.test.ts covers PostgreSQL. */
import { expect, it, onTestFinished } from 'vitest';
import { startSim } from '../../../../infra/simulator/sim.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { resolveCheckout } from '../../checkout/release.ts';
import { recordOrFindDecision } from '../../commands/approval/decide.ts';
import { openTeam } from '../../state-copy/team.fixture.ts';
import { connect } from './connection.ts';
import { planOf } from './project.fixture.ts';
import { createStateFolder } from './state/state-folder.ts';
import { createStorage } from './storage.ts';

const target = { command: 'plan', stateDir: '.lockkeeper', sim: false, local: false };

/** A production release whose approval was recorded by a command that was then killed. */
async function approvedRelease() {
  const sim = await startSim();
  const variables = { CLERK_API_URL: sim.urls.clerk, CLERK_SECRET_KEY: 'canary-clerk-key' };
  const team = openTeam({ 'release.plan.yaml': planOf('app') }, variables);
  onTestFinished(() => sim.stop().then(team.remove));
  const { report } = await team.run('apply --env production');
  const { repository } = await resolveCheckout(team.folder);
  const decision = { verdict: 'approve', person: { name: 'kim', through: 'machine' } } as const;
  await createStorage(target, team.context()).read((store) =>
    recordOrFindDecision(store, repository.id, report?.approvalRequest?.digest ?? '', decision, () => undefined),
  );
  return { ...team, sim, release: report?.run ?? '' };
}

const adviceIn = ({ document }: CommandResult, what: 'continue' | 'cancel'): string =>
  (document['waiting'] as { commands: Record<string, string> }[])[0]?.commands[what]?.replace('lockkeeper ', '') ?? '';

it('leaves an approved release waiting, and names the command that continues it', async () => {
  const { run, sim, notes, release } = await approvedRelease();
  const reads = ['plan --pr 7', 'plan --env production', 'drift --env preview --pr 7', 'prune', 'recover'];
  for (const line of [...reads, 'show', 'status', 'runs']) {
    notes.length = 0;
    const { document } = await run(line);
    expect(document['waiting'], line).toMatchObject([{ run: release, environment: 'production', reason: 'decided' }]);
    expect(notes.join(), line).toContain(`To continue it, run \`lockkeeper run retry ${release.slice(0, 12)}\``);
    expect(JSON.stringify([document['waiting'], notes])).not.toContain('canary');
    expect(sim.writes(), line).toEqual([]);
  }

  for (const line of ['init --dry-run', 'absorb app --pr 7']) {
    await run(line).catch(() => undefined);
    expect(sim.writes(), line).toEqual([]);
  }

  const continued = await run(adviceIn(await run('show'), 'continue'));
  expect([continued.exit, continued.report?.run, sim.writes().length]).toEqual([0, release, 1]);
  expect((await run('plan --pr 7')).document).not.toHaveProperty('waiting');
});

it('names a command that drops the release', async () => {
  const { run, sim } = await approvedRelease();
  expect((await run(adviceIn(await run('runs'), 'cancel'))).report?.status).toBe('cancelled');
  expect([(await run('runs')).document['waiting'], sim.writes()]).toEqual([undefined, []]);
});

it('serves a reading command that attaches without the release, and a writing one with it', async () => {
  const { run, write, sim, folder, context } = await approvedRelease();
  const options = { ...target, folder: createStateFolder(folder, target.stateDir, false), gitFolder: folder };
  const holder = await connect(options, { ...context(), readOnly: true });
  try {
    expect((await run('plan --pr 7')).report?.status).toBe('complete');
    expect(sim.writes()).toEqual([]);
    write({ 'release.plan.yaml': planOf('docs') });
    expect((await run('apply --pr 7')).report?.status).toBe('complete');
  } finally {
    await holder.close('drain');
  }
});

it('shows a release that is being applied once', async () => {
  const { run, sim, release } = await approvedRelease();
  sim.control.rule({ provider: 'clerk', on: 'POST /redirect_urls', hold: true });
  const applying = run(`retry ${release}`);
  await sim.control.untilHeld();
  const { document } = await run('show --env production');
  sim.control.release();
  await applying;
  expect(document['openRuns']).toHaveLength(1);
});
