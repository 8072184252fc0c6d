import { describe, expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { createStackHarness, type StackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { sha256 } from '../../json/sha256.ts';
import { derivedUsesKey } from '../../table/keys.ts';

const net = stackLine('net', { a: '1' });
const always = { is: 'always' } as const;

async function awaitingApproval({ harness }: StackHarness, changes: readonly object[], commit: string) {
  harness.clock.advance(1000);
  harness.pull(8, commit, changes);
  const id = await harness.command({ commit, environment: 'production', scope: 'main' });
  await harness.quiet();
  return harness.run(id);
}

/** Production's release is refused today. Its latest receipt is rewritten as older versions stored it: complete, with the stack unchanged. */
async function relyingOnPreview(isRunExpired: boolean) {
  const self = createStackHarness();
  const { harness } = self;
  await harness.release(7, 'one', [net]);
  await answer(harness, await awaitingApproval(self, [{ id: 'app', things: { x: '1' } }], 'first'));
  const run = await awaitingApproval(self, [net], 'two');
  const key = harness.bucket.keys().find((one) => one.endsWith('/main/latest.json')) as string;
  const { body, etag } = (await harness.bucket.objects.get(key)) as { body: string; etag: string };
  const receipt = JSON.parse(body);
  const lines = (await harness.report(run.id)).lines.map(({ problem: _problem, ...line }) => ({
    ...line,
    status: 'unchanged',
  }));
  await harness.bucket.objects.put(key, JSON.stringify({ ...receipt, run: run.id, lines, previous: sha256(body) }), {
    ifMatch: etag,
  });
  await harness.memory.table.write(derivedUsesKey, { delete: true }, always);
  const expired = harness.memory.items().filter(({ pk }) => isRunExpired && pk === `RUN#${run.id}`);
  for (const { pk, sk } of expired) await harness.memory.table.write({ pk, sk }, { delete: true }, always);
  const close = async () => harness.report((await harness.close(7, 'one')).id);
  return { self, harness, close, live: () => [...self.state().live.values()] };
}

describe.each([false, true])(
  'production relied on a preview’s stack before the upgrade (run expired: %s)',
  (isRunExpired) => {
    test('closing the pull request keeps the stack, and the next release adopts it (I13)', async () => {
      const { self, harness, close, live } = await relyingOnPreview(isRunExpired);
      expect(await close()).toMatchObject({
        status: 'complete',
        kept: [expect.stringContaining('still used by main (production)')],
      });
      const run = await awaitingApproval(self, [net], 'three');
      expect([await harness.report(run.id), live()]).toMatchObject([
        { status: 'complete', lines: [{ id: 'net', status: 'unchanged' }] },
        ['1'],
      ]);
    });

    test('the pull request cannot change the stack (I13)', async () => {
      const { harness, live } = await relyingOnPreview(isRunExpired);
      const report = await harness.report((await harness.release(7, 'three', [stackLine('net', { a: '2' })])).id);
      expect([report, live()]).toMatchObject([{ lines: [{ problem: { code: 'OWNED_BY_OTHER_SCOPE' } }] }, ['1']]);
    });

    test('the stack is destroyed once production has one of its own', async () => {
      const { self, harness, close, live } = await relyingOnPreview(isRunExpired);
      await answer(harness, await awaitingApproval(self, [{ ...net, workspace: 'live' }], 'three'));
      expect([await close(), live()]).toMatchObject([{ status: 'complete', kept: [] }, []]);
    });
  },
);
