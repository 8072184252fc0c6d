import { expect, test } from 'vitest';
import { answer, putPolicy, wake, writeDecision } from '../../../../test/support/harness/approvals.ts';
import { eventsOf, eventTypesOf } from '../../../../test/support/harness/bus-events.ts';
import { commitOf, createHarness, type Harness } from '../../../../test/support/harness/harness.ts';
import { createChain } from '../../../../test/support/harness/promotion.ts';
import type { Run } from '../../../model/run/run.ts';
import { announce } from '../../../reporting/publish/notifications/announce.ts';

async function pushed(harness: Harness, commit: string, production?: object): Promise<Run> {
  harness.clock.advance(1000);
  if (production)
    harness.code.commit(
      commitOf(commit),
      'lockkeeper.yaml',
      JSON.stringify({ version: 1, environments: { production } }),
    );
  const id = await harness.push(commit, [{ id: 'banner', things: { banner: commit } }]);
  await harness.quiet();
  return harness.run(id);
}

const detailsOf = (harness: Harness): object[] => eventsOf(harness).map(({ detail }) => detail);
const ruled = (then: string): object => ({
  rules: [{ name: 'banners', match: { line: 'banner', action: 'update' }, then }],
});

test.each([{}, { recheck: true }])(
  'a release is announced once when requested and once when approved: %o',
  async (production) => {
    const harness = createHarness();
    const run = await answer(harness, await pushed(harness, 'one', production));
    await harness.sweep();
    const about = { run: run.id, commit: run.commit, plan: 'main', environment: 'production', triggeredBy: 'mona' };
    const request = { ...about, digest: run.approval.request?.digest, request: 1 };
    expect(eventTypesOf(harness)).toEqual(['approval.requested', 'approval.approved']);
    expect(detailsOf(harness)).toMatchObject([
      { ...request, required: 1, rules: [] },
      { ...request, by: 'people', decisions: [{ person: 'kim', through: 'github' }] },
    ]);
  },
);

test('a rejection and an expiry are announced, and a preview is not', async () => {
  const harness = createHarness();
  await harness.release(7, 'preview', [{ id: 'a', things: { a: '1' } }]);
  await answer(harness, await pushed(harness, 'one'), 'reject');
  await pushed(harness, 'two');
  await harness.sweep(8 * 24 * 60);
  expect(eventTypesOf(harness)).toEqual([
    'approval.requested',
    'hold.set',
    'approval.rejected',
    'approval.requested',
    'approval.expired',
  ]);
  expect(detailsOf(harness)[2]).toMatchObject({ decisions: [{ verdict: 'reject', person: 'kim' }] });
});

test('rules announce what they allow and deny, and ask nobody', async () => {
  const harness = createHarness();
  await answer(harness, await pushed(harness, 'one', ruled('allow')));
  await pushed(harness, 'two', ruled('allow'));
  await pushed(harness, 'three', ruled('deny'));
  expect(eventTypesOf(harness).slice(2)).toEqual(['approval.approved', 'plan.denied']);
  expect(detailsOf(harness).slice(2)).toMatchObject([
    { by: 'rules', rules: ['banners'], decisions: [] },
    { preview: false, denials: [{ rule: 'banners', line: 'banner' }] },
  ]);
});

test('a denial is announced before the merge', async () => {
  const harness = createHarness();
  await answer(harness, await pushed(harness, 'one'));
  const production = { ...ruled('deny'), read_credentials: { EXAMPLE_TOKEN: 'READ' } };
  putPolicy(harness, JSON.stringify({ version: 1, environments: { production } }));
  harness.secrets.set('READ', 'a read-only token');
  await harness.release(7, 'two', [{ id: 'banner', things: { banner: 'two' }, environments: ['production'] }]);
  expect(detailsOf(harness).slice(2)).toMatchObject([
    { preview: true, commit: commitOf('two'), denials: [{ rule: 'banners' }] },
  ]);
});

test('a soak is announced, then its promotion or the check that stopped it', async () => {
  const chain = createChain();
  await chain.merge('one');
  await chain.pass(45);
  const promoted = await answer(chain.harness, chain.awaiting() as Run);
  await chain.merge('two');
  chain.commands.next.push('apply-failed');
  await chain.pass(45);
  const events = eventsOf(chain.harness).filter((event) => event['detail-type'].startsWith('promotion.'));
  const staged = chain.runs('staging')[0]?.id;
  expect(events.map(({ detail, ...event }) => [event['detail-type'], detail])).toMatchObject([
    ['promotion.soaking', { run: staged, environment: 'staging', to: ['production'] }],
    ['promotion.promoted', { run: promoted.id, environment: 'production', from: { run: staged } }],
    ['promotion.soaking', { commit: commitOf('two') }],
    ['promotion.stopped', { commit: commitOf('two'), cause: 'failed', lines: ['smoke'] }],
  ]);
});

test('events that the bus refuses do not delay the release, and are sent when it is back [MUT-373]', async () => {
  const harness = createHarness();
  harness.bus.refuses = 1000;
  expect(await answer(harness, await pushed(harness, 'one'))).toMatchObject({ outcome: 'complete' });
  await harness.sweep();
  expect(eventsOf(harness)).toEqual([]);
  harness.bus.refuses = 0;
  await harness.sweep();
  await harness.sweep();
  expect(
    eventsOf(harness)
      .map((event) => event['detail-type'])
      .sort(),
  ).toEqual(['approval.approved', 'approval.requested']);
});

test('a step that crashes after publishing repeats the event under the same id', async () => {
  const harness = createHarness();
  const run = await pushed(harness, 'one');
  await writeDecision(harness, run, 'reject');
  await wake(harness, run);
  const crash = new Error('died');
  harness.memory.faults.fail((call) => JSON.stringify(call).includes('"outcome":"rejected"'), crash, 1);
  await harness.quiet();
  const [first, second] = eventsOf(harness).filter((event) => event['detail-type'] === 'approval.rejected');
  expect(first).toBeDefined();
  expect(second).toEqual(first);
});

test('an event is masked before it is cut to the size that the bus accepts [SEC-376]', async () => {
  const harness = createHarness();
  const run = await pushed(harness, 'one');
  const ports = harness.world();
  ports.redactor.registerEnvironment({ API_TOKEN: 'canary-in-an-event' });
  const message = `https://app:canary-pw@db.example ${'鳥'.repeat(960)}canary-in-an-event${'鳥'.repeat(5000)}`;
  await announce(ports, run, 'plan.denied', { preview: false, denials: Array(500).fill({ rule: 'r', message }) });
  const event = eventsOf(harness).at(-1);
  expect(event?.detail).toMatchObject({ truncated: true, denials: expect.arrayContaining([expect.anything()]) });
  expect(JSON.stringify(event)).not.toContain('canary');
  expect(Buffer.byteLength(JSON.stringify(event))).toBeLessThan(256_000);
});
