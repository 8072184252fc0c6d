import { controlFormat } from '../../../events/control/control-format.ts';
import { holdClick, rollbackClick, type SlackClick, slackClick } from '../../../events/slack-click.ts';
import { whyIgnored } from '../../approvals/evaluate-request.ts';
import { holdLateRejection } from '../../approvals/holds/unread-rejection.ts';
import { hasCode, type Problem, problemOf } from '../../errors/error.ts';
import { slackClickCodec } from '../../model/event/codec.ts';
import { hasRequest, type Run, type RunWithRequest } from '../../model/run/run.ts';
import { loginForSlackMember } from '../../policy/policy.ts';
import type { Chat } from '../../ports/chat.ts';
import { decisionRecordedText, refusalText } from '../../render/slack/replies.ts';
import { formatUtc } from '../../render/text/labels.ts';
import { refreshClickedCard } from '../../reporting/publish/slack/slack-card.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { explainClosedRequestInRun } from '../../store/approvals/closed-request.ts';
import { openRequestOf } from '../../store/approvals/find-request.ts';
import { loadPolicy, policyIfValid } from '../../store/repositories/load-policy.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { deliveryKey } from '../../table/keys.ts';
import { submitChannelDecision } from '../requests/submit-decision.ts';
import { unlessTransient } from '../requests/transient.ts';
import { otherWorkspace, replyToClick, unlinkedAccount } from './click-reply.ts';
import { closeClick } from './close-click.ts';
import { handleHoldClick, handleRollbackClick } from './environment-click.ts';

/**
 * Processes a Slack click (P6): identifies the user, records the decision and sends an ephemeral reply. The run updates the card itself.
 * Safe to repeat after a crash, although the reply may be sent twice. Transient errors retry the message, so the user lookup is never skipped.
 */
export async function clickStep(ports: Ports, id: string): Promise<void> {
  const item = await ports.table.get(deliveryKey(id));
  if (!item) return ports.log.warn('the message refers to an unknown record', { run: id });
  const { pk: _pk, sk: _sk, ...attributes } = item;
  const click =
    attributes['format'] === 2
      ? holdClick.parse(attributes)
      : attributes['format'] === 3
        ? rollbackClick.parse(attributes)
        : slackClickCodec.decode(slackClick.parse(attributes));
  if (click.status !== 'recorded') return;
  // Slack may have been disconnected since the click was stored.
  const { chat } = ports;
  if (chat && click.format === 1) await handle(ports, chat, click);
  if (chat && click.format === 2) await handleHoldClick(ports, chat, click);
  if (chat && click.format === 3) await handleRollbackClick(ports, chat, click);
  await closeClick(ports, id, 'done');
}

async function handle(ports: Ports, chat: Chat, click: SlackClick): Promise<void> {
  const refusal = await readRun(ports.table, click.approvalRequest.run).then(
    (run) => decide(ports, chat, click, run),
    (error: unknown) => refuseDamaged(ports, click, error),
  );
  if (refusal)
    ports.log.info('refused a Slack click', { delivery: click.id, run: click.approvalRequest.run, code: refusal.code });
  const text = refusal
    ? refusalText(maskProblem(ports, refusal).message)
    : decisionRecordedText(click.verdict, click.approvalRequest.digest);
  await replyToClick(ports, chat, click, text, click.approvalRequest.run);
}

/** Records the decision. Returns the reason if it is refused or does not count. */
async function decide(ports: Ports, chat: Chat, click: SlackClick, run: Run | undefined): Promise<Problem | undefined> {
  const { q, digest } = click.approvalRequest;
  if (run?.repository.id !== click.repository.id) return unknown('This approval request was not found.');
  if ((await chat.team()) !== click.team) return otherWorkspace;
  if (!hasRequest(run)) return refuseStale(ports, click, run);
  // mutation-point: slack.open-request
  const open = await openRequestOf(ports, run);
  // mutation-point: slack.match-request
  if (open?.q !== q || open.digest !== digest) return answerClosed(ports, click, run);
  if (open.expiresAt <= ports.clock.now()) return refuseExpired(ports, run, open.expiresAt);
  const policy = await orProblem(() => loadPolicy(ports, run.repository));
  if ('code' in policy) return policy;
  const name = loginForSlackMember(policy, click.user);
  if (name === undefined) return unlinkedAccount(click.user, run.repository);
  const person = { name, through: 'slack', principal: click.user } as const;
  // mutation-point: slack.record-decision
  const current = await submitChannelDecision(
    ports,
    run,
    { digest, q },
    { verdict: click.verdict, person, eventId: click.id, at: click.receivedAt },
  );
  return 'code' in current ? current : whyIgnored(ports, run, current);
}

async function answerClosed(ports: Ports, click: SlackClick, run: RunWithRequest): Promise<Problem | undefined> {
  const { verdict, user, receivedAt: at } = click;
  const mayCount = verdict === 'reject' && run.approval.request.q === click.approvalRequest.q;
  const policy = mayCount ? await policyIfValid(ports, run.repository) : undefined;
  const name = policy && loginForSlackMember(policy, user);
  const counts =
    name && (await holdLateRejection(ports, run, { verdict, at, person: { name, through: 'slack', principal: user } }));
  return counts ? undefined : refuseStale(ports, click, run);
}

/** Also wakes the run, whose step closes the card. */
async function refuseDamaged(
  ports: Ports,
  { approvalRequest, repository }: SlackClick,
  error: unknown,
): Promise<Problem> {
  if (!hasCode(error, 'RECEIPT_CORRUPT')) throw error;
  await ports.queues.control({ format: controlFormat.wake, run: approvalRequest.run, group: repository.id }, 0);
  return problemOf(error);
}

/** Also wakes the run, which may not have noticed the expiry yet. */
async function refuseExpired(ports: Pick<Ports, 'queues'>, run: Run, expiresAt: number): Promise<Problem> {
  await queueStep(ports, run);
  return unknown(`This approval request expired at ${formatUtc(expiresAt)}. The plan will not be applied.`);
}

/** Also refreshes the stale card, in case its final update was lost. */
async function refuseStale(
  ports: Ports,
  { channel, message, approvalRequest }: SlackClick,
  run: Run,
): Promise<Problem> {
  await refreshClickedCard(ports, run, { channel, ts: message });
  const explanation = await explainClosedRequestInRun(ports, run, approvalRequest.digest);
  return unknown(
    explanation ?? 'This approval request is no longer pending. See the GitHub check for the current state.',
  );
}

/** Returns policy errors and rethrows transient ones. */
async function orProblem<T extends object>(read: () => Promise<T>): Promise<T | Problem> {
  try {
    return await read();
  } catch (error) {
    const problem = unlessTransient(error);
    const message = `Plans cannot be approved or rejected until lockkeeper.yaml is fixed. ${problem.message}`;
    return { ...problem, message };
  }
}

const unknown = (message: string): Problem => ({ code: 'QUESTION_UNKNOWN', message });
