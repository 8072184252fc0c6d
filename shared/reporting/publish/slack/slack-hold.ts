/** Slack's messages about holds and soaks. They go through the outbox, because no run would repeat a failed post. */

import { commandOf } from '../../../advice/command.ts';
import { readerAt } from '../../../advice/reader.ts';
import { say } from '../../../advice/sentences.ts';
import { failedRequest } from '../../../errors/details.ts';
import { unlessUnreadable } from '../../../errors/error.ts';
import { sha256 } from '../../../json/sha256.ts';
import { type Hold, isActive } from '../../../model/approval/hold.ts';
import type { Policy } from '../../../model/config/policy.ts';
import { type Candidate, soakEnd } from '../../../model/promotion/promotion.ts';
import { mainScope } from '../../../plan/scope.ts';
import { channelsOf, environmentPolicy, isProtected, slackOf } from '../../../policy/policy.ts';
import { downstreamOf, isPushed, protectedFrom } from '../../../policy/promotion.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { linkedMessage } from '../../../render/slack/console-links.ts';
import {
  holdNotice,
  leadingHold,
  liftedNotice,
  type SoakNotice,
  soakNotice,
} from '../../../render/slack/hold-notice.ts';
import { holdEffectText, holdStep, liftingAdvice, liveAdvice } from '../../../render/text/approval/hold-commands.ts';
import { consolePage, inConsole } from '../../../render/text/console-page.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { listHolds } from '../../../store/holds/holds.ts';
import { loadPolicy } from '../../../store/repositories/load-policy.ts';
import { blockIdOf, cardPurpose, postOnce, readPosted } from '../../../store/runs/post-once.ts';
import { noticeOutboxKey } from '../../../table/outbox-keys.ts';
import { readLink } from '../../status/read-link.ts';
import { type OutboxItem, type OutboxPorts, submit } from '../outbox/outbox.ts';
import { unlessSlackIsOff } from '../outbox/published.ts';

export type HoldNoticePorts = OutboxPorts & Pick<Ports, 'chat'>;

export interface HoldItem extends OutboxItem {
  readonly hold: Pick<Hold, 'environment' | 'id'>;
}

export interface SoakItem extends OutboxItem {
  readonly soak: Pick<SoakNotice, 'candidate' | 'to' | 'hasButton'> & {
    readonly channel: string;
    /** The run that applied the commit. Older versions did not store it. */
    readonly run?: string;
  };
}

/** Stands for a run in the keys of the posted messages. */
const ownerOf = (kind: string, ...parts: readonly string[]): { readonly id: string } => ({
  id: `${kind}-${sha256(JSON.stringify(parts)).slice(0, 32)}`,
});

const acceptsSlack = (policy: Policy, environment: string): boolean =>
  channelsOf(policy, [environment])?.includes('slack') ?? true;

/** Posts the hold's message or brings it up to date. Slack's errors are logged, and the post is repeated later. */
export async function showHoldNotice(
  ports: HoldNoticePorts,
  repository: Repository,
  hold: HoldItem['hold'],
): Promise<void> {
  if (!ports.chat || !ports.codeHost.channels) return;
  const key = noticeOutboxKey(repository.id, ownerOf('hold', repository.id, hold.environment, hold.id).id);
  const request = { type: 'hold' as const, repository, hold };
  await submit(ports, key, async () => request, sendHoldNotice);
}

