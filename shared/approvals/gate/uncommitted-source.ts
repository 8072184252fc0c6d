import { isDeepStrictEqual } from 'node:util';
import { readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import { runsUncommitted } from '../../model/run/lines/run-line.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readRunLines } from '../../store/runs/run-store.ts';
import { planIfValid } from './declared-values.ts';
import { releasesCommit } from './holds-of-run.ts';

/** A rule may allow only committed files, but a local run reads the checkout. Returns how the two differ, if they do. */
export async function whyUnlikeCommit(ports: Ports, run: Run): Promise<string | undefined> {
  if (!modeOf(ports).readsCheckout || !run.settings.ruled) return undefined;
  if (releasesCommit(run) && (await hasEditedPlan(ports, run)))
    return `${run.plan.path} differs from commit ${run.commit.slice(0, 7)} (since 0.3.0 rules cover only a committed plan file: commit the edit, or use a variable such as \${ctx.git.sha})`;
  return (await readRunLines(ports.table, run.id)).some(runsUncommitted) ? 'it uses uncommitted files' : undefined;
}

/** Whether the run's plan file has other lines or settings than that of its commit. */
export async function hasEditedPlan(ports: Ports, run: Run): Promise<boolean> {
  if (run.plan.object === undefined) return false;
  const [own, committed] = [await readPlanLines(ports, run), await planIfValid(ports, run, run.commit)];
  const meaningOf = (plan: typeof committed): unknown => [plan?.lines, plan?.rollback, plan?.onFailure];
  return !isDeepStrictEqual(meaningOf(own), meaningOf(committed));
}
