import { expect, test } from 'vitest';
import { putPolicy, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { createStackHarness, stackLine } from '../../../test/support/harness/stacks.ts';

const password = { secret: 'env://PASSWORD' };
const lines = [stackLine('db', { password }), stackLine('net', { a: '1' }), { id: 'dns', things: { x: '1' } }];
const standIns = {
  read_secrets: { 'env://PASSWORD': 'env://READ_PASSWORD', 'env://TOKEN': 'env://READ_TOKEN' },
  read_credentials: { EXAMPLE_TOKEN: 'READ_EXAMPLE' },
};

/** A user's plan with the review role, on a machine that has only these variables. */
async function plan(names: readonly string[], production: object = {}, changes: readonly object[] = lines) {
  const { harness, runner } = createStackHarness({ overridePorts: () => ({ keyless: true }) });
  const environments = { production: { stacks: {}, ...standIns, ...production } };
  putPolicy(harness, JSON.stringify({ version: 1, environments }));
  const token = harness.secrets.get('EXAMPLE_TOKEN') as string;
  harness.secrets.clear();
  for (const name of names) harness.secrets.set(name, name.includes('EXAMPLE') ? token : `CANARY-${name}`);
  for (const id of ['db', 'net']) harness.code.commit(commitOf('one'), `infra/${id}/main.tf`, '');
  const purpose = { name: 'local-branch-plan', branch: 'x' };
  const run = await runAwaitingApproval(harness, changes, 'one', { intent: 'plan', purpose });
  const report = await harness.report(run.id);
  expect(report.status).toBe('complete');
  expect(JSON.stringify([report, harness.memory.items(), harness.logged])).not.toContain('CANARY');
  return {
    outcomes: report.lines.map(({ status, notes }) => notes?.['planned after merge']?.split('. ')[1] ?? status),
    job: runner.began.find(({ work }) => work.root.path === 'infra/db')?.work,
    isInexact: report.warnings.some(({ code }) => code === 'SECRET_STAND_IN'),
  };
}

test('a user’s own value comes before its stand-in', async () => {
  expect(await plan(['PASSWORD', 'READ_PASSWORD', 'EXAMPLE_TOKEN'])).toMatchObject({
    outcomes: ['create', 'create', 'create'],
    job: { variables: { password: 'CANARY-PASSWORD' } },
    isInexact: false,
  });
});

test('stand-ins replace the secrets and credentials that a user lacks, with a warning for an input', async () => {
  const stacks = { secrets: { API_TOKEN: 'env://TOKEN' } };
  expect(await plan(['READ_PASSWORD', 'READ_TOKEN', 'READ_EXAMPLE'], { stacks })).toMatchObject({
    outcomes: ['create', 'create', 'create'],
    job: { variables: { password: 'CANARY-READ_PASSWORD' }, environment: { API_TOKEN: 'CANARY-READ_TOKEN' } },
    isInexact: true,
  });
});

test('with neither, a line names the variables that would do, and the others are planned', async () => {
  expect((await plan([])).outcomes).toEqual([
    'Set PASSWORD or its stand-in READ_PASSWORD',
    'create',
    'Set EXAMPLE_TOKEN or its stand-in READ_EXAMPLE',
  ]);
});

test('a secret of all stacks leaves out only the stacks', async () => {
  const stacks = { secrets: { API_TOKEN: 'env://OTHER' } };
  expect((await plan(['EXAMPLE_TOKEN'], { stacks })).outcomes).toEqual([
    'Set PASSWORD or its stand-in READ_PASSWORD, and OTHER',
    'Set OTHER',
    'create',
  ]);
});

test('a line that writes a secret is not planned with its stand-in', async () => {
  const writer = [{ id: 'env', things: { x: password } }];
  expect((await plan(['READ_PASSWORD', 'EXAMPLE_TOKEN'], {}, writer)).outcomes).toEqual(['Set PASSWORD']);
});
