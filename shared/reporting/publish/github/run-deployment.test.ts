import { describe, expect, it } from 'vitest';
import type { Repository as Hosted } from '../../../../infra/simulator/github/state.ts';
import { directCloud } from '../../../../test/simulation/history/hosts/direct-cloud.ts';
import { answer, putPolicy, runAwaitingApproval } from '../../../../test/support/harness/approvals.ts';
import {
  commitOf,
  createHarness,
  type Harness,
  planPath,
  repository,
} from '../../../../test/support/harness/harness.ts';
import { createRollbacks, policyFor, setting } from '../../../../test/support/harness/rollbacks.ts';
import { consoleUrl } from '../../../../test/support/invariants/console-links.ts';
import { LockkeeperError } from '../../../errors/error.ts';
import { cancelRun } from '../../../lifecycle/control/cancel.ts';
import { githubCodeHost } from '../../../platform/github/code-host.ts';
import type { HostDeployments } from '../../../ports/code-host.ts';
import { always } from '../../../ports/table.ts';
import { runLink } from '../../../render/text/console-link.ts';
import { undoRun } from '../../../store/runs/undo.ts';
import { publish } from '../publish.ts';
import { things } from '../releases.fixture.ts';
import { showDeploymentStart } from './run-deployment.ts';

const on = { github_deployments: true };
const commits = ['one', 'two', 'three'];
const waitsForBuild = [...things(), { id: 'b', things: { b: { from: 'a.url' } } }];

/** Gives the harness the real client on the simulated GitHub. */
function connect(harness: Harness) {
  const { cloud, fetch: send, deadline } = directCloud(harness.clock.now);
  const hosted = cloud.state.github.repositories[0] as Hosted;
  Object.assign(hosted, { owner: repository.owner, name: repository.name });
  Object.assign(cloud.state.github.settings, { writesDeployments: true });
  for (const sha of commits.map(commitOf)) hosted.commits[sha] = { sha, message: '', at: 0, parents: [], files: {} };
  const github = {
    hosted,
    settings: cloud.state.github.settings,
    requests: [] as string[],
    /** The numbers of the writes whose answers are lost. */
    loses: [] as number[],
    /** Each deployment's commit and states, oldest first. */
    states: (): string[] =>
      (hosted.deployments ?? []).map(
        ({ sha, statuses }) =>
          `${commits.find((name) => commitOf(name) === sha)}: ${statuses.map(({ state }) => state).join(' ')}`,
      ),
  };
  const fetch: typeof send = async (url, init) => {
    github.requests.push(String(init?.method));
    const response = await send(url, init);
    const writes = github.requests.filter((method) => method === 'POST').length;
    if (init?.method === 'POST' && github.loses.includes(writes)) throw new TypeError('fetch failed');
    return response;
  };
  const options = {
    baseUrl: cloud.urls.github,
    credentials: { token: 'token' },
    clock: harness.clock,
    fetch,
    deadline,
  };
  const deployments = githubCodeHost(options).deployments as HostDeployments;
  Object.assign(harness.code.host, { deployments });
  return github;
}

function withPreviews(preview: object = on, ports: object = {}) {
  const harness = createHarness('installation', { overridePorts: () => ports });
  putPolicy(harness, JSON.stringify({ version: 1, environments: { preview, production: on } }));
  return { harness, github: connect(harness) };
}

function withReleases(environment: string, settings: object = on) {
  const releases = createRollbacks(environment, settings);
  return { releases, github: connect(releases.harness) };
}

const refuseNextWrite = ({ provider }: Harness): void =>
  provider.faults.fail(
    ({ method }) => method !== 'GET',
    new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'no' }),
  );

