/** Real tools in situations that the differential test cannot compare with a run by hand. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { sha256 } from '../../../shared/json/sha256.ts';
import type { StackPlan, Tool, ToolOutcome, ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { missingForRoots } from '../../../test/support/installed-tools.ts';
import { openJobFixture, workOn } from '../job.fixture.ts';
import { macLockFile, publishProvider } from './provider.fixture.ts';

const quiet = { PATH: process.env['PATH'] ?? '', CHECKPOINT_DISABLE: '1' };
const mirror = process.env['PROVIDER_MIRROR'];
const missing = missingForRoots();
if (missing.length > 0) console.log(`Skipping the tests of real roots that need ${missing.join(', ')}.`);

function openRoot(tool: Tool) {
  const fixture = openJobFixture();
  const files: Record<string, string> = {
    'stack/backend.tf': `terraform {\n backend "local" { path = "${fixture.folder}/state" }\n}`,
  };
  const job = async (more: Partial<ToolWork> = {}): Promise<ToolOutcome> =>
    fixture.job(workOn(await fixture.source(files), { tool, ...more }));
  async function plan(more: Partial<ToolWork> = {}): Promise<StackPlan> {
    const outcome = await job(more);
    return outcome.did === 'planned' ? outcome.plan : expect.fail(JSON.stringify(outcome));
  }
  const apply = async (planned: StackPlan, more: Partial<ToolWork> = {}): Promise<ToolOutcome> =>
    job({
      ...more,
      do: 'apply',
      approved: {
        plan: await fixture.saved(planned),
        changes: planned.changes,
        ...(planned.state ? { state: planned.state } : {}),
      },
    });
  function providersFrom(path: string): Record<string, string> {
    writeFileSync(join(fixture.folder, 'rc'), `provider_installation {\n filesystem_mirror { path = "${path}" }\n}`);
    return { TF_CLI_CONFIG_FILE: join(fixture.folder, 'rc') };
  }
  return { folder: fixture.folder, files, job, plan, apply, providersFrom };
}

const expectApplied = (outcome: ToolOutcome, more: object = {}): void =>
  expect(outcome, outcome.did === 'failed' ? `${outcome.message}\n${outcome.toolOutput}` : '').toMatchObject({
    did: 'applied',
    differs: [],
    ...more,
  });

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** An S3 bucket in which only the access key `writer` may write. MiniStack does not enforce permissions. */
const serveBucket = (objects: Map<string, string>): Promise<string> =>
  serve(async (request, response) => {
    const key = decodeURIComponent(request.url?.split('?')[0] ?? '').replace(/^\/states\/?/, '');
    const refuse = (status: number, code: string) =>
      response.writeHead(status).end(`<Error><Code>${code}</Code></Error>`);
    if (key === '')
      return response.end(
        `<ListBucketResult>${[...objects.keys()].map((one) => `<Contents><Key>${one}</Key></Contents>`).join('')}</ListBucketResult>`,
      );
    if (request.method === 'GET' || request.method === 'HEAD') {
      const body = objects.get(key);
      return body === undefined
        ? refuse(404, 'NoSuchKey')
        : response.setHeader('content-length', Buffer.byteLength(body)).end(body);
    }
    if (!request.headers.authorization?.includes('=writer/')) return refuse(403, 'AccessDenied');
    if (request.method === 'PUT') objects.set(key, await text(request));
    else objects.delete(key);
    return response.end();
  });

/** Commits a module whose provisioner runs a script from `path.module`. */
function publishModule(folder: string, script: string): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    join(folder, 'main.tf'),
    'resource "terraform_data" "a" {\n provisioner "local-exec" { command = "sh ${path.module}/run.sh" }\n}',
  );
  writeFileSync(join(folder, 'run.sh'), script);
  for (const command of [
    'init -q',
    'add .',
    '-c user.name=test -c user.email=test@example.invalid commit -qm module',
    'update-server-info',
  ])
    execFileSync('git', command.split(' '), { cwd: folder, env: quiet });
}

