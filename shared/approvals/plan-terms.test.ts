import { expect, test } from 'vitest';
import { runAwaitingApproval } from '../../test/support/harness/approvals.ts';
import { createHarness } from '../../test/support/harness/harness.ts';
import { findPlanDocument, type PlanDocument, type PlannedLine } from '../model/approval/plan-document.ts';
import { readRunLines } from '../store/runs/run-store.ts';
import { storeTerms } from './plan-terms.ts';

test('[MUT-1135] a loss changes a plan’s terms, and being bound to none does not', async () => {
  const harness = createHarness();
  const run = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }]);
  const ports = harness.world();
  const document = (await findPlanDocument(ports.objects, String(run.approval.request?.digest)))
    .document as PlanDocument;
  const planned = await readRunLines(ports.table, run.id);
  async function digestWith(more: Pick<PlannedLine, 'schema'>): Promise<string> {
    const lines = document.lines.map((line) => ({ ...line, ...more }));
    return (await storeTerms(ports, run, { ...document, lines }, planned)).digest;
  }

  const unbound = await digestWith({});

  expect(await digestWith({ schema: {} })).toBe(unbound);
  expect(await digestWith({ schema: { losses: [{ is: 'dropped', kind: 'table', name: 'users' }] } })).not.toBe(unbound);
});
