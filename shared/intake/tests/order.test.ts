import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  commitOf,
  createHarness,
  type Harness,
  mona,
  planOf,
  planPath,
  repository,
  scopeOf,
} from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import { readHead } from '../../store/ledger/head.ts';

/** The plan at each commit. `none` has no plan file. */
const plans: Readonly<Record<string, readonly object[] | undefined>> = {
  one: [{ id: 'a', things: { x: '1' } }],
  two: [{ id: 'a', things: { x: '2', y: '2' } }],
  elsewhere: [{ id: 'b', things: { z: '3' } }],
  none: undefined,
};
type Commit = keyof typeof plans & string;

/** A user action on a pull request, or a delivery of some queued messages. */
type Action =
  | { readonly does: 'head'; readonly commit: Commit }
  | { readonly does: 'close' | 'reopen' }
  | { readonly does: 'deliver'; readonly picks: readonly number[] };

const actions: fc.Arbitrary<Action> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      does: fc.constant('head' as const),
      commit: fc.constantFrom('one', 'two', 'elsewhere', 'none'),
    }),
  },
  fc.record({ does: fc.constantFrom('close' as const, 'reopen' as const) }),
  {
    weight: 2,
    arbitrary: fc.record({ does: fc.constant('deliver' as const), picks: fc.array(fc.nat(99), { maxLength: 12 }) }),
  },
);

const runsOf = (harness: Harness): Run[] =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run')
    .map(decodeRun);

/** Changes the pull request and queues its event without processing it. */
async function perform(harness: Harness, action: Action, head: { commit: Commit; open: boolean }): Promise<void> {
  if (action.does === 'deliver') return deliver(harness, action.picks);
  const was = { ...head };
  if (action.does === 'head') head.commit = action.commit;
  else head.open = action.does === 'reopen';
  harness.code.pulls.set(7, {
    number: 7,
    open: head.open,
    head: { sha: commitOf(head.commit), branch: 'feat-7', fork: false },
  });
  if (action.does === 'head' && head.open) await harness.event('synchronize', 7, head.commit);
  if (action.does !== 'head' && was.open !== head.open)
    await harness.event(head.open ? 'reopened' : 'closed', 7, head.commit);
}

/** Delivers messages in the chosen order and duplicates every fourth. */
async function deliver(harness: Harness, picks: readonly number[]): Promise<void> {
  for (const [count, pick] of picks.entries()) {
    const ready = harness.queues.waiting().filter((one) => one.at <= harness.clock.now()).length;
    const message = ready === 0 ? undefined : harness.queues.takeAt(pick % ready);
    if (!message) return;
    if (count % 4 === 3) harness.queues.deliver({ ...message });
    await harness.deliver(message);
  }
}

/** The resources that a commit's plan creates, in the provider's format. */
const expectedResources = (commit: Commit): string[] =>
  (plans[commit] ?? []).flatMap((line) =>
    Object.entries((line as { things: Record<string, string> }).things).map(([name, value]) => `${name}=${value}`),
  );

describe('pull request events in any order', () => {
  test('converge on the head’s plan, or on no resources once closed (P6, I8, I10)', async () => {
    const happening = fc.array(actions, { minLength: 1, maxLength: 10 });
    await fc.assert(
      fc.property(happening, fc.array(fc.nat(99), { minLength: 20, maxLength: 20 }), async (story, order) => {
        const harness = createHarness();
        for (const [commit, plan] of Object.entries(plans))
          if (plan) harness.code.commit(commitOf(commit), planPath, planOf(plan));
        const head: { commit: Commit; open: boolean } = { commit: 'one', open: true };
        harness.code.pulls.set(7, {
          number: 7,
          open: true,
          head: { sha: commitOf('one'), branch: 'feat-7', fork: false },
        });
        await harness.event('opened', 7, 'one');
        for (const action of story) await perform(harness, action, head);
        let at = 0;
        await harness.quiet((ready) => (order[at++ % order.length] as number) % ready);

        expect(consistencyViolations(harness)).toEqual([]);
        if (!head.open) expect(harness.provider.names()).toEqual([]);
        // Orphans remain until pruned, so extra resources are allowed.
        else if (plans[head.commit])
          expect(harness.provider.names()).toEqual(expect.arrayContaining(expectedResources(head.commit)));
      }),
      { numRuns: 150 },
    );
  });
});

