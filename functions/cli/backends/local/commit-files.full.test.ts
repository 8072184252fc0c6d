/** Stacks and commands whose files are not those of a commit, with real git and Terraform. */

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startSim } from '../../../../infra/simulator/sim.ts';
import { hintOf } from '../../../../shared/advice/sentences.ts';
import { isInstalled } from '../../../../test/support/installed-tools.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { openTeam } from '../../state-copy/team.fixture.ts';

const environments = ['preview', 'production'];

/** Each line appends the files in `infra/sql` to a log. */
const lines = {
  command: (log: string) => ({
    adapter: 'command',
    op: 'run',
    run: `cat infra/sql/* >> ${log}`,
    destroy: `cat infra/sql/* > ${log}`,
  }),
  stack: (log: string) => ({ adapter: 'terraform', op: 'root', path: 'infra', variables: { log } }),
};

const terraform = `variable "log" {}
resource "terraform_data" "migrated" {
  input = var.log
  provisioner "local-exec" { command = "cat sql/* >> \${self.input}" }
  provisioner "local-exec" {
    when    = destroy
    command = "rm \${self.input}"
  }
}
`;

async function project(kind: keyof typeof lines, verdict?: 'allow' | 'review') {
  const outside = mkdtempSync(join(tmpdir(), 'lockkeeper-target-'));
  const [log, sim] = [join(outside, 'log'), await startSim()];
  const url = { id: 'url', adapter: 'clerk', op: 'redirect_allow', url: 'https://app.example.test/' };
  const tools = 'commands: {}, stacks: {}';
  const rules = verdict
    ? `, rules: [{ name: all, match: { line: [url, migrate] }, then: ${verdict}${verdict === 'allow' ? ', including: [code]' : ''} }]`
    : '';
  const team = openTeam(
    {
      'release.plan.yaml': JSON.stringify({
        version: 1,
        changes: [url, { id: 'migrate', ...lines[kind](log), depends_on: ['url'] }].map((line) => ({
          ...line,
          environments,
        })),
      }),
      'lockkeeper.yaml': `{ version: 1, environments: { preview: { ${tools} }, production: { ${tools}${rules} } } }`,
      'infra/main.tf': `${terraform}terraform {\n  backend "local" { path = "${outside}/state" }\n}\n`,
      'infra/sql/1': 'create;',
    },
    { PATH: process.env['PATH'], CLERK_API_URL: sim.urls.clerk, CLERK_SECRET_KEY: 'canary-clerk-key' },
  );
  onTestFinished(async () => {
    await sim.stop();
    team.remove();
    rmSync(outside, { recursive: true });
  });
  return {
    ...team,
    ran: (): string | undefined => (existsSync(log) ? readFileSync(log, 'utf8') : undefined),
    hasUrl: (): boolean => JSON.stringify(sim.state().clerk).includes('app.example.test'),
    approve: ({ document }: CommandResult) => team.run(`approve ${document['digest']}`),
  };
}

const warningsOf = ({ report }: CommandResult, wanted = 'FILES_UNCOMMITTED'): string =>
  (report?.warnings ?? []).flatMap(({ code, message }) => (code === wanted ? message : [])).join();

const hasTerraform = isInstalled('terraform');

