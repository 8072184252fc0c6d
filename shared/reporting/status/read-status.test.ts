import { describe, expect, it } from 'vitest';
import {
  commitOf,
  createHarness,
  type Harness,
  planOf,
  repository,
  scopeOf,
} from '../../../test/support/harness/harness.ts';
import type { EnvironmentStatus } from '../../model/run/status/environment-status.ts';
import { policyFrom } from '../../policy/read/read.ts';
import { always } from '../../ports/table.ts';
import { environmentParts } from '../../render/dashboard/environments.ts';
import { fitParts } from '../../render/dashboard/layout.ts';
import { statusTitle } from '../../render/text/status-rows.ts';
import { latestKey } from '../../store/receipts/chain.ts';
import { headKey, runKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { readStatus } from './read-status.ts';

const policyWith = (...plans: string[]): string =>
  JSON.stringify({
    version: 1,
    events: { push: ['staging'] },
    environments: { staging: {} },
    plans: plans.map((name) => ({ name, path: `${name === 'www' ? 'main' : name}.yaml` })),
  });

const statusOf = (harness: Harness, policy: string): Promise<EnvironmentStatus[]> =>
  readStatus(harness.world(), repository.id, policyFrom(policy));

/** Pushes a commit with one plan file per entry of `files`, and leaves its messages queued. */
async function push(harness: Harness, name: string, policy: string, files: Record<string, object[]>): Promise<void> {
  harness.clock.advance(60_000);
  harness.code.history.push(commitOf(name));
  harness.code.commit(commitOf(name), 'lockkeeper.yaml', policy);
  for (const [plan, lines] of Object.entries(files))
    harness.code.commit(commitOf(name), `${plan}.yaml`, planOf(lines, { environments: ['staging'] }));
  await harness.push(name);
}

const line = (name: string, value = 'one'): object => ({ id: name, things: { [name]: value } });
const main = policyWith('main');

async function released(): Promise<Harness> {
  const harness = createHarness();
  await push(harness, 'a', main, { main: [line('web')] });
  await harness.quiet();
  return harness;
}

describe('readStatus', () => {
  it('orders each plan’s environments by promotion, also before their first release', async () => {
    const policy = JSON.stringify({
      version: 1,
      events: { push: ['production', 'staging', 'dev'] },
      plans: ['web', 'api'].map((name) => ({ name, path: `${name}.yaml` })),
      environments: {
        dev: {},
        staging: { after: { environment: 'dev' } },
        production: { after: { environment: 'staging' } },
      },
    });
    const all = await statusOf(createHarness(), policy);
    expect(all.map((one) => statusTitle(one, all))).toEqual(
      ['web', 'api'].flatMap((plan) =>
        ['dev', 'staging (after dev)', 'production (after staging)'].map((name) => `${plan} in ${name}`),
      ),
    );
    expect(new Set(all.map(({ current }) => current.state))).toEqual(new Set(['never']));
  });

  it('keeps the earlier commit of a plan whose release failed, while another plan moves on', async () => {
    const [harness, policy] = [createHarness(), policyWith('main', 'api')];
    await push(harness, 'a', policy, { main: [line('web')], api: [line('api')] });
    await harness.quiet();
    await push(harness, 'b', policy, { main: [line('web', 'two')], api: [{ id: 'api', op: 'unknown' }] });
    await harness.quiet();
    expect(await statusOf(harness, policy)).toMatchObject([
      { plan: 'main', current: { commit: commitOf('b') }, next: [] },
      {
        plan: 'api',
        current: { commit: commitOf('a') },
        partial: [],
        next: [{ commit: commitOf('b'), waits: [{ reason: 'failed' }] }],
      },
    ]);
  });

  it('shows a release while it is applied, and writes nothing', async () => {
    const harness = await released();
    await push(harness, 'b', main, { main: [line('web', 'two')] });
    const seen = new Set<string>();
    for (let message = harness.queues.take(); message; message = harness.queues.take()) {
      await harness.deliver(message);
      const before = harness.memory.items();
      const [{ current, next } = expect.fail('no status')] = await statusOf(harness, main);
      expect(harness.memory.items()).toEqual(before);
      seen.add(`${'commit' in current && current.commit === commitOf('b') ? 'b' : 'a'} ${next[0]?.waits[0]?.reason}`);
    }
    expect([...seen]).toEqual(['a planning', 'a applying', 'b undefined']);
  });

  it('lists a renamed plan only under its new name', async () => {
    const harness = await released();
    await push(harness, 'b', policyWith('www'), { main: [line('web')] });
    await harness.quiet();
    expect(await statusOf(harness, policyWith('www'))).toMatchObject([
      { plan: 'www', current: { commit: commitOf('b') } },
    ]);
  });

  it('reads the release from the receipt once its run has expired, and says when that is unreadable', async () => {
    const harness = await released();
    const [{ current } = expect.fail('no status')] = await statusOf(harness, main);
    await write(harness.world(), runKey('run' in current ? current.run : ''), { delete: true }, always);
    expect(await statusOf(harness, main)).toMatchObject([{ current }]);

    const [{ objects }, key] = [harness.world(), latestKey(`${repository.id}/main/staging/main`)];
    await objects.put(key, '{', { ifMatch: (await objects.get(key))?.etag ?? '' });
    await write(
      harness.world(),
      headKey(scopeOf('main', 'staging')),
      { set: { settled: { run: 'x', fence: 9 } } },
      always,
    );
    expect(await statusOf(harness, main)).toMatchObject([{ current: { state: 'unknown' } }]);
  });

  it('shows the other environments if one has a damaged head', async () => {
    const harness = await released();
    await write(harness.world(), headKey(scopeOf('main', 'staging')), { set: { history: 7 } }, always);
    const all = await statusOf(harness, policyWith('main', 'api'));
    expect(all.map(({ current }) => current.state)).toEqual(['unknown', 'never']);
  });
});

it('shortens the dashboard’s table to fit, and says how many environments are missing', async () => {
  const all = await statusOf(createHarness(), policyWith(...Array.from({ length: 12 }, (_, at) => `plan-${at}`)));
  const { text } = fitParts(environmentParts(all, { branch: 'main', installation: 'Lockkeeper' }, 1), 1000);
  const shown = text.match(/Never released/g)?.length ?? 0;
  expect(shown).toBeGreaterThan(0);
  expect(text).toContain(
    `${12 - shown} environments omitted for length. Run \`lockkeeper status --installation Lockkeeper\`.`,
  );
});