describe('a renamed repository', () => {
  test('keeps its scope and resources when an event uses the old name', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', plans['one'] ?? []);
    harness.code.repository = { name: 'shop' };
    const again = await harness.release(7, 'two', plans['two'] ?? []);
    expect(again).toMatchObject({ outcome: 'complete', repository: { id: repository.id, name: 'shop' } });
    expect(harness.provider.names()).toEqual(['x=2', 'y=2']);
    expect((await readHead(harness.memory.table, scopeOf(7)))?.history).toHaveLength(2);
    expect((await harness.close(7, 'two')).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual([]);
  });

  test('starts nothing if another repository now has the old name', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', plans['one'] ?? []);
    harness.code.repository = { id: '9999' };
    await harness.event('opened', 7, 'one');
    await harness.quiet();
    expect(runsOf(harness)).toEqual([]);
  });
});

describe('several plans in one policy', () => {
  const policy = `version: 1
plans:
  - { name: site, path: site.yaml }
  - { name: docs, path: docs.yaml }
`;

  /** A pull request with both plans. `sendEvents` chooses the event order. */
  async function both(sendEvents: (harness: Harness) => Promise<unknown>): Promise<Harness> {
    const harness = createHarness();
    harness.code.tips.set('main', commitOf('tip'));
    harness.code.commit(commitOf('tip'), 'lockkeeper.yaml', policy);
    harness.code.commit(commitOf('one'), 'site.yaml', planOf([{ id: 'a', things: { site: '1' } }]));
    harness.code.commit(commitOf('one'), 'docs.yaml', planOf([{ id: 'a', things: { docs: '1' } }]));
    harness.code.pulls.set(7, { number: 7, open: true, head: { sha: commitOf('one'), branch: 'feat-7', fork: false } });
    await sendEvents(harness);
    await harness.quiet();
    return harness;
  }
  const set = (harness: Harness, open: boolean) => {
    const pull = harness.code.pulls.get(7);
    if (pull) harness.code.pulls.set(7, { ...pull, open });
  };

  test('are each removed when the pull request closes', async () => {
    const harness = await both((one) => one.event('opened', 7, 'one'));
    expect(harness.provider.names()).toEqual(['docs=1', 'site=1']);
    set(harness, false);
    await harness.event('closed', 7, 'one');
    await harness.quiet();
    expect(harness.provider.names()).toEqual([]);
    expect(
      runsOf(harness)
        .filter(({ kind }) => kind === 'destroy')
        .map(({ plan }) => [plan.name, plan.path])
        .sort(),
    ).toEqual([
      ['docs', 'docs.yaml'],
      ['site', 'site.yaml'],
    ]);
  });

  test('are kept when a close event arrives after the later reopen event', async () => {
    const harness = await both((one) => one.event('opened', 7, 'one'));
    await harness.event('reopened', 7, 'one');
    await harness.event('closed', 7, 'one');
    await harness.quiet();
    expect(harness.provider.names()).toEqual(['docs=1', 'site=1']);
    expect(runsOf(harness).filter(({ kind }) => kind === 'destroy')).toEqual([]);
  });

  test('are never applied when the close event arrives before the open event', async () => {
    const harness = await both(async (one) => {
      set(one, false);
      await one.event('closed', 7, 'one');
      await one.event('opened', 7, 'one');
    });
    expect(harness.provider.writes).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('are independent: a deleted plan is reported as still managed and the other is applied', async () => {
    const harness = await both((one) => one.event('opened', 7, 'one'));
    harness.code.commit(commitOf('two'), 'site.yaml', planOf([{ id: 'a', things: { site: '2' } }]));
    harness.code.pulls.set(7, { number: 7, open: true, head: { sha: commitOf('two'), branch: 'feat-7', fork: false } });
    await harness.happens({
      format: 1,
      event: 'pull_request',
      action: 'synchronize',
      ...mona,
      pullRequest: { number: 7, headSha: commitOf('two'), headBranch: 'feat-7', fork: false },
    });
    await harness.quiet();
    expect(harness.provider.names()).toEqual(['docs=1', 'site=2']);
    expect(harness.code.checks.get(`${commitOf('two')} lockkeeper / docs / preview`)).toMatchObject({
      title: 'No plan file; 1 resource still managed',
    });
    expect(harness.code.checks.get(`${commitOf('two')} lockkeeper / site / preview`)).toMatchObject({
      conclusion: 'success',
    });
  });
});
