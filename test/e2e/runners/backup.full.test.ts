/** The backup and restore of docs/guides/state.md, with PostgreSQL's own programs. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { ScopeOutcome } from '../../../functions/cli/clean-up/clean-scopes.ts';
import { startPullRequestHost } from './pull-request-host.ts';
import { rolesOf } from './roles.ts';
import { onStateServer, planFile, planOf, startRunners } from './runners.ts';

const { test, server } = onStateServer('pg_dump');

/** Returns the function that restores the backup. */
function backUp(folder: string, url: string): () => unknown {
  const backup = join(folder, 'state.dump');
  execFileSync('pg_dump', ['--format=custom', '--schema=lockkeeper', `--file=${backup}`, url]);
  const flags = ['--clean', '--if-exists', '--no-owner', '--single-transaction'];
  return () => execFileSync('pg_restore', [...flags, `--dbname=${url}`, backup]);
}

test('a reclaimed database warns that its history is lost, and can be rebuilt', async () => {
  const { push, run, url, root, sim } = await startRunners(server());
  const plan = JSON.parse(planOf());
  const env = { DATABASE_URL: { from: 'db.direct_connection_string' } };
  plan.changes.push({ id: 'migrate', adapter: 'command', op: 'run', run: ['true'], migrations: 'sql', env });
  const policy = { version: 1, environments: { preview: { commands: {} } } };
  push('main', { [planFile]: planOf(), 'lockkeeper.yaml': JSON.stringify(policy) });
  async function apply(migration: string) {
    push('pr-1', { [planFile]: JSON.stringify(plan), 'sql/1_a.sql': migration });
    const { report } = await run('apply', { on: 'pr-1' });
    expect(report?.status).toBe('complete');
    const branch = sim.state().neon.projects[0]?.branches.find(({ name }) => name.endsWith('pr-1'));
    return { id: branch?.id, warnings: report?.warnings };
  }
  await run('apply');
  const restore = backUp(root, url);
  const { id } = await apply('a');
  restore();
  expect(await apply('b')).toMatchObject({ id, warnings: [{ next: [{ verb: 'recreate', line: 'db' }] }] });
  const rebuilt = await apply('c');
  expect([rebuilt.id === id, rebuilt.warnings]).toEqual([false, []]);
});

test('after a restore, only previews with this repository’s mark are removed [SEC-800]', async () => {
  const [runners, host] = await Promise.all([startRunners(server()), startPullRequestHost()]);
  const { push, url, root, live } = runners;
  push('main', { [planFile]: planOf() });
  const roles = rolesOf(runners);
  await roles.init();
  const variables = { ...host.github, ...roles.secretsOf('preview') };
  const job = (line: string, on = 'main') => runners.run(line, { on, variables });
  async function apply(number: number, ...urls: string[]): Promise<void> {
    host.pulls.set(number, { sha: push(`pr-${number}`, { [planFile]: planOf(...urls) }) });
    expect((await job('apply', `pr-${number}`)).exit).toBe(0);
  }
  async function cleanUp(line: string): Promise<string[]> {
    const previews = (await job(line)).document['previews'] as ScopeOutcome[];
    return previews.map(({ scope, action, reason }) => `${scope} ${action} ${reason}`).sort();
  }
  await apply(1);
  await job('forget --all', 'pr-1');
  const restore = backUp(root, url);
  await apply(2, 'app');
  await apply(3);
  await apply(4);
  restore();
  await roles.init();

  expect(JSON.stringify(await job('recreate db', 'pr-3'))).toContain('If the state was restored from a backup');
  await apply(3);
  expect((await job('forget --all', 'pr-4')).exit).toBe(0);
  for (const pull of host.pulls.values()) Object.assign(pull, { state: 'closed' });
  push('main', { [planFile]: planOf('app') });
  expect(await cleanUp('clean-up --dry-run')).toContain('pr-2 would-remove lost');
  expect(await cleanUp('clean-up')).toEqual([
    'pr-1 kept released',
    'pr-2 kept unmarked',
    'pr-2 removed lost',
    'pr-3 removed closed',
    'pr-4 kept released',
  ]);
  expect(live()).toEqual(['app.preview-pr-2', 'test-preview-pr-1', 'test-preview-pr-4']);
});
