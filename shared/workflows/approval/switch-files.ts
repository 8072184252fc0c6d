/**
 * A rule covers only a commit's files, while a person may approve the working tree. A local run with uncommitted files therefore plans the
 * commit alone, and goes on with that plan only if rules allow it:
 *
 *     absent ──would wait or fail──▶ committed ──not allowed──▶ working
 *
 * Most runs start at `committed`. If the commit alone changes nothing, a person may mean to release their edits, so the run goes on to
 * `working`. CI has no such edits: there it returns to `committed`, once, if only the uncommitted files keep a rule from allowing the plan.
 */

import { assessPlan } from '../../approvals/assess-plan.ts';
import { limitRuling } from '../../approvals/gate/limit-ruling.ts';
import { whyRulesAreTooNew } from '../../approvals/gate/released-rules.ts';
import { judgeDocument } from '../../approvals/judge-plan.ts';
import { hasApplied } from '../../lifecycle/finish/close-early.ts';
import { gatherFacts } from '../../lifecycle/rules/gather-facts.ts';
import { mayUseCommitAlone } from '../../lifecycle/sources/uncommitted-files.ts';
import { wouldWrite } from '../../model/approval/plan-document.ts';
import { type RunLine, runsUncommitted } from '../../model/run/lines/run-line.ts';
import { modeOf } from '../../model/run/mode.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import { isRechecking, type Run } from '../../model/run/run.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { buildAndStorePlan } from '../../reporting/report/build-plan-document.ts';
import { roundStatus } from '../../reporting/report/build-report.ts';
import type { Ports } from '../../runtime/ports.ts';
import { policyIfValid } from '../../store/repositories/load-policy.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { freedStep, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { isoNow } from '../../time/timestamps.ts';

/** Starts a round that plans with the other files, if these do not serve. Returns whether it did. */
export async function switchFiles(ports: Ports, run: Run, lines: readonly RunLine[]): Promise<boolean> {
  const settings = isRechecking(run) ? undefined : await otherFiles(ports, run, lines);
  if (settings === undefined) return false;
  await saveRunOrRetry(ports, run, {
    phase: 'preparing',
    round: run.round + 1,
    since: isoNow(ports.clock),
    settings,
    progress: { step: freedStep(run) },
  });
  await queueStep(ports, run);
  return true;
}

type Choice = Pick<RunSettings, 'files' | 'commitUnchanged'>;

async function otherFiles(ports: Ports, run: Run, lines: readonly RunLine[]): Promise<Choice | undefined> {
  const { files, commitUnchanged } = run.settings;
  if (files === undefined)
    return lines.some(runsUncommitted) && (await mayUseCommitAlone(ports, run)) ? { files: 'committed' } : undefined;
  // A release that has begun keeps its files.
  if (await hasApplied(ports, run)) return undefined;
  if (files === 'working') {
    const mayReturn = commitUnchanged && !run.approval.consumed;
    return mayReturn && (await judge(ports, run, lines)) === 'limited' ? { files: 'committed' } : undefined;
  }
  const verdict = await judge(ports, run, lines);
  if (verdict === 'allowed' || (verdict === 'unchanged' && commitUnchanged)) return undefined;
  return { files: 'working', commitUnchanged: verdict === 'unchanged' && modeOf(ports).runsInJobs };
}

/** `limited`: rules cover the plan, but something keeps them from releasing it, such as uncommitted files. Records no ruling. */
async function judge(
  ports: Ports,
  run: Run,
  lines: readonly RunLine[],
): Promise<'unchanged' | 'allowed' | 'limited' | 'uncovered'> {
  const policy = await policyIfValid(ports, run.repository);
  if (!policy || roundStatus(run, lines) === 'failed') return 'uncovered';
  const plan = await buildAndStorePlan(ports, run, lines);
  const { document } = plan;
  if (!wouldWrite(document)) return 'unchanged';
  const facts = await gatherFacts(ports, run, lines, document, [policy]);
  const ruling = await judgeDocument(ports, run, policy, document, facts);
  if (ruling.verdict !== 'allow') return 'uncovered';
  const { objection } = (await assessPlan(ports, run, 1, plan)).findings;
  const tooNew = objection ?? (isRemoval(run.kind) ? undefined : await whyRulesAreTooNew(ports, run, document, facts));
  return (await limitRuling(ports, run, document, ruling, tooNew)).verdict === 'allow' ? 'allowed' : 'limited';
}
