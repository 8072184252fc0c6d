/** Real commands on a folder and on PostgreSQL, beginning with the state that 0.2.0 left there. */
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { declareState } from '../../../functions/cli/checkout/project/declare-state.ts';
import { openTeam, type Team } from '../../../functions/cli/state-copy/team.fixture.ts';
import { openPostgres } from '../../../shared/platform/postgres/database.ts';
import { findExpired } from '../../../shared/platform/postgres/expire.ts';
import { lacksPostgres } from '../../support/postgres/neon.ts';
import { type StateServer, startStateServer, unhurried } from '../../support/postgres/state-server.ts';

let server: StateServer | undefined;
afterAll(() => server?.close());

interface Upgraded extends Team {
  readonly database: Readonly<Record<string, string>>;
  removed(): string[];
}

/** @param store where `run` keeps its state. The database is there in either case. */
async function upgraded(store: 'folder' | 'database'): Promise<Upgraded> {
  const environment: Record<string, string | undefined> = { PATH: process.env['PATH'] };
  const team = openTeam({ 'notes.txt': '' }, environment);
  onTestFinished(team.remove);
  for (const name of ['.git', 'notes.txt']) rmSync(join(team.folder, name), { recursive: true });
  execFileSync('tar', [
    '-xzf',
    join(import.meta.dirname, 'db10a583/commands.tar.gz'),
    '--no-same-owner',
    '-C',
    team.folder,
  ]);
  const read = (path: string): string => readFileSync(join(team.folder, path), 'utf8');
  server ??= await startStateServer();
  const url = await server.createDatabase();
  if (store === 'database') await server.sql(read('state.sql'), url);
  const database = { LOCKKEEPER_STATE_URL: url, LOCKKEEPER_STATE_KEY: JSON.parse(read('recorded.json')).key };
  Object.assign(environment, { REMOVED: join(team.folder, '../removed') }, store === 'database' && database);
  const stateDir = `--state-dir .lockkeeper/${store === 'folder' ? 'state' : 'cache'}`;
  return {
    ...team,
    database,
    run: (line, more) =>
      team.run(line.includes('--state-dir') || line.startsWith('state') ? line : `${line} ${stateDir}`, more),
    removed: () => read('../removed').trimEnd().split('\n'),
  };
}

/** Applies a commit whose command writes a long id and fails, and then removes that commit for good. */
async function failOnLostCommit(team: Team): Promise<void> {
  team.git('checkout', '--quiet', 'one');
  const plan = readFileSync(join(team.folder, 'release.plan.yaml'), 'utf8');
  const commit = team.commit({
    'create.sh': `echo '{"id": 1234567890123456789}' > "$LOCKKEEPER_OUTPUT"; exit 1`,
    'remove.sh': 'echo "lost $LOCKKEEPER_OUTPUT_ID" >> "$REMOVED"',
    'release.plan.yaml': plan.replace(/destroy: .*/, 'destroy: sh remove.sh'),
  });
  expect((await team.run('apply --pr 1')).report?.status).toBe('failed');
  team.git('reset', '--quiet', '--hard', 'HEAD~');
  team.git('reflog', 'expire', '--expire=now', '--all');
  team.git('gc', '--quiet', '--prune=now');
  expect(() => team.git('cat-file', '-e', commit)).toThrow();
}

const ofPullOne = ['shop-pr-1 71-shop-pr-1', 'lost 1234567890123456789'];

describe.skipIf(lacksPostgres('commands of 0.2.0'))('commands of 0.2.0', () => {
  test('get their upgrade steps from doctor, which reads the runs in PostgreSQL', async () => {
    const team = await upgraded('database');
    expect(await team.run('doctor')).toMatchObject({ exit: 0, document: { upgrade: { from: '0.3.0' } } });
    expect((await team.run('doctor --from-version 0.2.0')).document['upgrade']).toMatchObject({
      steps: expect.arrayContaining([expect.objectContaining({ id: 'keep-commit' })]),
    });
  });

  test.each(['folder', 'database'] as const)('are destroyed, with what a lost commit added (%s)', async (store) => {
    const team = await upgraded(store);
    expect((await team.run('destroy --pr 2')).report?.kept).toEqual([expect.stringContaining('were not recorded')]);
    await failOnLostCommit(team);
    expect((await team.run('destroy --pr 1')).report).toMatchObject({ status: 'complete', managed: 0 });
    expect(team.removed()).toEqual(['shop-pr-2 ', ...ofPullOne]);
  });

  test.each(['folder', 'database'] as const)('do not run again when their line gains `once` (%s)', async (store) => {
    const team = await upgraded(store);
    team.git('checkout', '--quiet', 'one');
    const plan = readFileSync(join(team.folder, 'release.plan.yaml'), 'utf8');
    team.commit({ 'release.plan.yaml': `${plan}    once: true\n`, 'create.sh': 'exit 1' });
    expect((await team.run('apply --pr 1')).report?.lines).toMatchObject([{ status: 'unchanged' }]);
  });

  test('are found after the policy gains `state`, and then after a rename', async () => {
    const team = await upgraded('database');
    team.git('checkout', '--quiet', 'main');
    await declareState(team.context());
    team.commit({ 'lockkeeper.yaml': readFileSync(join(team.folder, 'lockkeeper.yaml'), 'utf8') });
    const inJob = {
      GITHUB_SERVER_URL: 'http://127.0.0.1:1',
      GITHUB_REPOSITORY: 'acme/shop',
      GITHUB_REPOSITORY_ID: '42',
    };
    await team.run('destroy --pr 2');
    team.git('remote', 'set-url', 'origin', 'http://127.0.0.1:1/acme/shop.git');
    const { report } = await team.run('destroy --pr 1', inJob);
    expect(report).toMatchObject({ status: 'complete', warnings: [] });
    expect(team.removed()).toEqual(['shop-pr-2 ', 'shop-pr-1 71-shop-pr-1']);
  });

  test('keep their files through a move, and in a database until they are destroyed', async () => {
    const team = await upgraded('folder');
    await failOnLostCommit(team);
    const moved = await team.run('state copy --from local:.lockkeeper/state --to postgres', team.database);
    const [keyFile = ''] = /[^\s"]+state-key-\w+\.txt/.exec(JSON.stringify(moved.document)) ?? [];
    const target = { ...team.database, LOCKKEEPER_STATE_KEY: readFileSync(keyFile, 'utf8').trim() };
    const database = await openPostgres(team.database['LOCKKEEPER_STATE_URL'] as string, unhurried);
    onTestFinished(() => database.close());
    const expiredFiles = async (days: number): Promise<string[]> =>
      (await findExpired(database, 'single', Date.now() + days * 86_400_000)).objects.filter((key) =>
        key.startsWith('teardown/'),
      );
    expect(await expiredFiles(1000)).toEqual([]);
    const { report } = await team.run('destroy --pr 1 --state-dir .lockkeeper/cache', target);
    expect(report?.lines).toMatchObject([{ status: 'destroyed' }]);
    expect(team.removed()).toEqual(ofPullOne);
    expect([await expiredFiles(1), (await expiredFiles(3)).length]).toEqual([[], 1]);
  });
});
