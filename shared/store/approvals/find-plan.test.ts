import { expect, it } from 'vitest';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { type PlanDocument, planDigest, planKey } from '../../model/approval/plan-document.ts';
import type { RunWithRequest } from '../../model/run/run.ts';
import { approvalRequestKey, runKey } from '../../table/keys.ts';
import { openApprovalRequest } from './approval-request.ts';
import { findPlan } from './find-plan.ts';

type Asking = RunWithRequest;

/** A production run waiting for approval. */
async function asking(harness: Harness, commit = 'one', scope = 'main'): Promise<Asking> {
  harness.pull(7, commit, [{ id: 'a', things: { [`x-${commit}`]: '1' } }]);
  const id = await harness.command({ commit, environment: 'production', scope });
  await harness.quiet();
  return (await harness.run(id)) as Asking;
}

const code = (name: string) => ({ problem: { code: name } });

it('finds a plan, its run and its values by digest or 12-digit prefix', async () => {
  const harness = createHarness();
  const { id, approval } = await asking(harness);
  for (const wanted of [approval.request.digest, approval.request.digest.slice(0, 12).toUpperCase()]) {
    const found = await findPlan(harness.world(), repository.id, wanted);
    expect(found).toMatchObject({
      digest: approval.request.digest,
      document: { scope: 'main' },
      approvalRequests: [{ run: id, q: 1, state: 'open' }],
    });
    expect(found.shown?.lines).toMatchObject([
      { id: 'a', changes: [{ fields: [{ path: 'value', after: { state: 'literal', value: '1' } }] }] },
    ]);
  }
});

it('finds the plan of a closed request through its run', async () => {
  const harness = createHarness();
  const { approval } = await asking(harness);
  await harness.sweep(25 * 60);
  const found = await findPlan(harness.world(), repository.id, approval.request.digest.slice(0, 12));
  expect(found).toMatchObject({ approvalRequests: [{ state: 'closed' }], shown: { status: 'awaiting' } });
});

it('a plan from an earlier version has no values to show', async () => {
  const harness = createHarness();
  const { id, approval } = await asking(harness);
  await harness.memory.table.write(
    approvalRequestKey(approval.request.digest, id, 1),
    { set: {}, remove: ['report'] },
    { is: 'always' },
  );
  expect(await findPlan(harness.world(), repository.id, approval.request.digest)).not.toHaveProperty('shown');
});

it('an ambiguous prefix gives USAGE', async () => {
  const harness = createHarness();
  const first = await asking(harness);
  const other = await asking(harness, 'two', 'branch-y');
  const digest = `${first.approval.request.digest.slice(0, 12)}${'0'.repeat(52)}`;
  const address = { repository: repository.id, environment: 'production', scope: 'branch-y' };
  await harness.memory.table.write(
    runKey(other.id),
    { set: { question: { ...other.approval.request, digest } } },
    { is: 'always' },
  );
  await openApprovalRequest(
    harness.world(),
    { run: other.id, q: 1, digest, askedAt: '2026-01-01T00:00:00.000Z', expiresAt: 0 },
    address,
  );
  await expect(findPlan(harness.world(), repository.id, digest.slice(0, 12))).rejects.toMatchObject(code('USAGE'));
});

it('an unknown plan or one from another repository gives NOT_FOUND', async () => {
  const harness = createHarness();
  const { approval } = await asking(harness);
  for (const wanted of ['f'.repeat(12), 'f'.repeat(64)])
    await expect(findPlan(harness.world(), repository.id, wanted)).rejects.toMatchObject(code('NOT_FOUND'));
  await expect(findPlan(harness.world(), 'another', approval.request.digest)).rejects.toMatchObject(code('NOT_FOUND'));
  await expect(findPlan(harness.world(), repository.id, 'main')).rejects.toMatchObject(code('USAGE'));
});

it('a newer, missing or altered plan is not shown', async () => {
  const harness = createHarness();
  const { id, approval } = await asking(harness);
  const found = await findPlan(harness.world(), repository.id, approval.request.digest);
  const newer = { ...found.document, format: 9 } as unknown as PlanDocument;
  await harness.world().objects.put(planKey(planDigest(newer)), canonicalJson(newer), { ifAbsent: true });
  await expect(findPlan(harness.world(), repository.id, planDigest(newer))).rejects.toMatchObject(
    code('RECEIPT_VERSION'),
  );

  const gone = 'e'.repeat(64);
  await harness.memory.table.write(
    runKey(id),
    { set: { question: { ...approval.request, digest: gone } } },
    { is: 'always' },
  );
  await expect(findPlan(harness.world(), repository.id, gone.slice(0, 12))).rejects.toMatchObject(code('PLAN_CORRUPT'));
  await harness.world().objects.put(planKey(gone), canonicalJson(found.document), { ifAbsent: true });
  await expect(findPlan(harness.world(), repository.id, gone.slice(0, 12))).rejects.toMatchObject(code('PLAN_CORRUPT'));
});
