/** The bundled CLI on a fresh GitHub Actions runner. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { localTiming } from '../../infra/constructs/timing.ts';
import { caller } from './cli-caller.ts';
import { packCli } from './cli-package.ts';

const plan = `version: 1
changes:
  - { id: login, adapter: clerk, op: redirect_allow, url: "https://app:inlineCanary41@shop.example/back" }
`;

it('works in the default shallow checkout of a pull request, and warns about local state', async () => {
  const { main } = await packCli(localTiming);
  const [origin, runner] = [caller(main), caller(main)];
  onTestFinished(origin.remove);
  onTestFinished(runner.remove);
  const author = ['-c', 'user.name=A', '-c', 'user.email=a@example.test'];
  origin.git('branch', 'main');
  writeFileSync(join(origin.folder, 'release.plan.yml'), plan);
  origin.git('add', '.');
  origin.git(...author, 'commit', '-qm', 'plan');
  const head = { sha: origin.git('rev-parse', 'HEAD'), ref: 'feat/checkout' };
  origin.git(
    'update-ref',
    'refs/pull/5/merge',
    origin.git(...author, 'commit-tree', 'HEAD^{tree}', '-p', 'main', '-p', 'HEAD', '-m', 'merge'),
  );
  runner.git('remote', 'add', 'origin', `file://${origin.folder}`);
  runner.git('fetch', '-q', '--depth=1', 'origin', 'refs/pull/5/merge');
  runner.git('checkout', '-q', '--detach', 'FETCH_HEAD');
  const event = join(origin.folder, 'event.json');
  writeFileSync(event, JSON.stringify({ pull_request: { number: 5, head }, repository: { default_branch: 'main' } }));
  Object.assign(runner.environment, { GITHUB_ACTIONS: 'true', GITHUB_EVENT_PATH: event });

  const early = await runner.run('destroy', '--sim');
  expect(early).toMatchObject({ exit: 0, stdout: expect.stringContaining('STATE_MISSING') });
  expect(early.stdout).not.toMatch(/nothing to remove/i);

  const applied = await runner.json('apply', '--sim', '--pr', 'false');
  expect(applied.document).toMatchObject({
    receipt: { status: 'complete', scope: 'pr-5', commit: head.sha, plan: { path: 'release.plan.yml' } },
    warnings: [{ code: 'PASSWORD_IN_URL' }, { code: 'STATE_EPHEMERAL' }],
  });

  const destroyed = await runner.json('destroy', '--sim', '--pr', '#5');
  expect(destroyed.document).toMatchObject({ receipt: { lines: [{ status: 'destroyed' }], managed: 0 }, warnings: [] });
  expect(JSON.stringify([applied, destroyed])).not.toContain('inlineCanary41');
});
