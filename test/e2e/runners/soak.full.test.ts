/** Which job runs the last check of a soak when the state is in PostgreSQL. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { CommandResult } from '../../../functions/queries/result.ts';
import { rolesOf, runApproved } from './roles.ts';
import { clockForRoles, type JobOptions, onStateServer, planFile, planOf, startRunners } from './runners.ts';

const { test, server } = onStateServer();

const tokens: Record<string, string> = {
  staging: 'canary-staging-token-51c0',
  production: 'canary-production-token-9e27',
};
const withToken = { env: { TOKEN: { secret: 'env://TOKEN' } } };
const after = (environment: string) => ({ environment, soak: '1m', verify: ['smoke'] });
const twoStages = { staging: { protected: true, commands: {} }, production: { after: after('staging') } };

/** The line `smoke` records each call, fails while the file `broken` exists, and waits while `slow` does. */
async function startChain(environments: object = twoStages, plans: Record<string, object> = { [planFile]: {} }) {
  const runners = await startRunners(server());
  const { root, push, run, expireClaims } = runners;
  const names = Object.keys(environments);
  const fileOf = ([path, more]: [string, object], index: number) => {
    const script = `echo "${index} $TOKEN" >> ${root}/checks; while test -e ${root}/slow; do sleep 0.1; done; test ! -e ${root}/broken`;
    const smoke = { id: 'smoke', adapter: 'command', op: 'run', run: script, repeatable: true, ...more };
    const plan = { ...JSON.parse(planOf()), environments: names };
    plan.changes[0].name += `-${index}`;
    plan.changes.push({ ...smoke, environments: names.slice(0, -1) });
    return [path, JSON.stringify(plan)];
  };
  const listed = Object.keys(plans).length > 1 && {
    plans: Object.keys(plans).map((path) => ({ name: path.split('.')[0], path })),
  };
  push('main', {
    ...Object.fromEntries(Object.entries(plans).map(fileOf)),
    'lockkeeper.yaml': JSON.stringify({ version: 1, ...listed, environments }),
  });
  const roles = rolesOf(runners);
  await roles.init();
  await server().sql(clockForRoles, runners.url);
  const as = (environment: string, more: JobOptions = {}): JobOptions => ({
    ...more,
    variables: { ...roles.secretsOf('production'), TOKEN: tokens[environment], ...more.variables },
  });
  return {
    ...runners,
    as,
    job: (environment: string, line: string, more?: JobOptions) =>
      run(`${line} --env ${environment}`, as(environment, more)),
    async release(environment: string, flags = '') {
      const { report } = await runApproved(run, `apply --env ${environment}${flags}`, as(environment));
      expect(report?.status).toBe('complete');
    },
    soak: () => expireClaims().then(expireClaims),
    checks: () =>
      readFileSync(join(root, 'checks'), 'utf8')
        .split('\n')
        .flatMap((row) => row.trim() || []),
    set: (name: string) => writeFileSync(join(root, name), ''),
    unset: (name: string) => rmSync(join(root, name)),
  };
}

const warningsOf = ({ report, document }: CommandResult): string =>
  JSON.stringify(report?.warnings ?? document['warnings']);

test('each environment’s first apply after the soak runs a check that needs no credentials, once', async () => {
  const canary = { protected: true, commands: {}, after: after('staging') };
  const chain = await startChain({ staging: twoStages.staging, canary, production: { after: after('canary') } });
  await chain.release('staging');
  const early = await chain.job('canary', 'apply');
  expect(early.problem?.message).toContain('is soaking in staging');
  await chain.soak();
  expect((await chain.run(`retry ${early.report?.run}`, chain.as('canary'))).report?.status).toBe('awaiting');
  await chain.release('canary');
  expect(chain.checks()).toEqual(['0', '0', '0']);

  await chain.soak();
  const notes: string[] = [];
  chain.set('slow');
  const first = chain.job('production', 'apply');
  await expect.poll(chain.checks, { timeout: 120_000 }).toHaveLength(4);
  const second = chain.job('production', 'apply', { notes });
  await expect.poll(() => notes, { timeout: 120_000 }).toContain('Waiting for the last check in canary');
  chain.unset('slow');

  const statuses = (await Promise.all([first, second])).map(({ report }) => report?.status);
  expect(statuses).toContain('awaiting');
  expect(statuses).not.toContain('failed');
  expect(chain.checks()).toEqual(['0', '0', '0', '0']);
});

