/**
 * A rule covers only a commit's files, while a person may approve the working tree. A local run with uncommitted files therefore plans the
 * commit alone, and goes on with that plan only if rules allow it:
 *
 *     absent ──would wait or fail──▶ committed ──not allowed──▶ working
 *
 * Most runs start at `committed`. Nothing leads back, so a run plans at most twice more.
 */
import { assessPlan } from '../../approvals/assess-plan.ts';
import { limitRuling } from '../../approvals/gate/limit-ruling.ts';
import { whyRulesAreTooNew } from '../../approvals/gate/released-rules.ts';
import { judgeDocument } from '../../approvals/judge-plan.ts';
import { hasApplied } from '../../lifecycle/finish/close-early.ts';
import { mayUseCommitAlone } from '../../lifecycle/prepare/commit-alone.ts';
import { gatherFacts } from '../../lifecycle/rules/gather-facts.ts';
import { wouldWrite } from '../../model/approval/plan-document.ts';
import { isRechecking, type Run } from '../../model/run/run.ts';
import { isRemoval } from '../../model/run/run-kind.ts';
import type { RunLine } from '../../model/run/run-line.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { runsUncommitted } from '../../model/run/uncommitted.ts';
import { buildAndStorePlan } from '../../reporting/report/build-plan-document.ts';
import { roundStatus } from '../../reporting/report/build-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import { policyIfValid } from '../../store/repositories/load-policy.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { freedStep, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';

/** Starts a round that plans with the other files, if these do not serve. Returns whether it did. */
export async function switchFiles(ports: Ports, run: Run, lines: readonly RunLine[]): Promise<boolean> {
  const files = isRechecking(run) ? undefined : await otherFiles(ports, run, lines);
  if (files === undefined) return false;
  await saveRunOrRetry(ports, run, {
    phase: 'preparing',
    round: run.round + 1,
    since: isoNow(ports.clock),
    settings: { files },
    progress: { step: freedStep(run) },
  });
  await queueStep(ports, run);
  return true;
}

async function otherFiles(ports: Ports, run: Run, lines: readonly RunLine[]): Promise<RunSettings['files']> {
  if (run.settings.files !== 'committed')
    return lines.some(runsUncommitted) && (await mayUseCommitAlone(ports, run)) ? 'committed' : undefined;
  // A release that has begun keeps its files.
  return (await hasApplied(ports, run)) || (await isAllowed(ports, run, lines)) ? undefined : 'working';
}

/** False for a plan without changes: then only the uncommitted files could be what the user means to release. Records no ruling. */
async function isAllowed(ports: Ports, run: Run, lines: readonly RunLine[]): Promise<boolean> {
  const policy = await policyIfValid(ports, run.repository);
  if (!policy || roundStatus(run, lines) === 'failed') return false;
  const plan = await buildAndStorePlan(ports, run, lines);
  const { document } = plan;
  if (!wouldWrite(document)) return false;
  const facts = await gatherFacts(ports, run, lines, document, [policy]);
  const ruling = await judgeDocument(ports, run, policy, document, facts);
  if (ruling.verdict !== 'allow') return false;
  const { objection } = (await assessPlan(ports, run, 1, plan)).findings;
  const tooNew = objection ?? (isRemoval(run.kind) ? undefined : await whyRulesAreTooNew(ports, run, document, facts));
  return (await limitRuling(ports, run, document, ruling, tooNew)).verdict === 'allow';
}
