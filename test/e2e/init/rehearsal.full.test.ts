/** From `init` to a rehearsed release on the emulated installation, with real migration tools and real PostgreSQL. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getCACertificates } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseDocument } from 'yaml';
import { roleOf } from '../../../functions/demo/actions/plans.ts';
import { cardsIn, press } from '../../../functions/demo/harness/slack.ts';
import { everyItem, everyVersion } from '../../../functions/demo/harness/stored.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { textOf } from '../../../infra/simulator/slack/block-kit.ts';
import { decisionButtonsOf } from '../../../infra/simulator/slack/press.ts';
import { lacksPostgres, query, startPostgresSim } from '../../support/postgres/neon.ts';
import { commitFiles, scratchFolder, writeFiles } from '../../support/tools/git/repository.ts';
import { launchBrowser } from '../../support/ui/browser.ts';
import { caller, generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { credentialsOfRobin } from '../harness/cloudformation.ts';
import { openEmulatorHarness } from '../harness/harness.ts';
import { hostedTeam } from '../ui/hosted-team.ts';
import { forums } from './forum.ts';
import { runnerPath } from './preview.ts';

const rowCanary = 'canary-row-value';

const approvals = {
  approvers: [{ github: 'robin', slack: 'U0000ROBIN', aws: roleOf('robin') }],
  slack: { channel: 'C0RELEASES' },
  // Robin also retries the release.
  allow_self: true,
};

async function openForum(application: Readonly<Record<string, string>>) {
  const [sim, browser, cli] = await Promise.all([
    startPostgresSim({ tcp: true }),
    launchBrowser(),
    packCli(generousTiming),
  ]);
  onTestFinished(() => Promise.all([browser.close(), sim.stop()]).then(() => undefined));
  const database = sim.urlOf('main');
  const secrets = { 'lockkeeper/production/DATABASE_URL': database };
  const harness = await openEmulatorHarness({ sim, secrets, console: true, toolPath: runnerPath() });
  onTestFinished(() => harness.stop());
  const robin = caller(cli.main);
  onTestFinished(robin.remove);

  writeFiles(robin.folder, application);
  const init = await robin.run('init', '--app-host', 'none', '--production', 'migrate,rehearse');
  expect(init.exit, init.stdout + init.stderr).toBe(0);
  const written = (file: string): string => readFileSync(join(robin.folder, file), 'utf8');
  const policy = parseDocument(written('lockkeeper.yaml'));
  for (const [key, value] of Object.entries(approvals)) policy.setIn(['environments', 'production', key], value);
  const plan = parseDocument(written('release.plan.yaml'));
  plan.setIn(['providers', 'neon', 'project'], demo.neonProject);
  // An installation's job inherits nothing from this machine, whose registries may need its certificates.
  const trusted = join(scratchFolder(), 'trusted.pem');
  writeFileSync(trusted, getCACertificates().join('\n'));
  const production = plan.toJS().changes.findIndex(({ id }: { id: string }) => id === 'migrate-production');
  for (const name of ['NODE_EXTRA_CA_CERTS', 'PIP_CERT'])
    plan.setIn(['changes', production, 'setup_env', name], trusted);
  const files = { ...application, 'lockkeeper.yaml': String(policy), 'release.plan.yaml': String(plan) };
  const origin = join(scratchFolder(), demo.owner, `${demo.repository}.git`);
  commitFiles(robin.folder, files);
  robin.git('branch', '--move', 'main');
  robin.git('clone', '--quiet', '--bare', '.', origin);
  robin.git('remote', 'add', 'origin', `file://${origin}`);
  Object.assign(robin.environment, await credentialsOfRobin(harness));

  return {
    ...{ sim, harness, database, files },
    team: hostedTeam(harness, browser),
    async terminal(...args: string[]): Promise<string> {
      const { stdout, stderr } = await robin.run(...args, '--installation', 'Lockkeeper');
      return (stderr + stdout).replaceAll(/\s+/g, ' ');
    },
    comments: () => (sim.state().github.repositories[0]?.comments ?? []).map(({ body }) => body).join('\n'),
    openCards: () => cardsIn(harness).filter(({ blocks }) => decisionButtonsOf(blocks ?? []).length > 0),
    branches: () => sim.state().neon.projects[0]?.branches.map(({ name }) => name),
    columns: () =>
      query(
        database,
        "SELECT column_name || ' ' || is_nullable FROM information_schema.columns WHERE table_name = 'users' ORDER BY ordinal_position",
      ),
  };
}

describe.skipIf(lacksPostgres('the rehearsal story'))('a rehearsed release', { timeout: 900_000 }, () => {
  it.each(forums)('stops a NOT NULL before anyone is asked, and then shows a drop, with %s', async (_, forum) => {
    const { sim, harness, team, database, files, terminal, comments, openCards, branches, columns } = await openForum(
      forum.created,
    );
    async function approveInSlack(commit: string): Promise<void> {
      expect(await press(harness, { user: 'U0000ROBIN', button: 'Approve' })).toBe(200);
      expect(await team.runOf(commit), comments()).toMatchObject({ outcome: 'complete' });
    }
    await approveInSlack(await team.merge('Start the forum', files));
    await query(
      database,
      `INSERT INTO users (email, legacy) SELECT nullif(n, 7) || '@example.test', '${rowCanary}' FROM generate_series(1, 50000) n`,
    );
    const [before, ownBranches] = [await columns(), branches()];
    expect(before).toEqual(['id NO', 'email YES', 'legacy YES']);

    const commit = await team.merge('Tidy the users', { ...forum.requiresEmail, ...forum.dropsLegacy });

    const stopped = await team.runOf(commit);
    expect([stopped.outcome, stopped.approval.request, openCards()]).toEqual(['failed', undefined, []]);
    for (const text of [comments(), await terminal('run', 'retry', stopped.id)])
      for (const fact of ['REHEARSAL_FAILED', '23502', forum.notNullFile]) expect(text).toContain(fact);
    expect([await columns(), branches()]).toEqual([before, ownBranches]);

    await query(database, "UPDATE users SET email = 'found@example.test' WHERE email IS NULL");
    const retried = await terminal('run', 'retry', stopped.id);
    await team.settle();

    const asking = (await harness.runs({ commit })).find(({ phase }) => phase === 'awaiting') ?? expect.fail(retried);
    const digest = asking.approval.request?.digest ?? '';
    const loss = 'drops `users.legacy`, about 50,000 rows';
    expect(await terminal('show', digest)).toContain(loss);
    expect(comments()).toContain(loss);
    expect(openCards().map(({ blocks }) => textOf(blocks))).toEqual([expect.stringContaining(loss)]);
    const page = await team.visit('robin', `approvals/${digest}`);
    await page
      .getByText(/drops `?users\.legacy`?, about 50,000 rows/)
      .first()
      .waitFor();
    expect([await columns(), branches()]).toEqual([before, ownBranches]);

    expect(await press(harness, { user: 'U0000ROBIN', button: 'Approve' })).toBe(200);
    await team.settle();
    expect(await columns()).toEqual(['id NO', 'email NO']);
    expect(await terminal('run', 'receipt', asking.id)).toMatch(/`users\.legacy`, about 50,000 rows/);

    const { github, slack } = sim.state();
    const objects = (await everyVersion(harness)).map(({ body }) => body);
    const traces = JSON.stringify([github, slack, harness.logs.lines, objects, await everyItem(harness)]);
    for (const secret of [rowCanary, new URL(database).password]) expect(traces).not.toContain(secret);
    expect(team.errors).toEqual([]);
  });
});
