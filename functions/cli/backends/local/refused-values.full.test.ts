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

/** A root that production has released with `first`, and that is held, so that the next release asks for approval. */
async function heldRoot(first: string) {
  const outside = mkdtempSync(join(tmpdir(), 'lockkeeper-target-'));
  const state = join(outside, 'state');
  const files = (body: string) => ({
    'infra/main.tf': `terraform {\n  backend "local" { path = "${state}" }\n}\n${body}`,
  });
  const plan = JSON.stringify({ version: 1, changes: [line] });
  const { run, commit, git, remove } = openTeam(
    { 'release.plan.yaml': plan, 'lockkeeper.yaml': policy, ...files(first) },
    { PATH: process.env['PATH'] },
  );
  onTestFinished(() => {
    remove();
    rmSync(outside, { recursive: true });
  });
  const release = (body: string) => {
    commit(files(body));
    git('push', '--quiet', 'origin', 'main');
    return run('apply --env production');
  };
  await run(`approve ${(await run('apply --env production')).document['digest']}`);
  await run('env hold production --reason look');
  return { run, release, state };
}

const withTerraform = it.skipIf(!isInstalled('terraform'));

withTerraform('a rule allows other values of a resource, but not the rejected one', async () => {
  const db = (key: string, size: number) =>
    `resource "terraform_data" "db" {\n  input = { kms_key = ${key}, size = ${size}, password = sensitive("canary-password-${size}") }\n}\n`;
  const { run, release, state } = await heldRoot(db('"key"', 1));
  const live = () => {
    const { kms_key, size } = JSON.parse(readFileSync(state, 'utf8')).resources[0].instances[0].attributes.input.value;
    return [kms_key, size];
  };
  await run(`reject ${(await release(db('""', 1))).document['digest']}`);
  await run('unhold production');

  expect([(await release(db('"key"', 2))).exit, live()]).toEqual([0, ['key', 2]]);
  const again = await release(db('join("", [])', 3));
  expect([again.problem?.code, live()]).toEqual(['ENV_NOT_APPROVED', ['key', 2]]);
  expect(JSON.stringify(again.report)).toContain('repeats a change that was rejected');
  expect(JSON.stringify(again.document)).not.toContain('canary');
  await run(`approve ${again.document['digest']}`);
  expect(live()).toEqual(['', 3]);
});

withTerraform('a fix is not called a repetition for an output that is still unknown', async () => {
  const db = (size: string) =>
    `resource "terraform_data" "db" { input = "${size}" }\noutput "size" { value = terraform_data.db.output }\n`;
  const { run, release } = await heldRoot(db('one'));
  await run(`reject ${(await release(db('two'))).document['digest']}`);

  const fix = JSON.stringify((await release(db('three'))).report);
  expect(fix).toContain('may repeat a change');
  expect(fix).not.toContain('repeats a change');
  expect(JSON.stringify((await release(db('two'))).report)).toContain('repeats a change');
});
