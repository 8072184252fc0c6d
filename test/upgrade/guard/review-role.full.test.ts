import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { rolesOf, runApproved } from '../../e2e/runners/roles.ts';
import { onStateServer, startRunners } from '../../e2e/runners/runners.ts';
import { releases } from './releases.ts';
import { releasedProduct } from './workflows/product.ts';

const { test, server } = onStateServer('terraform');

test.for(releases)('$version goes on with a database that has the review role', async (release) => {
  const [runners, { program }] = [await startRunners(server()), await releasedProduct(release)];
  const line = { id: 'net', adapter: 'terraform', op: 'root', path: 'net', when_changed: true };
  runners.push('main', {
    'lockkeeper.yaml': JSON.stringify({
      version: 1,
      environments: { production: { stacks: {}, plan_on_pull_request: true } },
    }),
    'release.plan.yaml': JSON.stringify({ version: 1, changes: [line] }),
    'net/main.tf': `terraform {\n  backend "local" { path = "${join(runners.root, 'net.tfstate')}" }\n}\nresource "terraform_data" "net" {}\n`,
  });
  const roles = rolesOf(runners);
  await roles.init('--review-role', { LOCKKEEPER_STATE_KEY: undefined });
  await runApproved(runners.run, 'apply --env production', { variables: roles.secretsOf('production') });

  async function released(command: string, variables: object): Promise<string> {
    const env = { PATH: process.env['PATH'], CI: 'true', LOCKKEEPER_CTX_BRANCH: 'main', ...variables };
    return (
      await promisify(execFile)(process.execPath, [program, ...command.split(' ')], { cwd: runners.clone(), env })
    ).stdout;
  }
  runners.push('main', {});
  expect(await released('state init', { LOCKKEEPER_STATE_URL: runners.url })).toContain('grants are up to date');
  const { receipt } = JSON.parse(await released('apply --env production --json', roles.secretsOf('production')));
  expect(receipt).toMatchObject({ status: 'complete', lines: [{ status: 'unchanged' }] });

  runners.push('pr-1', {});
  const { report } = await runners.run('plan --env production', { on: 'pr-1', variables: roles.reviewVariables() });
  expect(report).toMatchObject({ status: 'complete', lines: [{ status: 'unchanged' }] });
});
