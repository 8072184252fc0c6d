import { readStops } from '../guard/stale.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import { writtenBy } from '../ledger/written-by.ts';
import { sinceAskedBefore } from './asked-before.ts';
import { reportOf } from './assemble.ts';
import type { Run, RunLine } from './items.ts';
import { managedNow } from './managed.ts';
import { orphansOf } from './orphans.ts';
import { planInputs } from './plan-inputs.ts';
import { isRemoval, type ReportedQuestion, type RunReport } from './report.ts';
import { runScope } from './run-scope.ts';
import type { ControlWorld } from './world.ts';

/**
 * Stores the report that approvers see. The key includes the step attempt because each attempt has its own expiry; the run item points to the
 * valid one. The redactor must already know the run's secrets.
 * @returns the object key.
 */
export async function storeAsked(world: ControlWorld, run: Run, question: NonNullable<Run['question']>, lines: readonly RunLine[]): Promise<string> {
  const { digest, expiresAt } = question;
  const { approvers, required, allowSelf, channels } = run;
  const ledger = await readLedger(world.table, runScope(run));
  const done = run.round > 1 ? writtenBy(run.id, ledger) : [];
  // Show approvers the resources that this plan will orphan.
  const drift = isRemoval(run.kind) ? [] : orphansOf(ledger, lines).drift;
  const planned = reportOf(run, {
    status: 'awaiting',
    lines,
    inputs: planInputs(world, lines),
    managed: await managedNow(world, run),
    finishedAt: new Date(world.clock.now()).toISOString(),
    stops: await readStops(world, run.id),
    drift,
  });
  const earlier = await sinceAskedBefore(world, run, planned.lines);
  const asked: ReportedQuestion = {
    digest,
    q: question.q,
    expiresAt: new Date(expiresAt).toISOString(),
    ...(approvers && { approvers }),
    ...(required !== undefined && required > 1 && { required }),
    ...(allowSelf && { allowSelf }),
    ...(channels && { channels }),
    ...(earlier && { earlier }),
  };
  const report: RunReport = { ...planned, question: asked, ...(done.length > 0 ? { done } : {}) };
  const key = `runs/${run.id}/question-${question.q}-${run.step?.attempt ?? 0}.json`;
  await world.objects.put(key, JSON.stringify(world.redactor.maskJson(report)), { ifAbsent: true });
  return key;
}
