/** A fresh application's first pull request, with the real `act`, `gh`, PostgreSQL and node-pg-migrate. */
import { join } from 'node:path';
import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { fakeVariables } from '../../../functions/cli/backends/local/workers/fake-cloud.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { pinnedGh, startGithubSettings } from '../../support/github-settings.ts';
import { isInstalled } from '../../support/installed-tools.ts';
import { query, startPostgresSim } from '../../support/postgres/neon.ts';
import { startStateServer } from '../../support/postgres/state-server.ts';
import { writeFiles } from '../../support/tools/git/repository.ts';
import type { WorkflowRun } from './act.ts';
import { actHost } from './act-host.ts';
import { createProject } from './project.ts';

const tool = join(import.meta.dirname, '../../../node_modules/node-pg-migrate');
const application = {
  'package.json': JSON.stringify({ name: 'shop', devDependencies: { 'node-pg-migrate': `file:${tool}` } }),
  '.npmrc': 'offline=true\nignore-scripts=true\naudit=false\nupdate-notifier=false\n',
  '.neon': JSON.stringify({ projectId: demo.neonProject }),
  '.vercel/project.json': JSON.stringify({ projectId: demo.vercelProject, orgId: demo.vercelTeam }),
  'migrations/1700000000001_orders.sql': 'CREATE TABLE orders (id integer);\n',
};
const total = (type: string) => ({ 'migrations/1700000000002_total.sql': `ALTER TABLE orders ADD total ${type};\n` });
const note = { 'migrations/1700000000003_note.sql': 'ALTER TABLE orders ADD note text;\n' };

it.skipIf(!['act', 'jq', 'postgres', pinnedGh].every(isInstalled))(
  'sets up CI in three steps, and then needs only GitHub until the preview is gone',
  { timeout: 1_200_000 },
  async () => {
    const [server, sim, github] = await Promise.all([startStateServer(), startPostgresSim(), startGithubSettings()]);
    onTestFinished(() => server.close());
    onTestFinished(github.close);
    sim.control.set({ vercel: { outcome: 'READY' } });
    const project = await createProject(server, sim);
    const host = await actHost(project, github);
    const branches = () => sim.state().neon.projects.flatMap((one) => one.branches.map(({ name }) => name));
    const variables = () => sim.state().vercel.projects.flatMap((one) => one.variables);
    const before = structuredClone({ branches: branches(), variables: variables() });
    const previewUrl = () => sim.urlOf(String(branches().at(-1)));
    const columns = () =>
      query(
        previewUrl(),
        "SELECT column_name || ' ' || data_type FROM information_schema.columns WHERE table_name = 'orders' ORDER BY ordinal_position",
      );
    const shown: string[] = [];
    async function ends(exit: number, job: string, started: Promise<WorkflowRun>): Promise<string> {
      const run = await started;
      expect({ exit: run.exit, jobs: run.jobs }, run.log).toEqual({ exit, jobs: [job] });
      shown.push(run.log, ...host.comments());
      return run.log;
    }
    let sha = '';
    function pushed(files: Record<string, string>): Promise<WorkflowRun> {
      sha = project.push('totals', files);
      return host.changed({ number: 7, branch: 'totals', sha, state: 'open' });
    }

    // The three steps. No generated file is edited.
    writeFiles(project.clone, application);
    await project.lockkeeper('init --ci github --ci-source acme/lockkeeper@v1 --visibility private');
    const tokens = ['NEON_API_KEY', 'VERCEL_TOKEN'].map((name) => `--secret-from preview/${name}=${name}`);
    await project.lockkeeper(`state init --github acme/storefront ${tokens.join(' ')}`, {
      ...fakeVariables(sim),
      ...github.ghVariables,
      LOCKKEEPER_STATE_URL: project.url,
    });
    project.push('set-up');
    project.merge('set-up');
    await ends(0, 'plan-production', host.started('push', 'lockkeeper-production-plan'));

    // A failed migration shows the database's message in the log. The comment has only its code and the file.
    expect(await ends(1, 'preview', pushed(total('intger')))).toContain('type "intger" does not exist');
    expect(host.comments()).toEqual([expect.stringContaining('1700000000002_total.sql: 42704')]);
    expect(host.comments()).toEqual([expect.not.stringContaining('"intger" does not exist')]);
    await ends(0, 'preview', pushed(total('integer')));
    expect(await columns()).toEqual(['id integer', 'total integer']);

    // An amended one rebuilds the database, and the application gets the new address.
    await ends(0, 'preview', pushed(total('numeric')));
    expect(await columns()).toEqual(['id integer', 'total numeric']);
    const connection = String(variables().find(({ gitBranch }) => gitBranch === 'totals')?.value);
    await query(connection, 'INSERT INTO orders VALUES (1, 9.5)');

    // The job is cancelled while its migration waits for a lock.
    const holder = new pg.Client({ connectionString: previewUrl() });
    await holder.connect();
    await holder.query('BEGIN; LOCK orders');
    const cancelled = pushed(note);
    const waiting = () => query(previewUrl(), 'SELECT pid FROM pg_locks WHERE NOT granted');
    await expect.poll(waiting, { timeout: 300_000, interval: 500 }).toHaveLength(1);
    host.cancel();
    await ends(1, 'preview', cancelled);
    await holder.end();
    expect(await columns()).not.toContain('note text');

    // After a rename, Run workflow finishes the migration on the same database.
    host.rename('acme/boutique');
    const inputs = { command: 'lockkeeper resource recreate migrate --pr 7', environment: 'preview' };
    await ends(0, 'run-preview', host.started('workflow_dispatch', 'lockkeeper-preview', { inputs }));
    expect(await query(connection, 'SELECT total FROM orders WHERE note IS NULL')).toEqual(['9.5']);

    await ends(0, 'preview', host.changed({ number: 7, branch: 'totals', sha, state: 'closed' }));
    expect({ branches: branches(), variables: variables() }).toEqual(before);
    expect(host.comments()).toHaveLength(1);
    const uploaded = Object.values(github.environments).flatMap(({ secrets }) => Object.values(secrets));
    const secrets = [...uploaded, new URL(connection).password];
    expect(secrets.filter((secret) => shown.some((text) => text.includes(secret)))).toEqual([]);
  },
);
