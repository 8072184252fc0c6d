/** A stack per pull request, with the real Pulumi. Each test checks the backend and the live files. */
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'vitest';
import { hasPulumi } from '../../support/installed-tools.ts';
import { commitFiles, type Files } from '../../support/tools/git/repository.ts';
import { programFiles, stackSettings } from './program.ts';
import { openTeam } from './team.ts';

const app = { id: 'app', adapter: 'pulumi', op: 'stack', path: 'app', stack: '${ctx.slug}', create: true };

/** A file named after the stack. */
const named = (text: string, options = ''): string => `new File(pulumi.getStack(), { text: ${text} }, { ${options} });`;

async function openPreviews(context: TestContext) {
  const team = await openTeam(context);
  const { stack, folder } = team;
  const outside = join(stack.live, '..');
  const own = stackSettings(stack);
  team.variables['TOKEN'] = 'CANARY-line';
  commitFiles(folder, {
    'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview: own, production: own } }),
  });
  const states = join(outside, 'states');
  return {
    ...team,
    push: (files: Files, ...changes: object[]) =>
      commitFiles(folder, { ...files, 'release.plan.yaml': JSON.stringify({ version: 1, changes }) }),
    pull: (number: number, exit: number, command: string) => team.lockkeeper(exit, [command, '--pr', `${number}`]),
    /** Without `prod`, which every team has. */
    stacks: async (): Promise<string[]> =>
      JSON.parse(await stack.byHand('stack', 'ls', '--all', '--json'))
        .map(({ name }: { name: string }) => name.replace('organization/', '').replace('shop/', ''))
        .filter((name: string) => name !== 'prod'),
    texts: () => Object.fromEntries(Object.entries(stack.files()).map(([name, { text }]) => [name, text])),
    backendFiles: () => readdirSync(states, { recursive: true }).sort(),
    prodSettings: () => readFileSync(join(outside, 'app', 'Pulumi.prod.yaml'), 'utf8'),
    secretsProvider: async (name: string) =>
      JSON.parse(await stack.byHand('stack', 'export', '--stack', name)).deployment.secrets_providers,
  };
}

