/** A rejected value of a stack that returns among other changes, with real git and Terraform. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { isInstalled } from '../../../../test/support/installed-tools.ts';
import { openTeam } from '../../state-copy/team.fixture.ts';

const policy = `version: 1
environments:
  production:
    stacks: {}
    rules: [{ name: all, match: { line: db }, then: allow, including: [code] }]
`;
const line = { id: 'db', adapter: 'terraform', op: 'root', path: 'infra', environments: ['production'] };

it.skipIf(!isInstalled('terraform'))('a rule allows other values of a resource, but not the rejected one', async () => {
  const outside = mkdtempSync(join(tmpdir(), 'lockkeeper-target-'));
  const files = (key: string, size: number) => ({
    'infra/main.tf': `terraform {\n  backend "local" { path = "${outside}/state" }\n}
resource "terraform_data" "db" {\n  input = { kms_key = ${key}, size = ${size}, password = sensitive("canary-password-${size}") }\n}\n`,
  });
  const plan = JSON.stringify({ version: 1, changes: [line] });
  const { run, commit, git, remove } = openTeam(
    { 'release.plan.yaml': plan, 'lockkeeper.yaml': policy, ...files('"key"', 1) },
    { PATH: process.env['PATH'] },
  );
  onTestFinished(() => {
    remove();
    rmSync(outside, { recursive: true });
  });
  const live = () => {
    const { kms_key, size } = JSON.parse(readFileSync(join(outside, 'state'), 'utf8')).resources[0].instances[0]
      .attributes.input.value;
    return [kms_key, size];
  };
  const release = (key: string, size: number) => {
    commit(files(key, size));
    git('push', '--quiet', 'origin', 'main');
    return run('apply --env production');
  };
  await run(`approve ${(await run('apply --env production')).document['digest']}`);
  await run('hold production --reason look');
  await run(`reject ${(await release('""', 1)).document['digest']}`);
  await run('unhold production');

  expect([(await release('"key"', 2)).exit, live()]).toEqual([0, ['key', 2]]);
  const again = await release('join("", [])', 3);
  expect([again.problem?.code, live()]).toEqual(['ENV_NOT_APPROVED', ['key', 2]]);
  expect(JSON.stringify(again.report)).toContain('repeats a change that was rejected');
  expect(JSON.stringify(again.document)).not.toContain('canary');
  await run(`approve ${again.document['digest']}`);
  expect(live()).toEqual(['', 3]);
});

it.skipIf(!isInstalled('terraform'))(
  'a fix is not called a repetition for an output that is still unknown',
  async () => {
    const outside = mkdtempSync(join(tmpdir(), 'lockkeeper-target-'));
    const files = (size: string) => ({
      'infra/main.tf': `terraform {\n  backend "local" { path = "${outside}/state" }\n}
resource "terraform_data" "db" { input = "${size}" }\noutput "size" { value = terraform_data.db.output }\n`,
    });
    const plan = JSON.stringify({ version: 1, changes: [line] });
    const { run, commit, git, remove } = openTeam(
      { 'release.plan.yaml': plan, 'lockkeeper.yaml': policy, ...files('one') },
      { PATH: process.env['PATH'] },
    );
    onTestFinished(() => {
      remove();
      rmSync(outside, { recursive: true });
    });
    const release = (size: string) => {
      commit(files(size));
      git('push', '--quiet', 'origin', 'main');
      return run('apply --env production');
    };
    await run(`approve ${(await run('apply --env production')).document['digest']}`);
    await run('env hold production --reason look');
    await run(`reject ${(await release('two')).document['digest']}`);

    const fix = JSON.stringify((await release('three')).report);
    expect(fix).toContain('may repeat a change');
    expect(fix).not.toContain('repeats a change');
    expect(JSON.stringify((await release('two')).report)).toContain('repeats a change');
  },
);
