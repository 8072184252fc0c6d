/** One push through a soak with a last check, with the generated jobs. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { scratchFolder } from '../../support/tools/git/repository.ts';
import { clockForRoles, movableClock, onStateServer } from '../runners/runners.ts';
import { githubActions } from './github-actions.ts';
import { gitlabCi } from './gitlab-ci.ts';
import { setUpProject } from './project.ts';

const { test, server } = onStateServer('psql');

const policy = `version: 1
events: { pull_request: [], push: [staging, live] }
environments:
  staging: { commands: {} }
  live: { commands: {}, after: { environment: staging, soak: 1m, verify: [smoke] } }
`;

const planFor = (log: string): string => `version: 1
environments: [staging, live]
changes:
  - &smoke
    id: smoke
    adapter: command
    op: run
    run: echo "smoke $TOKEN" >> ${log}
    repeatable: true
    env: { TOKEN: { secret: env://TOKEN } }
    environments: [staging]
  - { <<: *smoke, id: ship, run: 'echo "ship $TOKEN" >> ${log}', environments: [live] }
`;

test.for([
  ['github', githubActions],
  ['gitlab', gitlabCi],
] as const)('on %s, the first attempt after the soak releases', { timeout: 600_000 }, async ([name, open]) => {
  const log = join(scratchFolder(), 'log');
  const files = { 'lockkeeper.yaml': policy, 'release.plan.yaml': planFor(log) };
  const project = await setUpProject(name, server(), files, {});
  const { pathname, username } = new URL(project.url);
  for (const sql of [movableClock(pathname.slice(1)), clockForRoles, `GRANT ALL ON moved.clock TO ${username}`])
    await server().sql(sql, project.url);
  const secrets = Object.entries(project.secrets).map(([scope, values]) => [
    scope,
    { ...values, TOKEN: scope.includes('staging') ? 'canary-of-staging' : 'canary-of-live' },
  ]);
  /** Each job asks for a folder, and begins two minutes after the last. */
  function folder(): string {
    execFileSync('psql', [project.url, '-qc', "UPDATE moved.clock SET ahead = ahead + '2 min'"]);
    return project.folder();
  }
  const host = await open({ ...project, folder, secrets: Object.fromEntries(secrets) });

  const { jobs } = await host.released(project.push('main'));

  expect(Object.values(jobs).filter(({ exit }) => exit !== 0)).toEqual([]);
  expect(readFileSync(log, 'utf8')).toBe('smoke canary-of-staging\nsmoke canary-of-staging\nship canary-of-live\n');
  expect(JSON.stringify(jobs)).not.toContain('canary-of');
});