describe.skipIf(!hasPulumi())('a stack per pull request, with the real Pulumi', () => {
  it('is planned without a write, created from its template, updated, and deleted', async (context) => {
    const { expect } = context;
    const { stack, push, pull, stacks, texts, backendFiles, prodSettings } = await openPreviews(context);
    await stack.byHand('config', 'set', '--stack', 'prod', 'size', 'small');
    await stack.byHand('config', 'set', '--stack', 'prod', '--secret', 'key', 'CANARY-template');
    const text =
      "pulumi.interpolate`${config.require('size')} ${config.requireSecret('key')} ${config.requireSecret('token')}`";
    const line = { ...app, config_from: 'dev', config: { token: { secret: 'env://TOKEN' } } };
    push({ ...programFiles(named(text)), 'app/Pulumi.dev.yaml': prodSettings() }, line);

    const before = backendFiles();
    const plan = await pull(1, 0, 'plan');
    expect(plan.text).toContain('Stack pr-1 does not exist yet');
    expect(plan.text).toContain('urn:pulumi:pr-1::shop::pulumi-nodejs:dynamic:Resource::pr-1');
    expect(backendFiles()).toEqual(before);

    const applied = await Promise.all([pull(1, 0, 'apply'), pull(2, 0, 'apply')]);
    expect(await stacks()).toEqual(['pr-1', 'pr-2']);
    expect(JSON.stringify([plan, applied])).not.toContain('CANARY');
    push({}, { ...line, config: { ...line.config, size: 'large' } });
    await pull(1, 0, 'apply');
    expect(texts()).toEqual({
      'pr-1': 'large CANARY-template CANARY-line',
      'pr-2': 'small CANARY-template CANARY-line',
    });

    await pull(1, 0, 'destroy');
    expect([await stacks(), Object.keys(texts())]).toEqual([['pr-2'], ['pr-2']]);
    await pull(1, 0, 'apply');
    expect(await stacks()).toEqual(['pr-1', 'pr-2']);
  });

  it('keeps its key between jobs, and gets the secrets of a template whose file has none', async (context) => {
    const { expect } = context;
    const { stack, push, run, approve, texts, prodSettings, secretsProvider } = await openPreviews(context);
    await stack.byHand('config', 'set', '--stack', 'prod', '--secret', '--path', 'db.password', 'CANARY-template');
    const files = (version: number): Files => ({
      ...programFiles(named(`config.requireSecretObject('db').apply(({ password }) => password + ${version})`)),
      'app/Pulumi.yaml':
        'name: shop\nstackConfigDir: settings\nruntime: { name: nodejs, options: { typescript: false } }',
      'app/settings/Pulumi.prod.yaml': prodSettings().replace(/^encryptionsalt:.*\n/m, ''),
    });
    const line = { ...app, stack: 'organization/shop/eu', config_from: 'prod' };
    push(files(1), line);
    await approve(await run(2, 'apply'));
    const key = await secretsProvider('eu');
    expect(key).not.toEqual(await secretsProvider('prod'));
    push(files(2), line);
    const { text } = await approve(await run(2, 'apply'));
    expect([texts(), await secretsProvider('eu')]).toEqual([{ eu: 'CANARY-template2' }, key]);
    expect(text).not.toContain('CANARY');

    push({}, { ...line, stack: 'ue' });
    expect((await run(1, 'apply')).text).toContain('stack name');
    await approve(await run(2, 'destroy'));
    expect(JSON.parse(await stack.byHand('stack', 'ls', '--json'))).toMatchObject([{ name: 'prod' }]);
  });

  it('uses the template’s key service without a passphrase', async (context) => {
    const { expect } = context;
    // Vault's transit engine, which Pulumi uses like a cloud's KMS.
    const vault = createServer(async (request, response) => {
      const { plaintext, ciphertext } = (await json(request)) as Record<string, string>;
      const data = plaintext ? { ciphertext: `vault:${plaintext}` } : { plaintext: ciphertext?.slice('vault:'.length) };
      response.setHeader('content-type', 'application/json').end(JSON.stringify({ data }));
    }).listen(0, '127.0.0.1');
    await once(vault, 'listening');
    context.onTestFinished(() => void vault.close());
    const address = `http://127.0.0.1:${(vault.address() as AddressInfo).port}`;
    const { stack, folder, push, run, approve, texts, secretsProvider } = await openPreviews(context);
    const stacks = {
      env: { ...stack.env, VAULT_SERVER_URL: address },
      secrets: { VAULT_SERVER_TOKEN: 'env://PHRASE' },
    };
    commitFiles(folder, {
      'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production: { stacks } } }),
      'app/Pulumi.dev.yaml': 'secretsprovider: hashivault://shop\n',
    });
    const line = { ...app, stack: 'eu', config_from: 'dev', config: { token: { secret: 'env://TOKEN' } } };
    const keys: unknown[] = [];
    for (const version of [1, 2]) {
      push(programFiles(named(`config.requireSecret('token').apply((token) => token + ${version})`)), line);
      await approve(await run(2, 'apply'));
      keys.push(await secretsProvider('eu'));
    }
    expect(texts()).toEqual({ eu: 'CANARY-line2' });
    expect(keys).toEqual([{ type: 'cloud', state: expect.objectContaining({ url: 'hashivault://shop' }) }, keys[0]]);
  });

  it('references other stacks, passes outputs on, and is removed before what it depends on', async (context) => {
    const { expect } = context;
    const { stack, push, pull, stacks, texts } = await openPreviews(context);
    await stack.up({ program: "exports.region = pulumi.secret('north');" });
    const reference = (name: string, output: string): string =>
      `new pulumi.StackReference(${name}).requireOutput('${output}')`;
    const files = {
      ...programFiles(
        `exports.zone = new File('zone', { text: ${reference("'organization/shop/prod'", 'region')} }).text; exports.size = 3;`,
        'network',
      ),
      'network/Pulumi.yaml': 'name: network\nruntime: { name: nodejs, options: { typescript: false } }',
      ...programFiles(
        named(
          `pulumi.concat(${reference("'organization/network/' + pulumi.getStack()", 'zone')}, config.require('size'))`,
        ),
      ),
    };
    const network = { ...app, id: 'network', path: 'network', outputs: ['size'] };
    push(files, network, { ...app, depends_on: ['network'], config: { size: { from: 'network.size' } } });
    expect((await pull(1, 0, 'plan')).text).toContain('Resource::zone');
    expect(await stacks()).toEqual([]);
    await pull(1, 0, 'apply');
    expect(texts()).toEqual({ zone: 'north', 'pr-1': 'north3' });

    // The protected resource stops the dependant's removal, so the stack that it references has to stay too.
    await stack.byHand('state', 'protect', '--all', '--yes', '--stack', 'pr-1');
    expect((await pull(1, 1, 'destroy')).text).toContain('Protected resource');
    expect([await stacks(), Object.keys(texts())]).toEqual([
      ['network/pr-1', 'pr-1'],
      ['pr-1', 'zone'],
    ]);
    await stack.byHand('state', 'unprotect', '--all', '--yes', '--stack', 'pr-1');
    await pull(1, 0, 'destroy');
    expect([await stacks(), texts()]).toEqual([[], {}]);
  });

  it.for([
    ['preview', "throw new Error('broken');"],
    ['update', `new File('a', { text: 'one' }); ${named("'refused'")}`],
  ] as const)('is deleted after its first %s failed and its branch is gone', async ([, program], context) => {
    const { git, push, pull, stacks, texts } = await openPreviews(context);
    git('switch', '--create', 'feature');
    push(programFiles(program), app);
    await pull(1, 1, 'apply');
    context.expect(await stacks()).toEqual(['pr-1']);
    git('switch', 'main');
    git('branch', '--delete', '--force', 'feature');
    await pull(1, 0, 'destroy');
    context.expect([await stacks(), texts()]).toEqual([[], {}]);
  });

  it('stays if somebody else created it, and is not missed if somebody deleted it', async (context) => {
    const { expect } = context;
    const { stack, push, pull, stacks, texts } = await openPreviews(context);
    await stack.byHand('stack', 'init', 'pr-1');
    push(programFiles(named("'one'")), app);
    await pull(1, 0, 'apply');
    await pull(1, 0, 'destroy');
    expect([await stacks(), texts()]).toEqual([['pr-1'], {}]);

    await pull(2, 0, 'apply');
    await stack.byHand('stack', 'rm', '--force', '--yes', 'pr-2');
    expect((await pull(2, 1, 'apply')).text).toContain('STATE_CHANGED');
    expect((await pull(2, 0, 'destroy')).text).toContain('was already deleted');
    expect(await stacks()).toEqual(['pr-1']);
  });
});
