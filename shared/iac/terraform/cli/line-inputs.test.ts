import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { fakeToolRead, printed, recording, terraformVersion } from '../../definition/drift-reader.fixture.ts';
import { readTerraform } from './read-root.ts';
import { readTerragrunt } from './read-unit.ts';

function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-read-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const state = recording('terraform-drift/state-before.json');

test.each([
  [['production.hcl'], true],
  [[{ key: 'CANARY' }], true],
  [['production.hcl', { key: 'preview', profile: 'other' }], false],
])('in a folder initialised for preview, backend_config %j is refused: %s', async (config, isRefused) => {
  const folder = folderWith({
    'production.hcl': 'key = "production"\n',
    '.terraform/terraform.tfstate': JSON.stringify({
      backend: { type: 's3', config: { key: 'preview', profile: 'mine' } },
    }),
  });
  const { request } = fakeToolRead(
    { tool: 'terraform', backend: { config, secrets: [] } },
    [terraformVersion, ['terraform show', state]],
    {
      folder,
      read: 'state',
    },
  );
  const found = await readTerraform(request);
  expect(found.unread).toEqual(isRefused ? expect.stringContaining('terraform init -reconfigure') : undefined);
  expect(JSON.stringify(found)).not.toContain('CANARY');
});

const version = ['terragrunt --version', printed('terragrunt version v1.0.6')] as const;
const found = (unit: object = {}) => ['terragrunt find', printed(JSON.stringify([{ path: '.', ...unit }]))] as const;

test('a Terragrunt unit is read without auto-init, and OpenTofu gets its variables for show', async () => {
  const folder = folderWith({ '.terragrunt-cache/a/main.tf': 'variable "ids" { type = list(string) }' });
  const { request, calls } = fakeToolRead(
    { tool: 'terragrunt', variables: { ids: '["a"]' } },
    [
      version,
      found(),
      [
        'terragrunt info',
        printed(
          JSON.stringify({ terraform_binary: 'tofu', working_dir: join(folder, '.terragrunt-cache/a') }, null, 2),
        ),
      ],
      ['terragrunt run -- version', printed('hook\n{\n  "terraform_version": "1.11.5"\n}\n')],
      [`terragrunt run -- show -var-file=${folder}/values.tfvars.json`, state],
    ],
    { folder, scratch: folder, read: 'state' },
  );
  expect((await readTerragrunt(request)).records[0]).toMatchObject({ engine: 'tofu', status: 'recorded' });
  expect(calls.at(-1)?.variables).toMatchObject({ TG_NO_AUTO_INIT: 'true' });
  expect(readFileSync(join(folder, 'values.tfvars.json'), 'utf8')).toBe('{"ids":["a"]}');
});

test('a Terragrunt unit without a cache is not downloaded', async () => {
  expect((await readTerragrunt(fakeToolRead({ tool: 'terragrunt' }, [version, found()]).request)).unread).toContain(
    'run `terragrunt init` in infra',
  );
});

test('an excluded Terragrunt unit is not read', async () => {
  const { request } = fakeToolRead({ tool: 'terragrunt' }, [
    version,
    found({ exclude: { if: true, actions: ['all'] } }),
  ]);
  expect((await readTerragrunt(request)).unread).toBe('The stack is excluded by its `exclude` block.');
});