describe('a preview’s GitHub deployment', () => {
  it('is transient, links to its run, and ends when it is replaced or removed, leaving other previews alone', async () => {
    const { harness, github } = withPreviews(on, { consoleUrl });
    const { id } = await harness.release(7, 'one', things());
    await harness.release(8, 'three', [setting('other', '1')]);
    await harness.release(7, 'two', things('2'));
    expect(github.states()).toEqual([
      'one: in_progress success inactive',
      'three: in_progress success',
      'two: in_progress success',
    ]);
    expect(github.hosted.deployments?.[0]).toMatchObject({
      ...{ environment: 'preview', transient: true, production: false, task: 'deploy:lockkeeper' },
      payload: { run: id, plan: 'main', scope: 'pr-7' },
      statuses: Array(3).fill({ logUrl: runLink(consoleUrl, repository.id, id) }),
    });

    await harness.close(7, 'two');

    expect(github.states().slice(1)).toEqual(['three: in_progress success', 'two: in_progress success inactive']);
  });

  it('gains an address that appears after the run', async () => {
    const { harness, github } = withPreviews();
    const run = await harness.release(7, 'one', things());
    const previews = [{ line: 'a', url: 'https://pr-7.example' }];
    await publish(harness.world(), run, { ...(await harness.report(run.id)), previews });
    expect(github.hosted.deployments?.[0]?.statuses.at(-1)).toMatchObject({
      state: 'success',
      environmentUrl: 'https://pr-7.example',
      logUrl: expect.stringContaining(`/commit/${commitOf('one')}/checks`),
    });
  });

  it.each([
    ['its build is ready', (harness: Harness) => harness.deployed('one', 'success'), 'success'],
    ['a push supersedes it', (harness: Harness) => harness.release(7, 'two', things('2')), 'inactive'],
    ['its pull request closes', (harness: Harness) => harness.close(7, 'one'), 'inactive'],
    [
      'it is cancelled',
      async (harness: Harness, run: string) => cancelRun(harness.world(), await harness.run(run), { name: 'kim' }),
      'error',
    ],
  ])('stays in progress while its run waits, until %s', async (_name, happen, state) => {
    const { harness, github } = withPreviews();
    const { id } = await harness.release(7, 'one', waitsForBuild);
    expect(github.states()).toEqual(['one: in_progress in_progress']);
    await happen(harness, id);
    await harness.quiet();
    expect(github.states()[0]).toMatch(new RegExp(`^one: (in_progress )+${state}$`));
  });

  it('ignores the late start and the repeated result of a run that was replaced', async () => {
    const { harness, github } = withPreviews();
    const first = await harness.release(7, 'one', things());
    for (const commit of ['two', 'three']) {
      await harness.release(7, commit, things(commit));
      const before = github.requests.length;
      await showDeploymentStart(harness.world(), first);
      await publish(harness.world(), first, await harness.report(first.id));
      expect(github.requests).toHaveLength(before);
    }
  });

  it('costs no request and no item unless the policy asks for it', async () => {
    const { harness, github } = withPreviews({});
    await harness.release(7, 'one', things());
    await harness.close(7, 'one');
    expect([github.requests, harness.memory.items(({ sk }) => sk === 'DEPLOYMENTS')]).toEqual([[], []]);
  });

  it('[SEC-1020] holds no secret, even one in the provider’s error', async () => {
    const { harness, github } = withPreviews();
    harness.secrets.set('PAY_KEY', 'canary-value-1020');
    const error = new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'canary-value-1020 is invalid' });
    harness.provider.faults.fail(({ method }) => method === 'POST', error);
    await harness.release(7, 'one', things({ secret: 'env://PAY_KEY' }));
    expect(github.states()).toEqual(['one: in_progress failure']);
    expect(JSON.stringify([github.hosted.deployments, harness.memory.items()])).not.toContain('canary-value');
  });
});

describe('a release’s GitHub deployment', () => {
  it('starts only after the approval, under the name that the policy gives', async () => {
    const { releases, github } = withReleases('production', { github_deployments: { environment: 'Live' } });
    const run = await releases.merge('one', [setting('price', '1')]);
    expect([run.phase, github.states()]).toEqual(['awaiting', []]);
    await releases.approved(run);
    expect(github.states()).toEqual(['one: in_progress success']);
    expect(github.hosted.deployments).toMatchObject([{ environment: 'Live', production: true, transient: false }]);
  });

  it('does not exist for a rejected plan', async () => {
    const { harness, github } = withPreviews();
    const run = await answer(harness, await runAwaitingApproval(harness, things()), 'reject');
    expect([run.outcome, github.states()]).toEqual(['rejected', []]);
  });

  it('stays live through a failed release, and a rollback records the earlier commit again', async () => {
    const { releases, github } = withReleases('staging');
    await releases.release('one', [setting('price', '1')]);
    refuseNextWrite(releases.harness);
    await releases.release('two', [setting('price', '2')]);
    expect(github.states()).toEqual(['one: in_progress success', 'two: in_progress failure']);
    await releases.release('three', [setting('price', '3')]);
    await releases.rollBack({ to: commitOf('one') });
    expect(github.states().slice(2)).toEqual(['three: in_progress success inactive', 'one: in_progress success']);
  });

  it('is recorded for a commit that changes nothing, but not for a partial release', async () => {
    const { releases, github } = withReleases('production');
    const lines = [setting('price', '1'), setting('tax', '1')];
    await releases.release('one', lines);
    await releases.release('two', lines);
    await releases.merge('three', [setting('price', '2'), setting('tax', '2')]);
    const partial = await releases.approved(
      await releases.command('three', { options: { selection: { only: ['price'] } } }),
    );
    expect((await releases.harness.report(partial.id)).selection).toMatchObject({ only: ['price'] });
    expect([partial.outcome, ...github.states()]).toEqual([
      'complete',
      'one: in_progress success inactive',
      'two: in_progress success',
    ]);
  });

  it('ends when its run is undone', async () => {
    const { releases, github } = withReleases('staging');
    const run = await releases.release('one', [setting('price', '1')]);
    await undoRun(releases.harness.world(), run, { start: 'undo' });
    await releases.harness.quiet();
    expect(github.states()).toEqual(['one: in_progress success inactive']);
  });

  it('ends with the next release, even a year later and after the setting was removed', async () => {
    const { releases, github } = withReleases('staging');
    await releases.release('one', [setting('price', '1')]);
    const [item] = releases.harness.memory.items(({ sk }) => sk === 'DEPLOYMENTS');
    expect(item?.['ttl']).toBeGreaterThan(releases.harness.clock.now() / 1000 + 366 * 86_400);
    releases.policy = policyFor('staging');
    await releases.release('two', [setting('price', '2')]);
    expect(github.states()).toEqual(['one: in_progress success inactive']);
  });
});