/** Shows the holds as they are now, so a late send never brings back an earlier state. */
export async function sendHoldNotice(ports: HoldNoticePorts, item: HoldItem): Promise<Partial<HoldItem>> {
  const { repository } = item;
  const { environment, id } = item.hold;
  const { chat } = ports;
  const policy = await loadPolicy(ports, repository);
  const channel = slackOf(policy, [environment, 'production'])?.channel;
  const all = (await listHolds(ports.table, repository.id, environment)).filter(
    (hold) =>
      hold.id === id && hold.state !== 'dormant' && (hold.scope === mainScope || isProtected(policy, environment)),
  );
  // A renamed plan's hold has been copied to its new name.
  const current = all.filter(({ plan }) => policy.plans.some(({ name }) => name === plan));
  const [first, ...others] = current.length > 0 ? current : all;
  if (!chat || channel === undefined || !first) return {};
  const owner = ownerOf('hold', repository.id, environment, id);
  const holds = [first, ...others] as const;
  const notice = (purpose: string) => ({ id: blockIdOf(owner, purpose), repository, holds });
  const active = holds.find(isActive);
  const text = say(
    readerAt(ports, 'slack'),
    holdEffectText(policy, environment),
    ...liveAdvice(policy, leadingHold(holds)),
    ...liftingAdvice(policy, active ?? first),
  );
  const { cause } = leadingHold(holds);
  const page = consolePage(inConsole(ports, repository), 'run' in cause ? cause.run : undefined);
  const shown = linkedMessage(holdNotice(notice('set'), { text, hasButton: acceptsSlack(policy, environment) }), page);
  await unlessSlackIsOff(ports, owner, async () => {
    const known = await readPosted(ports, owner, 'set');
    const thread = await threadOf(ports, first, channel);
    if (!active)
      await postOnce(
        ports,
        chat,
        owner,
        'lifted',
        channel,
        linkedMessage(liftedNotice(notice('lifted')), page),
        thread,
      );
    if (!active && !known) return;
    const place = await postOnce(ports, chat, owner, 'set', channel, shown, thread);
    if (known) await chat.update(place, shown).catch(unlessDeleted);
  });
  return {};
}

/** A rejected run's card has told the channel already, so the hold goes into its thread. */
async function threadOf(ports: HoldNoticePorts, { cause }: Hold, channel: string): Promise<string | undefined> {
  const card = cause.is === 'rejection' ? await readPosted(ports, { id: cause.run }, cardPurpose) : undefined;
  return card?.channel === channel ? card.ts : undefined;
}

function unlessDeleted(error: unknown): void {
  if (failedRequest(error).error !== 'message_not_found') throw error;
}

/** Once for each commit, tells each environment ahead that has a channel of its own. */
export async function showSoakNotices(
  ports: HoldNoticePorts & Pick<Ports, 'objects'>,
  repository: Repository,
  policy: Policy,
  { plan, environment, commit, since, soakMs, state, run }: Candidate,
): Promise<void> {
  if (!ports.chat || !ports.codeHost.channels || state !== 'soaking' || soakMs === 0) return;
  const candidate = { plan: { name: plan.name, path: plan.path }, environment, commit, since, soakMs };
  const ahead = downstreamOf(policy, environment).flatMap((next) => [next, ...protectedFrom(policy, next)]);
  for (const to of new Set(ahead)) {
    const channel = environmentPolicy(policy, to).slack?.channel;
    if (channel === undefined || !isPushed(policy, plan.name, to)) continue;
    // A hotfix may have taken it there already.
    if ((await unlessUnreadable(() => readLink(ports, { repository, plan, environment: to })))?.released === commit)
      continue;
    const soak = { candidate, to, channel, run, hasButton: acceptsSlack(policy, to) };
    const request = { type: 'soak' as const, repository, soak };
    const key = noticeOutboxKey(repository.id, soakOwner(repository, soak).id);
    await submit(ports, key, async (known) => (known ? undefined : request), sendSoakNotice);
  }
}

const soakOwner = ({ id }: Repository, { candidate, to }: SoakItem['soak']): { readonly id: string } =>
  ownerOf('soak', id, candidate.plan.name, candidate.environment, candidate.commit, to);

export async function sendSoakNotice(
  ports: HoldNoticePorts,
  { repository, soak }: SoakItem,
): Promise<Partial<SoakItem>> {
  const { chat } = ports;
  if (!chat || ports.clock.now() >= soakEnd(soak.candidate)) return {};
  const owner = soakOwner(repository, soak);
  const notice = soakNotice({
    ...soak,
    id: blockIdOf(owner, 'soak'),
    repository,
    repositoryUrl: ports.codeHost.channels?.repositoryUrl(repository) ?? '',
    command: commandOf(holdStep(soak.to), ports),
  });
  const message = linkedMessage(notice, consolePage(inConsole(ports, repository), soak.run));
  await unlessSlackIsOff(ports, owner, () => postOnce(ports, chat, owner, 'soak', soak.channel, message));
  return {};
}
