/** A rehearsed release with the generated jobs, on real PostgreSQL. */
import { expect } from 'vitest';
import { demo } from '../../../infra/simulator/seed.ts';
import { query, startPostgresSim } from '../../support/postgres/neon.ts';
import { toolPath } from '../postgres/hosts.ts';
import { onStateServer } from '../runners/runners.ts';
import { githubActions } from './github-actions.ts';
import { gitlabCi } from './gitlab-ci.ts';
import { type Jobs, setUpProject } from './project.ts';

const { test, server } = onStateServer('psql');

const files = {
  'lockkeeper.yaml': `version: 1
environments:
  production:
    commands: { rehearse: true }
    recheck: true
    rules: [{ name: data loss, match: { schema: loss }, then: review, approvers: [{ github: robin }] }]
`,
  'release.plan.yaml': `version: 1
providers: { neon: { project: ${demo.neonProject} } }
changes:
  - id: migrate
    adapter: command
    op: run
    environments: [production]
    run: [node-pg-migrate, up]
    env: { DATABASE_URL: { secret: env://DATABASE_URL } }
    migrations: migrations
`,
  'migrations/1700000000001_tidy.sql':
    '-- Up Migration\nALTER TABLE users DROP COLUMN legacy, ALTER COLUMN email SET NOT NULL;\n',
};

const logOf = (jobs: Jobs): string =>
  Object.values(jobs)
    .map(({ log }) => log)
    .join(' ')
    .replaceAll(/\s+/g, ' ');

test.for([
  ['github', githubActions],
  ['gitlab', gitlabCi],
] as const)('on %s, a rehearsed release needs one approval', { timeout: 600_000 }, async ([name, open]) => {
  const sim = await startPostgresSim({ tcp: true });
  const database = sim.urlOf('main');
  await query(
    database,
    "CREATE TABLE users AS SELECT nullif(n, 7) || '@example.test' AS email, n AS legacy FROM generate_series(1, 500) n",
  );
  const project = await setUpProject(name, server(), files, { DATABASE_URL: database }, 'single', undefined, sim);
  const host = await open({ ...project, machine: { ...project.machine, PATH: toolPath } });
  const columns = () =>
    query(database, "SELECT column_name FROM information_schema.columns WHERE table_name = 'users'");
  const copies = () => sim.requests().filter(({ method, path }) => method === 'POST' && path.endsWith('/branches'));
  const commit = project.push('main');

  const stopped = logOf((await host.released(commit)).jobs);
  expect(stopped).toMatch(/REHEARSAL_FAILED.*1700000000001_tidy\.sql: 23502/);
  expect(stopped).not.toContain('Approval required');

  await query(database, 'DELETE FROM users WHERE email IS NULL');
  const release = await host.released(commit);
  expect(logOf(release.jobs)).toContain('drops `users.legacy`, about 500 rows');
  expect(await columns()).toHaveLength(2);

  const approved = await release.approve('robin');
  expect(Object.values(approved).filter(({ exit }) => exit !== 0)).toEqual([]);
  expect(await columns()).toEqual(['email']);
  expect(copies()).toHaveLength(2);
  expect(stopped + logOf(release.jobs) + logOf(approved)).not.toContain(new URL(database).password);
});
