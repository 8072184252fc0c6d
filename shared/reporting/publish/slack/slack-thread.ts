import type { RunReport } from '../../../model/run/report.ts';
import type { Run, RunWithRequest } from '../../../model/run/run.ts';
import { everyApprover } from '../../../policy/every-approver.ts';
import type { Chat, ChatMessageRef } from '../../../ports/chat.ts';
import { linkedMessage } from '../../../render/slack/console-links.ts';
import { reminder, stalePlanReply } from '../../../render/slack/replies.ts';
import { approvalPage, type ConsolePage, inConsole } from '../../../render/text/console-page.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readApprovalRequest } from '../../../store/approvals/approval-request.ts';
import { readDecisions } from '../../../store/approvals/decision.ts';
import { readStaleRecords } from '../../../store/approvals/stale-plans.ts';
import { loadPolicy } from '../../../store/repositories/load-policy.ts';
import { blockIdOf, postOnce, readPosted } from '../../../store/runs/post-once.ts';

/** Tells the previous plan's approvers what changed, in the card's thread. */
export async function postPlanChangedReply(
  ports: Pick<Ports, 'codeHost' | 'table' | 'clock' | 'ids' | 'timing' | 'consoleUrl'>,
  chat: Chat,
  run: RunWithRequest,
  place: ChatMessageRef,
  report: RunReport,
): Promise<void> {
  const { q, digest } = run.approval.request;
  const stop = (await readStaleRecords(ports, run.id)).findLast(({ replanned }) => replanned === digest);
  const purpose = `moved-${q}`;
  if (q === 1 || !stop || (await readPosted(ports, run, purpose))?.ts !== undefined) return;
  const deciders = await previousDeciders(ports, run, stop.approved, q - 1);
  const reply = stalePlanReply(blockIdOf(run, purpose), stop, report, deciders);
  await postOnce(ports, chat, run, purpose, place.channel, linkedMessage(reply, pageOf(ports, run)), place.ts);
}

const pageOf = (ports: Pick<Ports, 'consoleUrl'>, run: RunWithRequest): ConsolePage | undefined =>
  approvalPage(inConsole(ports, run.repository), run.approval.request.digest, run.settings.channels);

/** Returns Slack ids where policy maps them, otherwise GitHub logins. */
async function previousDeciders(
  ports: Pick<Ports, 'codeHost' | 'table' | 'timing'>,
  run: Run,
  digest: string,
  q: number,
): Promise<string[]> {
  const decisions = await readDecisions(ports.table, { digest, run: run.id, q });
  if (decisions.length === 0) return [];
  const policy = await loadPolicy(ports, run.repository);
  const known = everyApprover(policy);
  const idOf = (login: string) =>
    known.find(({ github, slack }) => slack !== undefined && github.toLowerCase() === login.toLowerCase())?.slack;
  const nameOf = ({ person }: (typeof decisions)[number]): string =>
    (person.through === 'slack' ? person.principal : undefined) ?? idOf(person.name) ?? person.name;
  return [...new Set(decisions.map(nameOf))];
}

/** Fractions of the approval period at which to remind. If both have passed, only the later reminder is sent. */
const reminders = [
  { part: 0.9, purpose: 'late' },
  { part: 0.5, purpose: 'half' },
] as const;

export async function postReminder(
  ports: Pick<Ports, 'table' | 'clock' | 'ids' | 'timing' | 'consoleUrl'>,
  chat: Chat,
  run: RunWithRequest,
  place: ChatMessageRef,
): Promise<void> {
  const { q, digest, expiresAt } = run.approval.request;
  // No reminder is needed if the plan is approved and only a freeze blocks it.
  const { partial, freeze } = run.approval;
  if (freeze?.q === q && partial?.q === q && partial.by.length >= partial.required) return;
  const request = await readApprovalRequest(ports.table, digest, run.id, q);
  if (!request) return;
  const askedAt = Date.parse(request.askedAt);
  const passed = (ports.clock.now() - askedAt) / (expiresAt - askedAt);
  const due = reminders.find(({ part }) => passed >= part);
  if (!due) return;
  const purpose = `${due.purpose}-${q}`;
  const reply = reminder(blockIdOf(run, purpose), expiresAt, run.settings.slack?.mention);
  await postOnce(ports, chat, run, purpose, place.channel, linkedMessage(reply, pageOf(ports, run)), place.ts);
}
