/** What a plan may read and as whom, with real Terraform: on an installation, and in a local run. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { CreateSecretCommand } from '@aws-sdk/client-secrets-manager';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isAfterMerge } from '../../functions/demo/harness/queries.ts';
import { everyItem, everyVersion } from '../../functions/demo/harness/stored.ts';
import { jsonService } from '../../infra/local/aws/json-service.ts';
import { roleService } from '../../infra/local/aws/role-service.ts';
import { latestChecks } from '../../infra/simulator/github/checks.ts';
import { decryptObject } from '../../shared/iac/jobs/encrypted-object.ts';
import { secretsManager } from '../../shared/platform/aws/aws-clients.ts';
import { listenOnLoopback } from '../../shared/platform/loopback.ts';
import { isInstalled } from '../support/installed-tools.ts';
import { commitFiles, git, scratchFolder, writeFiles } from '../support/tools/git/repository.ts';
import { localBackend } from './differential/layouts.ts';
import { openTrial } from './differential/trial.ts';
import { deliverPull, linesOf } from './harness/actions.ts';
import { openEmulatorHarness } from './harness/harness.ts';
import { roleOf } from './harness/stack-lines.ts';

const terraform = spawnSync('sh', ['-c', 'command -v terraform'], { encoding: 'utf8' }).stdout.trim();

const id = (digit: number): string => `${String(digit).repeat(8)}-0000-0000-0000-000000000000`;
const keyless = {
  plan_role: roleOf('plan'),
  apply_role: roleOf('apply'),
  azure: { tenant_id: id(1), plan_client_id: id(2), apply_client_id: id(3) },
};

const enableFederation = (url = ''): Promise<Response> =>
  fetch(url, { method: 'POST', body: new URLSearchParams({ Action: 'EnableOutboundWebIdentityFederation' }) });

/** Shell code that prints the job's token, and saves it after its client id. */
const reportIdentity = (file: string): string =>
  `cat "$ARM_OIDC_TOKEN_FILE_PATH" >&2; echo "$ARM_CLIENT_ID $(cat "$ARM_OIDC_TOKEN_FILE_PATH")" > ${file}`;

function identityIn(file: string): { client: string; role: string; token: string } {
  const [client = '', token = ''] = readFileSync(file, 'utf8').trim().split(' ');
  return { client, role: JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()).sub, token };
}

/** A git server that demands the token. Returns its URL. */
async function servePrivateModule(base: string, token: string): Promise<string> {
  commitFiles(join(base, 'module'), { 'main.tf': 'resource "terraform_data" "private" {}' });
  git(join(base, 'module'), 'update-server-info');
  const server = createServer((request, response) => {
    if (request.headers.authorization !== `Basic ${btoa(`x-access-token:${token}`)}`)
      return void response.writeHead(401, { 'www-authenticate': 'Basic' }).end();
    const file = join(base, request.url?.split('?')[0] ?? '');
    response.writeHead(existsSync(file) ? 200 : 404).end(existsSync(file) ? readFileSync(file) : '');
  });
  const { url, close } = await listenOnLoopback(server);
  onTestFinished(close);
  return url;
}

