/** A destroy of a workspace that is gone, with the real tools. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isInstalled } from '../../../test/support/installed-tools.ts';
import { openTeam } from '../../cli/state-copy/team.fixture.ts';
import { openJobFixture, workOn } from '../job.fixture.ts';

const env = { PATH: process.env['PATH'], CHECKPOINT_DISABLE: '1' };

it.for([
  ['terraform', 'terraform'],
  ['tofu', 'tofu'],
  ['terragrunt', 'tofu'],
] as const)(
  '%s: a workspace that was deleted by hand gives a warning, and a missing backend fails',
  async ([tool, engine], { skip }) => {
    skip(!isInstalled(tool) || !isInstalled(engine));
    const outside = mkdtempSync(join(tmpdir(), 'lockkeeper-workspaces-'));
    const states = join(outside, 'states');
    const root = `terraform {\n backend "local" {\n path = "${outside}/default"\n workspace_dir = "${states}"\n }\n}\nresource "terraform_data" "queue" {}`;
    const line = { id: 'queue', adapter: 'terraform', op: 'root', tool, path: 'infra', workspace: 'pr-1' };
    const { run, refusal, remove } = openTeam(
      {
        'release.plan.yaml': JSON.stringify({ version: 1, changes: [line] }),
        'lockkeeper.yaml': '{ version: 1, environments: { preview: { stacks: {} } } }',
        'infra/main.tf': root,
        ...(tool === 'terragrunt' && { 'infra/terragrunt.hcl': '' }),
      },
      env,
    );
    onTestFinished(() => {
      remove();
      rmSync(outside, { recursive: true });
    });
    expect(await refusal('apply --pr 1')).toBe('not refused');

    renameSync(states, `${states}.away`);
    expect((await run('destroy --pr 1')).report?.lines[0]?.problem?.code).toBe('STATE_CHANGED');
    renameSync(`${states}.away`, states);

    writeFileSync(join(outside, 'main.tf'), root);
    for (const command of [
      'init',
      'workspace select pr-1',
      'destroy -auto-approve',
      'workspace select default',
      'workspace delete pr-1',
    ])
      execFileSync(engine, command.split(' '), { cwd: outside, env });
    const { exit, report } = await run('destroy --pr 1');
    expect([exit, report?.warnings]).toMatchObject([
      0,
      [{ message: expect.stringMatching(/^Line queue: The workspace .* was already deleted/) }],
    ]);
    expect((await run('destroy --pr 1')).report?.lines).toEqual([]);
  },
);

it.for(['terraform', 'tofu'] as const)(
  '%s: a bucket that refuses to list workspaces has not deleted one',
  async (tool, { skip }) => {
    skip(!isInstalled(tool));
    let isRefused = true;
    const server = createServer(({ url = '' }, response) => {
      if (!/^\/states\/?\?/.test(url)) response.writeHead(404).end('<Error><Code>NoSuchKey</Code></Error>');
      else if (isRefused) response.writeHead(403).end('<Error><Code>AccessDenied</Code></Error>');
      else response.end('<ListBucketResult></ListBucketResult>');
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const jobs = openJobFixture();
    const offline = {
      skip_credentials_validation: true,
      skip_requesting_account_id: true,
      skip_metadata_api_check: true,
    };
    const endpoints = { s3: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
    const work = workOn(await jobs.source({ 'stack/main.tf': 'terraform {\n backend "s3" {}\n}' }), {
      tool,
      destroys: true,
      expects: 'another',
      root: { path: 'stack', stack: 'pr-1', varFiles: [] },
      backendConfig: [
        { bucket: 'states', key: 'app', region: 'us-east-1', use_path_style: true, endpoints, ...offline },
      ],
      environment: { AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test', AWS_EC2_METADATA_DISABLED: 'true' },
    });
    const refused = await jobs.job(work);
    expect([refused.did, refused.observed?.deleted]).toEqual(['planned', undefined]);
    isRefused = false;
    expect((await jobs.job(work)).observed?.deleted).toBe(true);
  },
);