describe('a protected run', () => {
  it.each(hasTerraform ? (['command', 'stack'] as const) : (['command'] as const))(
    'names the uncommitted files of a %s, and asks again if they change',
    async (kind) => {
      const { run, write, ran, approve } = await project(kind);
      write({ 'infra/sql/2': 'alter;', 'canary-clerk-key.txt': '' });
      const asked = await run('apply --env production');
      expect(warningsOf(asked)).toContain('infra/sql/2 (untracked)');
      expect(warningsOf(asked).includes('.txt')).toBe(kind === 'command');
      expect(JSON.stringify(asked.document)).not.toContain('canary');

      write({ 'infra/sql/1': 'drop;' });
      const again = await approve(asked);
      expect([again.report?.status, ran()]).toEqual(['awaiting', undefined]);
      expect(warningsOf(again)).toContain('infra/sql/1 (edited)');
      const applied = await approve(again);
      expect([applied.exit, ran(), warningsOf(applied)]).toEqual([0, 'drop;alter;', warningsOf(again)]);

      const removal = await run('destroy --env production');
      expect(warningsOf(removal)).toContain('infra/sql/2 (untracked)');
      write({ 'infra/sql/3': 'truncate;' });
      // A command runs on its kept files, which the edit does not change.
      const status = kind === 'command' ? 'complete' : 'awaiting';
      expect([(await approve(removal)).report?.status, ran()]).toEqual([status, 'drop;alter;']);
    },
  );

  it('is allowed by a rule only with the files of its commit', async () => {
    const { run, write, commit, git, ran, approve } = await project('command', 'allow');
    await approve(await run('apply --env production'));
    write({ 'infra/sql/2': 'alter;' });
    expect([(await run('apply --env production')).problem?.code, ran()]).toEqual(['ENV_NOT_APPROVED', 'create;']);
    commit({});
    git('push', '--quiet', 'origin', 'main');
    expect([(await run('apply --env production')).exit, ran()]).toEqual([0, 'create;create;alter;']);
  });

  it.each(hasTerraform ? (['command', 'stack'] as const) : (['command'] as const))(
    'that a rule allows releases and removes a %s with the files of its commit alone',
    async (kind) => {
      const { run, write, commit, git, ran, approve } = await project(kind, 'allow');
      await approve(await run('apply --env production'));
      commit({
        'infra/sql/1': 'alter;',
        'infra/main_override.tf': 'resource "terraform_data" "migrated" { triggers_replace = 2 }',
      });
      git('push', '--quiet', 'origin', 'main');
      write({ 'infra/sql/1': 'drop;', 'infra/sql/2': 'truncate;', 'infra/broken.tf': '{', 'canary-clerk-key.txt': '' });
      const applied = await run('apply --env production');
      expect([applied.exit, ran(), warningsOf(applied)]).toEqual([
        0,
        kind === 'stack' ? 'alter;' : 'create;alter;',
        '',
      ]);
      expect(warningsOf(applied, 'FILES_LEFT_OUT')).toContain('infra/sql/1 (edited), infra/sql/2 (untracked)');
      expect(JSON.stringify(applied.document)).not.toContain('canary');

      const removed = await run('destroy --env production');
      expect([removed.exit, ran()]).toEqual([0, kind === 'stack' ? undefined : 'alter;']);
    },
  );

  it('leaves a working tree that no rule covers to a person, and allows the next commit without it', async () => {
    const { run, write, git, ran, approve } = await project('command', 'allow');
    write({ 'infra/sql/2': 'extra;' });
    const asked = await run('apply --env production');
    expect([asked.exit, warningsOf(asked, 'FILES_LEFT_OUT')]).toEqual([2, '']);
    expect([(await approve(asked)).exit, ran()]).toEqual([0, 'create;extra;']);

    write({ 'infra/sql/1': 'alter;' });
    git('commit', '--quiet', '--all', '--message', 'Alter');
    git('push', '--quiet', 'origin', 'main');
    expect([(await run('apply --env production')).exit, ran()]).toEqual([0, 'create;extra;alter;']);
  });

  it.skipIf(!hasTerraform)('does not take back uncommitted files that a person has released', async () => {
    const { run, write, approve } = await project('stack', 'allow');
    await approve(await run('apply --env production'));
    write({ 'infra/fix.tf': 'resource "terraform_data" "fix" {}' });
    expect((await approve(await run('apply --env production'))).exit).toBe(0);
    const { report } = await run('apply --env production');
    expect(report?.lines.map(({ status }) => status)).toEqual(['unchanged', 'unchanged']);
  });

  it('never leaves out an edit of the plan file', async () => {
    const { run, write, commit, git, folder, ran, approve } = await project('command', 'allow');
    await approve(await run('apply --env production'));
    commit({ 'infra/sql/1': 'alter;' });
    git('push', '--quiet', 'origin', 'main');
    const plan = readFileSync(join(folder, 'release.plan.yaml'), 'utf8');
    write({ 'release.plan.yaml': plan.replace('cat infra/sql/* >>', 'echo build 7 >>') });
    const asked = await run('apply --env production');
    expect([asked.exit, ran()]).toEqual([2, 'create;']);
    expect(JSON.stringify(asked.report)).toMatch(
      /release.plan.yaml differs from commit \w+ \(since 0.3.0 .*commit the edit/,
    );
    expect([(await approve(asked)).exit, ran()]).toEqual([0, 'create;build 7\n']);
  });

  it.each([
    ['cat ', 'cat -u '],
    [',"depends_on":["url"]', ''],
    ['"version":1', '"version":1,"on_failure":"continue"'],
  ])('is allowed by a rule only with the plan file of its commit, not with %j as %j', async (from, to) => {
    const { run, commit, git, folder, ran, approve } = await project('command', 'allow');
    await approve(await run('apply --env production'));
    const tip = commit({ notes: 'one' });
    git('push', '--quiet', 'origin', 'main');
    git('switch', '--quiet', '--create', 'topic');
    commit({ 'release.plan.yaml': readFileSync(join(folder, 'release.plan.yaml'), 'utf8').replace(from, to) });
    const asked = await run(`apply --env production --branch main --sha ${tip}`);
    expect([asked.problem?.code, ran()]).toEqual(['ENV_NOT_APPROVED', 'create;']);
    expect(JSON.stringify(asked.report)).toContain('release.plan.yaml differs from commit');
  });

  it('ends with the reason if its rules cannot be read when it is approved', async () => {
    const { run, git, approve } = await project('command', 'review');
    const asked = await run('apply --env production');
    git('checkout', '--quiet', '--detach');
    for (const ref of ['refs/heads/main', 'refs/remotes/origin/main']) git('update-ref', '-d', ref);
    expect((await approve(asked)).problem).toMatchObject({ code: 'GIT_FAILED' });
  });
});

it.skipIf(!hasTerraform)('a removal whose commit is gone keeps what it needs, and says how to finish', async () => {
  const { run, git, commit, ran, hasUrl, folder, origin, notes } = await project('stack');
  git('switch', '--quiet', '--create', 'topic');
  const applied = commit({ notes: 'one' });
  expect((await run('apply --pr 1')).exit).toBe(0);
  const colleague = join(folder, '..', 'colleague');
  git('clone', '--quiet', '--no-local', folder, colleague);
  git('reset', '--quiet', '--hard', 'main');
  git('reflog', 'expire', '--expire=now', '--all');
  git('gc', '--quiet', '--prune=now');

  const { exit, report } = await run('destroy --pr 1');
  const problem = report?.lines.find(({ id }) => id === 'migrate')?.problem;
  expect([exit, ran(), hasUrl()]).toEqual([1, 'create;', true]);
  expect(problem?.message).toContain(applied.slice(0, 7));
  const hint = problem ? hintOf(problem) : '';
  expect(hint).toContain('`lockkeeper resource forget migrate');

  const [, ...push] = /`(git push .*?)`/.exec(hint)?.[1]?.split(' ') ?? [];
  git('-C', colleague, 'remote', 'set-url', 'origin', origin);
  git('-C', colleague, ...push);
  expect([(await run('destroy --pr 1')).exit, ran(), hasUrl()]).toEqual([0, undefined, false]);
  expect(notes.join()).toContain(`Fetched commit ${applied.slice(0, 7)} from origin`);
});