for (const tool of ['terraform', 'tofu'] as const) {
  describe.skipIf(missing.includes(tool))(tool, () => {
    it('plans a second S3 workspace with a read-only role, creates it on apply and deletes it on destroy', async () => {
      const { files, job, plan, apply } = openRoot(tool);
      const objects = new Map([['env:/pr-1/app', '{}']]);
      files['stack/backend.tf'] =
        'terraform {\n backend "s3" {}\n}\nresource "terraform_data" "a" { input = terraform.workspace }';
      const offline = {
        skip_credentials_validation: true,
        skip_requesting_account_id: true,
        skip_metadata_api_check: true,
        skip_s3_checksum: true,
      };
      const backendConfig = [
        {
          bucket: 'states',
          key: 'app',
          region: 'us-east-1',
          use_path_style: true,
          endpoints: { s3: await serveBucket(objects) },
          ...offline,
        },
      ];
      const as = (role: string): Partial<ToolWork> => ({
        root: { path: 'stack', stack: 'pr-2', varFiles: [] },
        backendConfig,
        environment: { AWS_ACCESS_KEY_ID: role, AWS_SECRET_ACCESS_KEY: 'test', AWS_EC2_METADATA_DISABLED: 'true' },
      });
      expectApplied(await apply(await plan(as('reader')), as('writer')), { warnings: [{ code: 'STATE_NOT_LOCKED' }] });
      expect(objects.get('env:/pr-2/app')).toContain('"pr-2"');
      expectApplied(await apply(await plan({ ...as('reader'), destroys: true }), { ...as('writer'), destroys: true }));
      // Repeat the destroy, as after a lost response.
      expectApplied(await job({ ...as('writer'), do: 'plan-and-apply', destroys: true }), { changes: [] });
      expect([...objects.keys()]).toEqual(['env:/pr-1/app']);
    });

    it('passes ephemeral variables and the encryption passphrase to the apply, and keeps other planned values', async () => {
      const { folder, files, plan, apply } = openRoot(tool);
      files['stack/main.tf'] = `variable "token" { ephemeral = true }
        variable "passphrase" {}
        variable "rotated" {}
        variable "ids" { type = set(string) }
        resource "terraform_data" "a" {
          provisioner "local-exec" { command = "echo \${var.token} \${var.rotated} \${join("+", var.ids)} >${folder}/out" }
        }`;
      if (tool === 'tofu')
        files['stack/encryption.tofu'] = `terraform {
        encryption {
          key_provider "pbkdf2" "k" {
            passphrase = var.passphrase
            iterations = 200000
          }
          method "aes_gcm" "m" { keys = key_provider.pbkdf2.k }
          state { method = method.aes_gcm.m }
          plan { method = method.aes_gcm.m }
        }
      }`;
      files['stack/terraform.tfvars'] = 'rotated = "overridden"';
      files['shared.tfvars'] = 'passphrase = "a passphrase for this test"';
      const given = (value: string): Partial<ToolWork> => ({
        root: { path: 'stack', varFiles: ['../shared.tfvars'] },
        variables: { token: value, rotated: value, ids: '["b","a"]' },
      });
      expectApplied(await apply(await plan(given('old')), given('new')));
      expect(readFileSync(join(folder, 'out'), 'utf8')).toBe('new old a+b\n');
    });

    it('applies a plan whose variables override terraform.tfvars and TF_VAR_*', async () => {
      const { files, job } = openRoot(tool);
      files['stack/main.tf'] = `variable "a" {}
        variable "b" { type = map(number) }
        variable "c" { type = number }
        variable "d" { default = "d" }
        output "all" { value = [var.a, var.b, var.c, var.d] }`;
      files['stack/terraform.tfvars'] = 'a = "file"';
      const outcome = await job({
        do: 'plan-and-apply',
        variables: { a: 'line', b: '{"x":0.1}' },
        environment: { TF_VAR_b: '{}', TF_VAR_c: '3' },
      });
      expectApplied(outcome, { outputs: { all: { value: '["line",{"x":0.1},3,"d"]' } } });
    });

    it.skipIf(!mirror)(
      'accepts a lock file made on a Mac, and restores an archive written outside the checkout',
      async () => {
        const { folder, files, job, plan, apply, providersFrom } = openRoot(tool);
        const provider = `registry.${tool === 'tofu' ? 'opentofu.org' : 'terraform.io'}/hashicorp/archive`;
        const zip = publishProvider(folder, provider);
        const environment = providersFrom(join(folder, 'packed'));
        files['stack/main.tf'] = `data "archive_file" "z" {
          type = "zip"
          source_file = "main.tf"
          output_path = "${folder}/fn.zip"
        }
        resource "terraform_data" "a" {
          provisioner "local-exec" { command = "test -s \${data.archive_file.z.output_path}" }
        }`;
        files['stack/.terraform.lock.hcl'] = macLockFile(provider, '0'.repeat(64));
        const refused = await job({ environment });
        expect(refused, refused.toolOutput).toMatchObject({
          cause: 'init-failed',
          message: expect.stringContaining('providers lock -platform'),
        });
        files['stack/.terraform.lock.hcl'] = macLockFile(provider, sha256(zip));
        const planned = await plan({ environment });
        rmSync(join(folder, 'fn.zip'));
        expectApplied(await apply(planned, { environment }));
      },
    );
  });
}

