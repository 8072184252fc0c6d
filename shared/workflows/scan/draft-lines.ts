/** A local scan runs whatever is checked out. What it finds with other code must not decide about a release. */

import { LockkeeperError } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import { planFileKey } from '../../model/approval/plan-document.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { uncommittedDigest } from '../../model/run/lines/uncommitted.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { planFileAt } from '../../plan/plan-path.ts';
import { mainScope } from '../../plan/scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readIntactHead } from '../../store/ledger/head.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { otherOpenRuns } from '../../store/runs/open-runs.ts';
import { readIntactLinesOfRound } from '../../store/runs/run-store.ts';

type DraftPorts = Pick<Ports, 'table' | 'codeHost' | 'mode'>;

/** The ids of the lines that were scanned with code that is neither merged nor that of an open release. */
export async function findDraftLines(ports: DraftPorts, run: Run, lines: readonly RunLine[]): Promise<Set<string>> {
  if (!modeOf(ports).readsCheckout) return new Set();
  const isMerged = await scansMergedPlan(ports, run);
  const drafts = new Map(lines.map(({ spec }) => [spec.id, uncommittedDigest(spec)]));
  for (const [id, files] of drafts) if (isMerged && files === undefined) drafts.delete(id);
  const head = drafts.size > 0 ? await readIntactHead(ports.table, runScope(run)) : undefined;
  for (const release of await otherOpenRuns(ports, run, head?.openRuns ?? [])) {
    if (release.commit !== run.commit || release.plan.hash !== run.plan.hash) continue;
    for (const { spec } of await readIntactLinesOfRound(ports.table, release))
      if (drafts.get(spec.id) === uncommittedDigest(spec)) drafts.delete(spec.id);
  }
  return new Set(drafts.keys());
}

/** False too if git cannot tell. */
async function scansMergedPlan(ports: DraftPorts, run: Run): Promise<boolean> {
  const { repository, plan, commit, scope } = run;
  try {
    const tip = scope === mainScope ? await ports.codeHost.defaultTip(repository) : undefined;
    if (tip === undefined || !(await isOnBranch(ports, run, commit, tip))) return false;
    if (plan.object === undefined) return true;
    const committed = await planFileAt(ports.codeHost, repository, plan.path, commit);
    return committed instanceof Uint8Array && planFileKey(sha256(committed)) === plan.object;
  } catch (error) {
    if (error instanceof LockkeeperError) return false;
    throw error;
  }
}