describe.skipIf(!isInstalled('terraform'))('with real Terraform', () => {
  it('a merge preview fetches a private module with its read-only token, and signs in as the plan role', async () => {
    const base = scratchFolder();
    const url = await servePrivateModule(base, 'CANARY-read-modules');
    const seen = join(base, 'identity');
    writeFiles(base, { 'bin/terraform': `#!/bin/sh\n${reportIdentity(seen)}\nexec ${terraform} "$@"\n` });
    const harness = await openEmulatorHarness({ toolPath: `${base}/bin:${process.env['PATH']}` });
    onTestFinished(() => harness.stop());
    const { environment } = harness.emulator;
    await enableFederation(environment['AWS_ENDPOINT_URL_STS'] ?? environment['AWS_ENDPOINT_URL']);
    for (const [name, value] of Object.entries({ MODULES_READ: 'CANARY-read-modules', DB_READ: 'CANARY-reader' }))
      await secretsManager(environment).send(
        new CreateSecretCommand({ Name: `lockkeeper/production/${name}`, SecretString: value }),
      );
    const env = {
      GIT_CONFIG_COUNT: '1',
      GIT_CONFIG_KEY_0: `credential.${url}.helper`,
      GIT_CONFIG_VALUE_0: '!f() { echo username=x-access-token; echo "password=$MODULES_TOKEN"; }; f',
    };
    const production = {
      plan_on_pull_request: true,
      read_secrets: { 'env://MODULES': 'env://MODULES_READ', 'env://DB': 'env://DB_READ' },
      drift: { show: ['*'] },
      stacks: { ...keyless, env, secrets: { MODULES_TOKEN: 'env://MODULES' } },
    };
    const policy = { version: 1, events: { pull_request: [] }, environments: { production } };
    harness.sim.control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': JSON.stringify(policy) } });
    // The state holds the real value, which the stand-in appears to replace.
    const root = `${localBackend(base, 'net')}variable "db" {}\nresource "terraform_data" "db" { input = var.db }\n`;
    writeFiles(base, { 'manual/main.tf': root, 'live/.keep': '' });
    for (const args of [['init'], ['apply', '-auto-approve', '-var=db=CANARY-real']])
      expect(spawnSync(terraform, args, { cwd: join(base, 'manual'), env: { CHECKPOINT_DISABLE: '1' } }).status).toBe(
        0,
      );
    const line = {
      id: 'net',
      adapter: 'terraform',
      op: 'root',
      path: 'net',
      variables: { db: { secret: 'env://DB' } },
    };
    const files = {
      'release.plan.yaml': JSON.stringify({ version: 1, changes: [line] }),
      'net/main.tf': `${root}module "m" { source = "git::${url}/module/.git" }\n`,
    };
    harness.sim.control.edit('github.push', { branch: 'feat', files });
    const { number, sha } = harness.sim.control.edit('github.open', { branch: 'feat' });

    await deliverPull(harness, { number, sha, branch: 'feat' }, 'opened');
    const [planned] = await linesOf(harness, await harness.runOf(sha));

    const { toolOutput, diff } = planned?.result?.record ?? {};
    let printed = '';
    for (const object of [toolOutput, diff])
      if (object) printed += decryptObject((await harness.objects.get(object.object))?.body ?? '', object);
    const check = latestChecks(harness.sim.state().github.repositories[0]?.checks).find(isAfterMerge);
    expect(JSON.stringify(check), printed).toMatch(/module\.m\.terraform_data\.private/);
    expect(JSON.stringify(check)).toContain('SECRET_STAND_IN');
    const { token, ...identity } = identityIn(seen);
    expect(identity).toEqual({ client: id(2), role: roleOf('plan') });
    expect(printed).toContain('[REDACTED]');
    const bodies = (await everyVersion(harness)).map(({ body }) => body);
    const everything = JSON.stringify([check, printed, harness.logs.lines, await everyItem(harness), bodies]);
    for (const secret of ['CANARY', token]) expect(everything.includes(secret), secret).toBe(false);
  });

  it('a local run signs in through the roles, and plans a branch as the tool does by hand', async () => {
    const base = scratchFolder();
    const sts = await listenOnLoopback(jsonService({}, roleService()));
    onTestFinished(sts.close);
    const seen = join(base, 'identity');
    const provisioner = `provisioner "local-exec" { command = ${JSON.stringify(reportIdentity(seen))} }`;
    const files = { 'main.tf': `resource "terraform_data" "a" {\n${provisioner}\n}` };
    const trial = openTrial(base, 'terraform', { net: { files } }, base);
    const policy = { version: 1, environments: { production: { stacks: keyless } } };
    commitFiles(join(base, 'origin'), { 'lockkeeper.yaml': JSON.stringify(policy) });
    git(trial.clone, 'pull');
    const profile = `region = eu-west-1\nendpoint_url = ${sts.url}\naws_access_key_id = a\naws_secret_access_key = b`;
    writeFiles(base, { '.aws/config': `[default]\n${profile}\n` });
    const production = (exit: number, verb: string) => trial.lockkeeper(exit, verb, '--env', 'production');

    expect(await production(1, 'plan')).toContain('enable-outbound-web-identity-federation');
    await enableFederation(sts.url);
    const [, digest = ''] = /approve ([0-9a-f]{12})/.exec(await production(2, 'apply')) ?? [];
    await trial.lockkeeper(0, 'approve', digest);
    expect(identityIn(seen)).toMatchObject({ client: id(3), role: roleOf('apply') });

    const added = { 'net/b.tf': 'resource "terraform_data" "b" {}' };
    git(trial.clone, 'checkout', '-b', 'feat');
    commitFiles(trial.clone, added);
    writeFiles(join(base, 'manual'), added);
    await trial.byHand('net', 'init');
    const addresses = (text: string): string[] => [...new Set(text.match(/(?<=[+#] )terraform_data\.\w+/g))];
    const before = trial.snapshot();
    expect(addresses(await trial.byHand('net', 'plan', '-no-color'))).toEqual(['terraform_data.b']);
    expect(addresses(await production(0, 'plan'))).toEqual(['terraform_data.b']);
    expect(trial.snapshot()).toEqual(before);
  });
});
