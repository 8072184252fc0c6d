/** Says why a run has not released its commit. Uses only stored state, because the CLI cannot ask GitHub. */

import { type Step } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { hasCode } from '../../errors/error.ts';
import type { Approvals } from '../../model/approval/approvals.ts';
import type { Freeze } from '../../model/approval/freeze.ts';
import { hasEnded, isAwaitingApproval, isWaitingForEvent, phaseLabels } from '../../model/phase/phase.ts';
import { checkWaitOf } from '../../model/run/check-wait.ts';
import type { Wait, WaitReason } from '../../model/run/environment-status.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run, RunWithRequest } from '../../model/run/run.ts';
import { ruleNames } from '../../render/text/approval-text.ts';
import { checkWaitText } from '../../render/text/check-wait.ts';
import { count, sentence } from '../../render/text/labels.ts';
import { runAhead } from '../../render/text/lock-waits.ts';
import { failedLines, outcomeOf } from '../../render/text/outcome.ts';
import type { Ports } from '../../runtime/ports.ts';
import { findActiveFreeze, freezeText } from '../../store/freezes/active-freeze.ts';
import { noEnd } from '../../store/freezes/freeze.ts';
import { readCurrentReport } from '../../store/runs/reports.ts';

export type StatusPorts = Pick<Ports, 'table' | 'objects' | 'clock' | 'mode'>;

export async function waitsOf(ports: StatusPorts, run: Run): Promise<Wait[]> {
  if (hasEnded(run)) return [stoppedWait(run, await findReport(ports, run))];
  if (isAwaitingApproval(run)) return approvalWaits(run, await findActiveFreeze(ports, run), ports);
  if (isWaitingForEvent(run)) return [eventWait(await findReport(ports, run))];
  const checks = checkWaitOf(run);
  if (checks) return [{ reason: 'checks', text: checkWaitText(checks) }];
  const reason = run.phase === 'preparing' || run.phase === 'planning' ? 'planning' : 'applying';
  const ahead = runAhead(run);
  return [
    { reason, text: ahead ? `Waits for ${ahead}, which holds the lease.` : `The run is ${phaseLabels[run.phase]}.` },
  ];
}

export const freezeWait = (freeze: Freeze): Wait => ({
  reason: freeze.window ? 'window' : 'freeze',
  text: freezeText(freeze),
  ...(freeze.until !== noEnd && { until: freeze.until }),
});

function approvalWaits(
  { id, environment, approval, settings }: RunWithRequest,
  freeze: Freeze | undefined,
  ports: StatusPorts,
): Wait[] {
  const { hasTimers, runsInJobs, countsApprovals } = modeOf(ports);
  const evaluated = approval.partial?.q === approval.request.q ? approval.partial : undefined;
  const { by, required, allowedBy, waitsFor }: Approvals = evaluated ?? { by: [], required: settings.required ?? 1 };
  const approved = by.length > 0 ? ` Approved by ${by.join(', ')}.` : '';
  const given = allowedBy ? ` Allowed by ${ruleNames(allowedBy)}.` : approved;
  const frozen = freeze && freezeWait(freeze);
  if (by.length >= required) {
    const resumes = hasTimers ? !frozen && 'The run is about to resume.' : 'Nothing resumes the run by itself.';
    const retry: Step = {
      verb: 'retry',
      run: id,
      scope: { environment },
      when: frozen && 'After that',
      to: 'resume it',
    };
    const text = [frozen?.text, given.trim(), resumes].filter(Boolean).join(' ');
    return [{ reason: 'applying', ...frozen, text, ...(!hasTimers && { advice: [retry] }) }];
  }
  const needs = (waitsFor ?? [{ missing: required - by.length }]).map(({ missing, approvers, rule }) => {
    const approvals = count(missing, by.length > 0 ? 'more approval' : 'approval');
    const cause = rule === undefined ? '' : ` (${ruleNames([rule])})`;
    const listed = approvers ?? settings.approvers;
    return `${approvals} from ${runsInJobs && !listed ? 'whoever the CI host allows' : approversText(listed)}${cause}`;
  });
  const text = countsApprovals
    ? `Needs ${needs.join(', and ')}.${given}`
    : 'Needs approval. In a local run, yours is enough.';
  return [{ reason: 'approval', text }, ...(frozen ? [frozen] : [])];
}

const alternatives = new Intl.ListFormat('en', { type: 'disjunction' });

function approversText(approvers: readonly string[] | undefined): string {
  if (approvers === undefined) return 'repository maintainers';
  return approvers.length === 0 ? 'an approver, but lockkeeper.yaml lists none' : alternatives.format(approvers);
}

function eventWait(report: RunReport | undefined): Wait {
  const events = (report?.lines ?? []).flatMap(({ id, status, manual, waitingFor }) => {
    if (status !== 'waiting') return [];
    if (manual) return [`the manual step “${manual.title}” (${id})`];
    return waitingFor === undefined ? [] : [`${waitingFor} (${id})`];
  });
  return { reason: 'event', text: `Waits for ${events.join(', ') || 'an event'}.` };
}

function stoppedWait(run: Run, report: RunReport | undefined): Wait {
  const problem = run.progress.problem ?? (report && failedLines(report)[0]?.problem);
  const rejections = (report?.decisions ?? []).filter(({ verdict }) => verdict === 'reject');
  const details = [
    ...rejections.map(({ person, reason }) => `${person} rejected it${reason ? `: ${reason}` : ''}`),
    ...(problem ? [pastText(problem)] : []),
  ];
  const title = report ? outcomeOf(report).title : `The run ended as ${run.outcome}`;
  return { reason: stopReason(run), text: [title, ...details].map(sentence).join(' ') };
}

/** The freeze may have ended since, or the branch moved on. */
function pastText({ code, message }: Problem): string {
  if (code === 'FROZEN') return `At that time: ${message} The run needs a retry after that`;
  return code === 'SUPERSEDED' ? `At that time: ${message}` : message;
}

function stopReason({ outcome, progress }: Run): WaitReason {
  if (progress.problem?.code === 'RULE_DENIED') return 'denied';
  return outcome === 'rejected' || outcome === 'expired' || outcome === 'cancelled' ? outcome : 'failed';
}

/** Reports expire, and the run item says enough without one. */
async function findReport(ports: StatusPorts, run: Run): Promise<RunReport | undefined> {
  try {
    return await readCurrentReport(ports, run);
  } catch (error) {
    if (hasCode(error, 'RECEIPT_CORRUPT')) return undefined;
    throw error;
  }
}
