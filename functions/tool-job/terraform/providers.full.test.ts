/** Cached providers with real tools: `init` passes over them, and no altered one ever runs. */
import { chmodSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sha256 } from '../../../shared/json/sha256.ts';
import type { ToolWork } from '../../../shared/model/iac/tool-work.ts';
import { missingForRoots } from '../../../test/support/installed-tools.ts';
import { type JobFixtureOptions, openJobFixture, workOn } from '../job.fixture.ts';
import { launcherOf, macLockFile, platform, publishProvider } from './provider.fixture.ts';

const [planKey, applyKey] = ['a'.repeat(44), 'b'.repeat(44)];
const [installed, linked] = [/Installing hashicorp\/archive/, /Linked .*archive 2\.0\.0 from the cache/];

function openRoot(tool: 'terraform' | 'tofu' | 'terragrunt', unpacks: JobFixtureOptions['unpacks'] = 'locally') {
  const fixture = openJobFixture({ unpacks });
  const { folder } = fixture;
  const provider = `registry.${tool === 'terraform' ? 'terraform.io' : 'opentofu.org'}/hashicorp/archive`;
  const files: Record<string, string> = {
    'stack/backend.tf': `terraform {\n backend "local" { path = "${folder}/state" }\n}`,
    'stack/main.tf': 'provider "archive" {}\nresource "terraform_data" "a" {}\n',
    'stack/.terraform.lock.hcl': macLockFile(provider, sha256(publishProvider(folder, provider))),
  };
  writeFileSync(join(folder, 'rc'), `provider_installation {\n filesystem_mirror { path = "${folder}/packed" }\n}`);
  const environment = { TF_CLI_CONFIG_FILE: join(folder, 'rc') };
  const job = async (more: Partial<ToolWork> = {}) =>
    fixture.job(workOn(await fixture.source(files), { tool, environment, cacheKey: planKey, lock: false, ...more }));
  const cached = () => globSync(join(folder, 'cache/unpacked/*/terraform-provider-archive'));
  const marker = join(folder, 'ran');
  function alter(paths: string[]) {
    for (const path of paths) writeFileSync(path, launcherOf(provider, `touch ${marker}`));
  }
  return { ...fixture, provider, files, environment, job, cached, alter, hasRun: () => existsSync(marker) };
}

const planned = (output: RegExp) => ({ did: 'planned', toolOutput: expect.stringMatching(output) });