test('a check that fails in production’s job stops the commit and holds production', async () => {
  const chain = await startChain();
  await chain.release('staging');
  await chain.soak();
  chain.set('broken');

  const applied = await chain.job('production', 'apply');

  expect(applied.problem).toMatchObject({ code: 'PROMOTION_PENDING', details: { stopped: true } });
  expect(applied.problem?.hint).toMatch(/run retry \w+` in a job of staging/);
  expect(warningsOf(applied)).toMatch(/last check of commit \w+ in staging has just failed/);
  expect(JSON.stringify((await chain.job('production', 'status')).document)).toContain('failed-check');
  expect(chain.live()).toEqual(['test-staging-main-0']);
});

test('[SEC-4071] a check that reads a secret waits for staging’s clean-up, and never gets production’s', async () => {
  const chain = await startChain(twoStages, { [planFile]: withToken });
  await chain.release('staging');
  expect((await chain.job('staging', 'clean-up')).document).not.toHaveProperty('soakChecks');
  await chain.soak();

  const early = await chain.job('production', 'apply');
  expect(early.problem?.code).toBe('PROMOTION_PENDING');
  expect(warningsOf(early)).toContain('Only a job of staging can run the last check, because line smoke reads');
  for (const line of ['drift --all-plans', 'clean-up --dry-run']) await chain.job('staging', line);
  await chain.job('production', 'clean-up');
  await chain.run('clean-up', chain.as('production'));
  const without = await chain.job('staging', 'clean-up', { variables: { TOKEN: undefined } });
  expect([without.exit, warningsOf(without)]).toEqual([0, expect.stringContaining('This job lacks `TOKEN`')]);
  expect(chain.checks()).toHaveLength(1);

  const cleaned = await chain.job('staging', 'clean-up');
  expect(cleaned.document['soakChecks']).toMatchObject([{ environment: 'staging', outcome: 'complete' }]);
  const applied = await chain.job('production', 'apply');
  expect(applied.report?.status).toBe('awaiting');
  expect(chain.checks()).toEqual([`0 ${tokens.staging}`, `0 ${tokens.staging}`]);
  expect(JSON.stringify([early, without, cleaned, applied])).not.toMatch(/canary-\w+-token/);
});

test('a job of staging runs only the checks of the plans whose secrets it has', async () => {
  const ofApi = { env: { TOKEN: { secret: 'env://API_TOKEN' } } };
  const chain = await startChain(twoStages, { 'web.plan.yaml': withToken, 'api.plan.yaml': ofApi });
  const api = { variables: { TOKEN: undefined, API_TOKEN: 'token-of-the-api' } };
  await chain.release('staging', ' --plan web.plan.yaml');
  await runApproved(chain.run, 'apply --env staging --plan api.plan.yaml', chain.as('staging', api));
  await chain.soak();
  expect((await chain.job('production', 'apply --plan api.plan.yaml')).problem?.code).toBe('PROMOTION_PENDING');

  await chain.job('staging', 'apply --plan web.plan.yaml --if-unplanned');
  await chain.job('staging', 'apply --plan web.plan.yaml');
  expect(chain.checks().slice(2)).toEqual([`0 ${tokens.staging}`]);
  await chain.job('staging', 'apply --plan api.plan.yaml --if-unplanned', api);

  for (const plan of ['web', 'api'])
    expect((await chain.job('production', `apply --plan ${plan}.plan.yaml`)).report?.status).toBe('awaiting');
});

test('[SEC-4072] no check finishes a killed release of staging, and the next job takes over a killed check', async () => {
  const chain = await startChain(twoStages, { 'web.plan.yaml': {}, 'api.plan.yaml': {} });
  async function kill(line: string, environment: string): Promise<void> {
    const count = chain.checks().length;
    chain.set('slow');
    const { child, ended } = chain.start(line, chain.as(environment));
    await expect.poll(chain.checks, { timeout: 120_000 }).toHaveLength(count + 1);
    child.kill('SIGKILL');
    await ended;
    chain.unset('slow');
    await chain.soak();
  }
  await chain.release('staging', ' --plan web.plan.yaml');
  const { report } = await chain.job('staging', 'apply --plan api.plan.yaml');
  await kill(`approve ${report?.approvalRequest?.digest}`, 'staging');
  await kill('apply --env production --plan web.plan.yaml', 'production');

  const applied = await chain.job('production', 'apply --plan web.plan.yaml');

  expect(applied.report?.status, applied.problem?.message).toBe('awaiting');
  expect(chain.checks().filter((row) => row === '1')).toHaveLength(1);
  expect((await chain.job('staging', 'drift --plan web.plan.yaml')).document['waiting']).toMatchObject([
    { run: report?.run, reason: 'interrupted' },
  ]);
});
