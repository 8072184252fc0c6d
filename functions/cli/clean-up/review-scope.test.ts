import { expect, onTestFinished, test } from 'vitest';
import { policyFrom } from '../../../shared/policy/read/read.ts';
import type { CodeHost, PullRequest } from '../../../shared/ports/code-host.ts';
import { startPullRequestHost } from '../../../test/e2e/runners/pull-request-host.ts';
import { createStorage } from '../backends/local/storage.ts';
import { runnerHost } from '../backends/local/workers/runner-host.ts';
import { resolveCheckout } from '../checkout/release.ts';
import { openTeam } from '../state-copy/team.fixture.ts';
import { reviewScope } from './review-scope.ts';

const plan = JSON.stringify({
  version: 1,
  providers: { vercel: { project: 'storefront' } },
  changes: [{ id: 'env', adapter: 'vercel', op: 'env', target: 'development', values: { A: 'b' } }],
});

test('[MUT-457] a scope is removed only if its pull request is closed and nothing in it is protected', async () => {
  const team = openTeam({ 'release.plan.yaml': plan }, {});
  onTestFinished(team.remove);
  expect(await team.apply('--sim --pr 1')).toEqual({ env: 'applied' });
  const checkout = await resolveCheckout(team.folder);
  const storage = createStorage(
    { command: 'clean-up', stateDir: '.lockkeeper', sim: true, local: false },
    team.context(),
  );
  const head = { sha: team.git('rev-parse', 'HEAD'), branch: 'main', fork: false };
  function reasonFor(open: boolean | undefined, environments: object = {}): Promise<string | undefined> {
    const pull: PullRequest | undefined = open === undefined ? undefined : { number: 1, open, head, base: 'main' };
    const codeHost: CodeHost = { ...runnerHost(team.folder, team.context()), pullRequest: async () => pull };
    const policy = policyFrom(JSON.stringify({ version: 1, environments }));
    const address = { repository: checkout.repository.id, plan: 'main', environment: 'preview', scope: 'pr-1' };
    return storage.read(
      async (store) => (await reviewScope({ ...checkout, policy, ports: { ...store, codeHost } }, address))?.reason,
    );
  }
  expect(await reasonFor(false)).toBe('closed');
  expect(await reasonFor(true)).toBe('active');
  expect(await reasonFor(undefined)).toBe('unknown');
  expect(await reasonFor(false, { preview: { protected: true } })).toBe('protected');
  expect(await reasonFor(false, { development: { protected: true } })).toBe('protected');
});

test('[SEC-457] a job does not take its own pull requests for those of another repository’s checkout', async () => {
  const host = await startPullRequestHost();
  host.pulls.set(1, { sha: 'a'.repeat(40), state: 'closed' });
  const team = openTeam({ 'README.md': '' }, {});
  onTestFinished(team.remove);
  const { repository } = await resolveCheckout(team.folder);
  for (const variables of [host.github, { ...host.gitlab, CI_PROJECT_PATH: 'acme/shop' }]) {
    const isOpenIn = async (remote: string): Promise<boolean | undefined> => {
      team.git('remote', 'set-url', 'origin', remote);
      return (await runnerHost(team.folder, team.context(variables)).pullRequest(repository, 1))?.open;
    };
    expect(await isOpenIn('git@git.example:Acme/Shop.git')).toBe(false);
    expect(await isOpenIn('https://git.example/acme/blog')).toBeUndefined();
    expect(await isOpenIn('https://git.example/not-acme/shop')).toBeUndefined();
  }
  expect(team.notes[0]).toContain('cannot read the pull requests of git.example/acme/blog');
});