describe('writing a GitHub deployment', () => {
  it.each([1, 2, 3, 4, 5, 6, 7])('makes no duplicate if the answer to write %i is lost', async (write) => {
    const { harness, github } = withPreviews();
    github.loses = [write];
    for (const commit of ['one', 'two']) await harness.release(7, commit, things(commit));
    expect(github.states()).toEqual([
      expect.stringMatching(/^one: (in_progress )?success inactive$/),
      expect.stringMatching(/^two: (in_progress )?success$/),
    ]);
  });

  it.each([1, 2])('makes no duplicate if the writer stops after GitHub has accepted send %i', async (send) => {
    const { harness, github } = withPreviews();
    let sends = 0;
    const isRecording = (call: object): boolean => JSON.stringify(call).includes('"set":{"posted"') && ++sends === send;
    harness.memory.faults.fail(isRecording, new LockkeeperError({ code: 'STORE_UNREACHABLE', message: 'stopped' }));
    const run = await harness.release(7, 'one', things());
    await harness.sweep();
    expect(sends).toBe(send);
    expect([run.outcome, ...github.states()]).toEqual(['complete', 'one: in_progress success']);
  });

  it('never fails a release for lack of the permission, says what to do, and catches up with the live one', async () => {
    const { harness, github } = withPreviews();
    github.settings.writesDeployments = false;
    await harness.release(7, 'one', things());
    const run = await harness.release(7, 'two', things('2'));
    expect([run.outcome, github.states()]).toEqual(['complete', []]);
    const log = harness.memory.items(({ pk, event }) => pk === `RUN#${run.id}` && event === 'surface failed');
    expect(JSON.stringify(log)).toContain('set Deployments to read and write');

    github.settings.writesDeployments = true;
    await harness.sweep();

    expect(github.states()).toEqual(['two: success']);
  });

  it('goes on if somebody has deleted the previous deployment', async () => {
    const { harness, github } = withPreviews();
    await harness.release(7, 'one', things());
    github.hosted.deployments = [];
    await harness.release(7, 'two', things('2'));
    expect(github.states()).toEqual(['two: in_progress success']);
  });

  it('replaces a damaged item', async () => {
    const { harness, github } = withPreviews();
    await harness.release(7, 'one', things());
    for (const { pk, sk } of harness.memory.items(({ sk }) => sk === 'DEPLOYMENTS'))
      await harness.memory.table.write({ pk, sk }, { set: { records: 'damaged', posted: 7 } }, always);
    expect((await harness.release(7, 'two', things('2'))).outcome).toBe('complete');
    expect(github.states().at(-1)).toBe('two: in_progress success');
  });
});

it('a renamed plan’s GitHub deployment ends with the first release under its new name', async () => {
  const { releases, github } = withReleases('staging');
  await releases.release('one', [setting('a', '1')]);
  releases.policy = { ...releases.policy, plans: [{ name: 'shop', path: planPath }] };
  await releases.release('two', [setting('a', '1')]);
  expect(github.states()).toEqual(['one: in_progress success inactive', 'two: in_progress success']);
});
