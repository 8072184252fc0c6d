import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { mark, writesSince } from '../../../functions/demo/actions/pull-requests.ts';
import { type Chapter, check } from '../../../functions/demo/context/chapter.ts';
import { untilIdle } from '../../../functions/demo/context/context.ts';
import { canaries } from '../../../functions/demo/harness/harness.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { isInstalled } from '../../support/installed-tools.ts';
import { startStateServer } from '../../support/postgres/state-server.ts';
import { installationName } from '../cdk.ts';
import type { Checkout } from '../checkout.ts';
import type { Person } from '../person.ts';
import { digestIn, livePlan } from './production.ts';

const here = ['--installation', installationName];
const live = ['--env', 'production'];

const plan = `version: 1
providers:
  neon: { project: ${demo.neonProject} }
  vercel: { project: ${demo.vercelProject}, team: ${demo.vercelTeam} }
changes:
  - { id: database, adapter: neon, op: branch }
  - id: variables
    adapter: vercel
    op: env
    values: { DATABASE_URL: { from: database.connection_string }, STRIPE_KEY: { secret: env://STRIPE_KEY } }
  - { id: login, adapter: clerk, op: redirect_allow, url: 'https://moving.acme.example/callback' }
`;

/** It needs PostgreSQL on the PATH, and an installation that has not released to production yet. */
export const move = (checkout: Checkout, ada: Person): Chapter[] =>
  isInstalled('postgres') ? [chapter(checkout, ada)] : [];

const chapter = (checkout: Checkout, ada: Person): Chapter => ({
  name: 'move',
  title: 'State moves from PostgreSQL to the installation',
  after: ['terminal'],
  async run(context, page) {
    const server = await startStateServer();
    try {
      const { urls } = context.harness.sim;
      const variables = {
        ...canaries,
        NEON_API_URL: urls.neon,
        VERCEL_API_URL: urls.vercel,
        CLERK_API_URL: urls.clerk,
        LOCKKEEPER_STATE_URL: await server.createDatabase(),
      };
      const adaWith = (more: object): Person => ({
        ...ada,
        credentials: { ...ada.credentials, ...variables, ...more },
      });
      checkout.push('main', { 'release.plan.yaml': livePlan('moving') });
      const init = await checkout.json(adaWith({}), 'state', 'init');
      check(init.exit === 0, 'the database gets its two roles', init);
      const [preview, production] = ['preview', 'production'].map((side) =>
        parseEnv(readFileSync(join(checkout.folder, '.lockkeeper', 'state-secrets', `${side}.env`), 'utf8')),
      );
      const [runner, releaser] = [adaWith({ ...preview }), adaWith({ ...production })];
      const digest = digestIn(await checkout.json(releaser, 'apply', ...live, '--local'));
      const released = await checkout.json(releaser, 'approve', digest, '--local');
      check(released.exit === 0, 'production is released with its own role', released);
      checkout.push('moving', { 'release.plan.yaml': plan });
      const first = await checkout.json(runner, 'apply', '--local');
      check(first.exit === 0, 'the plan is applied with its state in PostgreSQL', first);

      const administrator = adaWith({
        ...production,
        LOCKKEEPER_STATE_PREVIEW_URL: preview?.['LOCKKEEPER_STATE_URL'],
        LOCKKEEPER_STATE_PREVIEW_KEY: preview?.['LOCKKEEPER_STATE_KEY'],
      });
      const route = ['--from', 'postgres', '--to', `stack:${installationName}`];
      const copy = await checkout.json(administrator, 'state', 'copy', ...route);
      check(copy.document['status'] === 'moved', 'the state moves', copy);
      const refused = await checkout.json(runner, 'apply', '--local');
      check(refused.document.error?.code === 'STATE_MOVED', 'the database refuses previews', refused);
      const stopped = await checkout.json(releaser, 'apply', ...live, '--local');
      check(stopped.document.error?.code === 'STATE_MOVED', 'the database refuses production', stopped);
      page.step(
        `ada applies production and a branch on PostgreSQL, and runs lockkeeper state copy --to stack:${installationName}`,
        `A further run on the database is refused. ${refused.document.error.message}`,
      );
    } finally {
      await server.close();
    }

    const before = mark(context);
    checkout.git('checkout', '--quiet', 'main');
    await checkUnchanged(checkout, ada, [...live, ...here], 1);
    checkout.git('checkout', '--quiet', 'moving');
    await checkUnchanged(checkout, ada, here, 3);
    check(writesSince(context, before).length === 0, 'nothing is written', writesSince(context, before));
    page.step(
      'lockkeeper apply --installation, for production and for the branch',
      'Every line is unchanged, and each receipt continues the copied chain',
    );

    const destroyed = await checkout.json(ada, 'destroy', ...here);
    const { neon, vercel, clerk } = context.harness.sim.state();
    const left = [
      ...neon.projects.flatMap(({ branches }) => branches.map(({ name }) => name)),
      ...vercel.projects.flatMap((project) => project.variables.map(({ gitBranch }) => gitBranch ?? '')),
      ...clerk.redirects.map(({ url }) => url),
    ].filter((name) => name.includes('moving'));
    check(destroyed.exit === 0 && left.length === 0, 'destroy removes everything', { destroyed, left });
    page.step('lockkeeper destroy --installation', 'The installation removes what the CI runner created');
    await untilIdle(context);
  },
});

async function checkUnchanged(checkout: Checkout, ada: Person, flags: string[], lines: number): Promise<void> {
  const applied = await checkout.json(ada, 'apply', ...flags);
  const statuses = (applied.document['receipt'] as RunReport | undefined)?.lines.map(({ status }) => status);
  check(statuses?.join() === Array(lines).fill('unchanged').join(), 'every line is unchanged', applied);
  const { document } = await checkout.json(ada, 'receipt', ...flags);
  const chain = document['chain'] as { holds: boolean; links: number };
  check(chain.holds && chain.links === 2, 'the new receipt continues the chain', document);
}