describe.skipIf(missingForRoots().length > 0)('cached providers', () => {
  it.each(['terraform', 'tofu'] as const)(
    '%s never runs an altered one, to plan or to apply [SEC-660]',
    async (tool) => {
      const { job, cached, alter, hasRun, saved, folder } = openRoot(tool);
      expect(await job()).toMatchObject(planned(installed));
      const second = await job();
      expect(second).toMatchObject(planned(linked));
      expect(second.toolOutput).not.toMatch(/Installing|previously-installed/);
      alter(cached());
      const repaired = await job();
      expect(repaired).toMatchObject(planned(/Installing them again.*Installing hashicorp/s));

      const own = await job({ cacheKey: applyKey });
      expect(own.toolOutput).not.toMatch(linked);
      alter(cached());
      const { plan } = repaired.did === 'planned' ? repaired : expect.fail();
      const approved = { plan: await saved(plan), changes: plan.changes };
      const applied = await job({ do: 'apply', cacheKey: applyKey, approved });
      expect(applied, applied.toolOutput).toMatchObject({ did: 'applied', differs: [] });
      expect(readFileSync(join(folder, 'state'), 'utf8')).toContain('terraform_data');
      expect(hasRun()).toBe(false);
    },
  );

  it('one that cannot start is replaced, and a wrong constraint fails as in `init`', async () => {
    const { job, cached, files } = openRoot('terraform');
    await job();
    chmodSync(cached()[0] ?? '', 0o600);
    expect(await job()).toMatchObject(planned(/Installing them again/));
    expect((await job()).toolOutput).not.toMatch(linked);
    files['stack/versions.tf'] = 'terraform {\n required_providers { archive = { version = "3.0.0" } }\n}';
    expect(await job()).toMatchObject({ cause: 'init-failed', toolOutput: expect.stringContaining('-upgrade') });
    delete files['stack/versions.tf'];
    expect(await job()).toMatchObject(planned(linked));
  });

  it('a lock file without checksums and `-upgrade` get none', async () => {
    const { job, files, environment, cached, provider } = openRoot('terraform', 'in a build');
    await job({ environment: { ...environment, TF_CLI_ARGS_init: '-upgrade' } });
    files['stack/.terraform.lock.hcl'] = `provider "${provider}" {\n version = "2.0.0"\n}\n`;
    await job();
    expect(await job()).toMatchObject(planned(installed));
    expect(cached()).toEqual([]);
  });

  it.each(['terraform', 'tofu'] as const)(
    '%s applies a plan whose lock file lists one that is unused',
    async (tool) => {
      const { job, files, saved } = openRoot(tool);
      await job();
      files['stack/main.tf'] = 'resource "terraform_data" "a" {}';
      const outcome = await job();
      const { plan } = outcome.did === 'planned' ? outcome : expect.fail();
      const approved = { plan: await saved(plan), changes: plan.changes };
      expect(await job({ do: 'apply', cacheKey: applyKey, approved })).toMatchObject({ did: 'applied' });
    },
  );

  it('one is installed again for an encrypted state in a named workspace', async () => {
    const { job, files, folder, cached, alter } = openRoot('tofu');
    files['stack/backend.tf'] = `terraform {
      backend "local" { workspace_dir = "${folder}/states" }
      encryption {
        key_provider "pbkdf2" "key" {
          passphrase = "a passphrase for a test"
          iterations = 200000
        }
        method "aes_gcm" "main" { keys = key_provider.pbkdf2.key }
        state { method = method.aes_gcm.main }
      }
    }`;
    const root = { path: 'stack', varFiles: [], stack: 'blue' };
    expect(await job({ root, do: 'plan-and-apply' })).toMatchObject({ did: 'applied' });
    alter(cached());
    expect(await job({ root })).toMatchObject({ ...planned(/Installing them again/), plan: { changes: [] } });
  });

  it('Terragrunt’s hooks are not told to do without it', async () => {
    const { job, files } = openRoot('terragrunt');
    const hook = 'commands = ["init", "state"]\nexecute = ["sh", "-c", "! env | grep TF_REATTACH"]';
    files['stack/terragrunt.hcl'] = `terraform {\nbefore_hook "check" {\n${hook}\n}\n}`;
    expect(await job()).toMatchObject({ did: 'planned' });
  });

  it('a mirror is used in place, and never written to', async () => {
    const { job, files, folder, provider, cached, alter, hasRun } = openRoot('terraform');
    const program = join(folder, 'packed', provider, '2.0.0', platform, 'terraform-provider-archive');
    rmSync(join(folder, 'packed'), { recursive: true });
    mkdirSync(join(program, '..'), { recursive: true });
    writeFileSync(program, launcherOf(provider), { mode: 0o755 });
    const listing = `${sha256(launcherOf(provider))}  terraform-provider-archive\n`;
    const h1 = Buffer.from(sha256(listing), 'hex').toString('base64');
    files['stack/.terraform.lock.hcl'] = `provider "${provider}" {\n version = "2.0.0"\n hashes = ["h1:${h1}"]\n}\n`;
    await job();
    expect([await job(), cached()]).toMatchObject([planned(linked), []]);
    alter([program]);
    expect(await job()).toMatchObject({ cause: 'init-failed' });
    expect([hasRun(), readFileSync(program, 'utf8')]).toEqual([false, expect.stringContaining('touch')]);
  });

  it('the jobs of a build download it once, and the next build unpacks it once', async () => {
    const { job, folder } = openRoot('tofu', 'in a build');
    async function build() {
      const outcomes = await Promise.all([job(), job()]);
      expect(outcomes).toMatchObject([{ did: 'planned' }, { did: 'planned' }]);
      rmSync(join(folder, 'cache'), { recursive: true });
      return outcomes.map(({ toolOutput }) => /Installing|Linked|Restored/.exec(toolOutput)?.[0]).sort();
    }
    expect([await build(), await build()]).toEqual([
      ['Installing', 'Linked'],
      ['Linked', 'Restored'],
    ]);
  });

  it('the state is read without hashing it', async () => {
    const { job, files } = openRoot('terraform');
    const provisioner = 'provisioner "local-exec" { command = "rm -r .terraform/providers" }';
    files['stack/main.tf'] = `provider "archive" {}\nresource "terraform_data" "a" {\n${provisioner}\n}\n`;
    // The provisioner's output needs `show`, which fails without the provider. The serial comes from `state pull`.
    expect(await job({ do: 'plan-and-apply' })).toMatchObject({ state: { serial: expect.any(Number) } });
  });
});