describe.skipIf(missing.includes('terraform'))('a fetched module', () => {
  it('can be private, and makes the plan stale if it changes before the apply', async () => {
    const { folder, files, job, plan, apply } = openRoot('terraform');
    publishModule(join(folder, 'module'), 'true');
    const url = await serve((request, response) => {
      if (request.headers.authorization !== `Basic ${btoa('x-access-token:CANARY-token')}`)
        return response.writeHead(401, { 'www-authenticate': 'Basic' }).end();
      const file = join(folder, request.url?.split('?')[0] ?? '');
      return existsSync(file) ? response.end(readFileSync(file)) : response.writeHead(404).end();
    });
    files['stack/main.tf'] = `module "m" { source = "git::${url}/module/.git" }`;
    expect(await job()).toMatchObject({ cause: 'init-failed', message: expect.stringContaining('stacks.secrets') });
    const environment = {
      GIT_CONFIG_COUNT: '1',
      GIT_CONFIG_KEY_0: `credential.${url}.helper`,
      GIT_CONFIG_VALUE_0: '!f() { echo username=x-access-token; echo "password=$MODULES_TOKEN"; }; f',
      MODULES_TOKEN: 'CANARY-token',
    };
    const planned = await plan({ environment });
    publishModule(join(folder, 'module'), 'echo changed');
    expect(await apply(planned, { environment })).toMatchObject({ cause: 'state-moved' });
    const outcome = await apply(await plan({ environment }), { environment });
    expectApplied(outcome);
    expect(JSON.stringify(outcome)).not.toContain('CANARY');
  });

  it('is found by a bare plan file, which was made with the data folder outside the checkout', async () => {
    const { folder, files, plan, apply } = openRoot('terraform');
    publishModule(join(folder, 'module'), 'true');
    files['stack/main.tf'] = `module "m" { source = "git::file://${folder}/module" }`;
    const planned = await plan();
    const job = join(folder, 'jobs/lockkeeper-tool');
    mkdirSync(join(job, 'source/stack'), { recursive: true });
    for (const [name, body] of Object.entries(files)) writeFileSync(join(job, 'source', name), body);
    for (const args of [['init'], ['plan', `-out=${folder}/bare`]])
      execFileSync('terraform', args, {
        cwd: join(job, 'source/stack'),
        env: { ...quiet, TF_DATA_DIR: join(job, 'own/data') },
      });
    rmSync(job, { recursive: true });
    const bare = readFileSync(join(folder, 'bare'));
    expectApplied(await apply({ ...planned, saved: { bytes: bare.toString('base64'), sha256: sha256(bare) } }));
  });
});

describe.skipIf(missing.includes('terragrunt') || missing.includes('tofu'))('terragrunt', () => {
  it('keeps the files of plan hooks, ignores their output and honours prevent_destroy', async () => {
    const { files, job, plan, apply } = openRoot('terragrunt');
    files['stack/main.tf'] =
      'resource "terraform_data" "a" {\n provisioner "local-exec" { command = "test -e built" }\n}';
    files['stack/terragrunt.hcl'] = `prevent_destroy = true
      locals { noise = run_cmd("echo", "{}") }
      terraform {
        before_hook "build" {
          commands = ["plan"]
          execute = ["touch", "built"]
        }
      }`;
    expectApplied(await apply(await plan()), { state: { serial: 1 } });
    expect(await job({ do: 'plan-and-apply', destroys: true })).toMatchObject({
      cause: 'plan-failed',
      toolOutput: expect.stringContaining('prevent_destroy'),
    });
  });

  it('refuses a plan that uses mock outputs', async () => {
    const { files, job } = openRoot('terragrunt');
    files['network/main.tf'] = 'output "id" { value = "real" }';
    files['network/terragrunt.hcl'] = '';
    files['stack/terragrunt.hcl'] =
      'dependency "n" {\n config_path = "../network"\n mock_outputs = { id = "mock" }\n}\ninputs = dependency.n.outputs';
    const outcome = await job();
    expect(outcome, outcome.toolOutput).toMatchObject({
      cause: 'plan-failed',
      message: expect.stringContaining('mock_outputs'),
    });
  });
});

for (const tool of ['terraform', 'tofu', 'terragrunt'] as const) {
  it.skipIf(missing.length > 0)(
    `${tool} takes a provider from the cache, even with a lock file from another platform`,
    async () => {
      const { folder, files, job, providersFrom } = openRoot(tool);
      const provider = `registry.${tool === 'terraform' ? 'terraform.io' : 'opentofu.org'}/hashicorp/archive`;
      const zip = publishProvider(folder, provider);
      const work = { environment: providersFrom(join(folder, 'packed')), cacheKey: 'a'.repeat(44) };
      files['stack/terragrunt.hcl'] = '';
      files['stack/main.tf'] = 'provider "archive" {}';
      files['stack/.terraform.lock.hcl'] = macLockFile(provider, sha256(zip));
      expect(await job(work)).toMatchObject({ did: 'planned' });
      // From here on, a download fails its checksum.
      publishProvider(folder, provider, '# another build');
      const cached = await job(work);
      expect(cached, cached.toolOutput).toMatchObject({
        did: 'planned',
        toolOutput: expect.stringContaining(`Restored ${provider} 2.0.0 from the cache.`),
      });
      expect(await job({ ...work, cacheKey: 'b'.repeat(44) })).toMatchObject({ cause: 'init-failed' });
    },
  );
}
