import { isDeepStrictEqual } from 'node:util';
import { readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import type { Run } from '../../model/run/run.ts';
import { runsUncommitted } from '../../model/run/uncommitted.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readRunLines } from '../../store/runs/run-store.ts';
import { planIfValid } from './declared-values.ts';
import { releasesCommit } from './holds-of-run.ts';

/** A rule may allow only committed files, but a local run reads the checkout. Returns how the two differ, if they do. */
export async function whyUnlikeCommit(ports: Ports, run: Run): Promise<string | undefined> {
  if (ports.mode !== 'local' || !run.settings.ruled) return undefined;
  if ((await readRunLines(ports.table, run.id)).some(runsUncommitted)) return 'it uses uncommitted files';
  if (run.plan.object === undefined || !releasesCommit(run)) return undefined;
  const [own, committed] = [await readPlanLines(ports, run), await planIfValid(ports, run, run.commit)];
  const meaningOf = (plan: typeof committed): unknown => [plan?.lines, plan?.rollback, plan?.onFailure];
  return isDeepStrictEqual(meaningOf(own), meaningOf(committed))
    ? undefined
    : `${run.plan.path} differs from commit ${run.commit.slice(0, 7)}`;
}
