import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startSim } from '../../../../infra/simulator/sim.ts';
import { openDatabase } from '../../../../shared/platform/sqlite/database.ts';
import { createRun } from '../../../../shared/store/runs/create-run.ts';
import { planOf } from '../../backends/local/project.fixture.ts';
import { createLocalStore } from '../../backends/local/state/store.ts';
import { resolveCheckout } from '../../checkout/release.ts';
import { openTeam, type Team } from '../../state-copy/team.fixture.ts';

async function teamWithPreview(): Promise<Team & { live(): string[] }> {
  const sim = await startSim();
  const environment = { CLERK_API_URL: sim.urls.clerk, CLERK_SECRET_KEY: 'canary-clerk' };
  const team = openTeam({ 'release.plan.yaml': planOf('one', 'two') }, environment);
  onTestFinished(() => sim.stop().then(team.remove));
  await team.apply('--pr 3');
  return { ...team, live: () => JSON.stringify(sim.state().clerk.redirects).match(/\w+(?=\.example\.test)/g) ?? [] };
}

const there = '--state-dir there';

it('moves the state to another folder and back, after which a destroy removes everything', async () => {
  const team = await teamWithPreview();
  await team.run('freeze production --until 1d --reason audit');
  const dry = await team.run('state copy --from local --to local:there --dry-run');
  expect(dry.document).toMatchObject({ status: 'dry-run', scopes: [{ scope: 'pr-3', resources: 2, receipts: 1 }] });
  expect(existsSync(join(team.folder, 'there'))).toBe(false);

  const copy = async (): Promise<unknown> =>
    (await team.run('state copy --from local --to local:there')).document['status'];
  expect([await copy(), await copy()]).toEqual(['moved', 'moved-before']);
  for (const line of ['apply --pr 3', 'destroy --pr 4', 'unfreeze production', 'state copy --from local --to local:x'])
    expect(await team.refusal(line)).toMatch(/^STATE_MOVED .* to the folder \S+there on \d{4}/);
  expect((await team.run('show --pr 3')).document['managed']).toHaveLength(2);
  expect(team.notes.at(-1)).toMatch(/moved from this store to the folder/);

  const [{ run }] = (await team.run(`runs ${there}`)).document['runs'] as [{ run: string }];
  expect((await team.run(`receipt ${run} ${there}`)).document).toMatchObject({ receipt: { run } });
  expect(JSON.stringify((await team.run(`show --env production ${there}`)).document)).toContain('audit');
  expect(await team.apply(`--pr 3 ${there}`)).toEqual({ one: 'unchanged', two: 'unchanged' });
  await team.run(`forget two --pr 3 ${there}`);

  await team.run('state copy --from local:there --to local');
  expect((await team.run('receipt --pr 3')).document['chain']).toEqual({ links: 3, holds: true });
  await team.run('destroy --pr 3');
  expect(team.live()).toEqual(['two']);
});

it('refuses an open run, and names a command that ends it', async () => {
  const team = await teamWithPreview();
  await team.run('apply --env production');
  const refusal = await team.refusal('state copy --from local --to local:there');
  expect(refusal).toMatch(/^RUN_NOT_OVER There is 1 open run in the folder .*apply of production, main/);
  await team.run(/`lockkeeper (run cancel .*?)`/.exec(refusal)?.[1] ?? '');
  expect(await team.refusal('state copy --from local --to local:there')).toBe('not refused');
});

it('keeps a version that knows no marks from starting a run in the old folder [SEC-428]', async () => {
  const team = await teamWithPreview();
  const database = openDatabase(join(team.folder, '.lockkeeper', 'state.db'));
  onTestFinished(database.close);
  const store = createLocalStore(database, team.context());
  const { repository } = await resolveCheckout(team.folder);
  const place = { environment: 'preview', scope: 'pr-9', commit: 'c', branch: 'b', plan: { name: 'main', path: 'p' } };
  const run = { ...place, repository, purpose: { name: 'apply' }, options: { busy: 'wait' } } as const;
  await team.run('state copy --from local --to local:there');
  await expect(createRun(store, 'old', run)).rejects.toThrow(/state is in the folder \S+there/);
  await expect(createRun(store, 'other', { ...run, repository: { ...repository, id: '6' } })).resolves.toBeDefined();
});

it('explains bad input, and never repeats a URL', async () => {
  const team = await teamWithPreview();
  const refusals = {
    '--from local --to postgres://kim:canary-password@localhost/db': /^USAGE --to must be local, /,
    '--from local --to postgres:new': /^USAGE LOCKKEEPER_STATE_NEW_URL is not set/,
    '--from local': /^USAGE state copy needs --to/,
    '--from local --to local:./.lockkeeper': /^USAGE --from and --to name the same store/,
    '--from local:typo --to local': /^NOT_FOUND \S+typo has no state/,
    '--from local --to local:there --sim': /^USAGE/,
  };
  for (const [flags, expected] of Object.entries(refusals)) {
    const refusal = await team.refusal(`state copy ${flags}`);
    expect(refusal).toMatch(expected);
    expect(refusal).not.toContain('canary-password');
  }
  expect((await team.run('state copy --from local --abort')).document).toEqual({ status: 'no-copy' });
});
