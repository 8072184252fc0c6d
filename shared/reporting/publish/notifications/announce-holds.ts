import { definedFields } from '../../../json/defined-fields.ts';
import type { Hold } from '../../../model/approval/hold.ts';
import { factsOfHold } from '../../../model/run/status/release-hold.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { type HoldNoticePorts, showHoldNotice } from '../slack/slack-hold.ts';
import { type AnnouncePorts, publishEvent } from './announce.ts';

/** Tells the bus and Slack that these holds were set, voted on or lifted. Safe to repeat (P12). */
export async function announceHolds(
  ports: AnnouncePorts & HoldNoticePorts,
  repository: Repository,
  holds: readonly Hold[],
): Promise<void> {
  for (const hold of holds) await publishHoldEvent(ports, repository, hold);
  for (const { environment, id } of new Map(holds.map((hold) => [`${hold.id} ${hold.environment}`, hold])).values())
    await showHoldNotice(ports, repository, { environment, id });
}

/** A vote that does not lift the hold has no event. */
async function publishHoldEvent(ports: AnnouncePorts, repository: Repository, hold: Hold): Promise<void> {
  const { id, plan, environment, scope, state, votes, lifted } = hold;
  const about = {
    repository: { id: repository.id, owner: repository.owner, name: repository.name },
    plan,
    environment,
    scope,
  };
  const fields = { hold: id, ...factsOfHold(hold) };
  const identity = [repository.id, plan, environment, id];
  if (state === 'active' && votes.length === 0)
    await publishEvent(ports, repository, 'hold.set', identity, about, fields);
  if (state !== 'ended' || !lifted) return;
  const end = { liftedAt: lifted.at, liftedBy: lifted.by, ...definedFields({ liftedByRun: lifted.run }) };
  await publishEvent(ports, repository, 'hold.lifted', identity, about, { ...fields, ...end });
}
