import type { BusEventDetail } from '../../../../events/bus-events.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import type { ReportedDecision, RunReport } from '../../../model/run/report.ts';
import { reportedDecisions } from '../../../model/run/reported-decisions.ts';
import { needsNoApprover, type Run, type RunWithRequest } from '../../../model/run/run.ts';
import { type ConsumedApproval, wasApproved } from '../../../model/run/run-approval.ts';
import { channelOf } from '../../../model/run/status/decision-channel.ts';
import { runNotice } from '../../../render/notice.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { isoTime } from '../../../time/timestamps.ts';
import { withInstallationName } from '../outbox/published.ts';
import { announce } from './announce.ts';
import { type Notification, queueNotification, wantsNotification } from './notification.ts';
import { ranOutOfTime } from './run-settled.ts';

/** A run in an unprotected environment has a request only to wait for its window. */
export async function announceRequest(ports: Ports, run: RunWithRequest, report: RunReport): Promise<void> {
  if (needsNoApprover(run)) return;
  const { q, digest, expiresAt } = run.approval.request;
  const { required = 1, approvers = [] } = report.approvalRequest ?? {};
  const fields = { digest, request: q, expiresAt: isoTime(expiresAt), required, approvers: [...approvers] };
  const rules = [...(report.ruling?.allowedBy ?? [])];
  const event = await announce(ports, run, 'approval.requested', { ...fields, rules, ...overwriteFields(report) }, q);
  // A plan that rules allow waits only for a window or freeze.
  await notify(ports, run, { event, request: q }, rules.length === 0 ? report : undefined);
}

const maxOverwrites = 20;

function overwriteFields({ overwrites }: RunReport): Pick<BusEventDetail<'approval.requested'>, 'overwrites'> {
  if (!overwrites) return {};
  const resources = overwrites.slice(0, maxOverwrites).map(({ line, label, kind }) => ({ line, label, kind }));
  return { overwrites: { count: overwrites.length, resources } };
}

/** A run that resumes passes the check again, which is no new approval. */
export async function announceApproval(ports: Ports, run: Run, consumed: ConsumedApproval): Promise<void> {
  if (!wasApproved(consumed) || needsNoApprover(run) || consumed.begun) return;
  const { q, digest, allowedBy } = consumed;
  const decisions = reportedDecisions(consumed.decisions).map(decisionOf);
  const by = allowedBy ? 'rules' : 'people';
  const event = await announce(
    ports,
    run,
    'approval.approved',
    { digest, request: q, by, decisions, rules: [...(allowedBy ?? [])] },
    q,
  );
  await notify(ports, run, { event }, undefined);
}

/** Announces that a run ends because it was rejected, expired or denied. */
export async function announceRefusal(ports: Ports, run: Run, report: RunReport): Promise<void> {
  const { request } = run.approval;
  const { status, decisions = [] } = report;
  if (request && (status === 'rejected' || status === 'expired')) {
    const fields = { digest: request.digest, request: request.q, decisions: decisions.map(decisionOf) };
    const event = await announce(ports, run, `approval.${status}`, fields, request.q);
    await notify(ports, run, { event }, needsNoApprover(run) || ranOutOfTime(report) ? undefined : report);
  }
  const preview = traitsOf(run).hasReadOnlyAccess;
  if (preview ? report.ruling?.verdict === 'deny' : report.problem?.code === 'RULE_DENIED')
    await announce(ports, run, 'plan.denied', { preview, denials: [...(report.ruling?.denials ?? [])] });
}

/** @param shown what chat services are told. Without it, only webhooks get the event. */
async function notify(
  ports: Ports,
  run: Run,
  about: Pick<Notification, 'event' | 'request'>,
  shown: RunReport | undefined,
): Promise<void> {
  if (!wantsNotification(ports, run, 'approval')) return;
  const notice =
    shown && runNotice(withInstallationName(ports, run, ports.redactor.maskJson(shown)), run.request.triggeredBy);
  await queueNotification(ports, run, { ...about, topic: 'approval', notice });
}

const decisionOf = (decision: ReportedDecision): BusEventDetail<'approval.rejected'>['decisions'][number] => ({
  verdict: decision.verdict,
  person: decision.person,
  through: channelOf(decision) ?? '',
  at: decision.at,
  ...definedFields({ reason: decision.reason, from: decision.from }),
});
