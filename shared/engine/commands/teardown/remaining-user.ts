/** `destroy` never runs against a resource that another scope or plan keeps using (P10). */

import type { CommandEntry, Teardown } from '../../../model/ledger/command-entry.ts';
import { type Entry, entryOf } from '../../../model/ledger/entry.ts';
import type { Identity } from '../../../model/ledger/identity.ts';
import { possibleTeardowns, resourcesUsedBy } from '../../../model/ledger/teardown.ts';
import { type Holder, readClaim } from '../../../store/lease/claim.ts';
import { holderLabel, rankOf, readUsers } from '../../../store/lease/uses.ts';
import { readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { scopeAddress } from '../../../table/keys.ts';
import { inBatches } from '../../../table/write.ts';
import type { HoldContext } from '../../remove/release.ts';

/** A line that still needs what a `destroy` command may remove. */
export interface RemainingUser extends Holder {
  /** The `sequence` of its entry, which survives a rename. */
  readonly sequence: string;
  /** Such as `Neon branch reports is still used by pr-7 (preview)`. */
  readonly why: string;
  /** It has the same repository, environment and protection, so it may run the command with its own secrets and role. */
  readonly mayInherit: boolean;
}

/** Prefers a user that cannot inherit the teardowns: it blocks them either way, so a hand-over would only delay saying so. */
export async function findResourceUser(
  context: HoldContext,
  teardowns: readonly Teardown[],
): Promise<RemainingUser | undefined> {
  const used = teardowns
    .flatMap(resourcesUsedBy)
    .flatMap(({ adapter, account, keys, by }) => keys.map((key) => ({ identity: { adapter, account, key }, by })));
  const distinct = [...new Map(used.map((use) => [JSON.stringify(use), use])).values()];
  const found = await inBatches(distinct, async ({ identity, by }) =>
    // A preview often names something of production, such as a bucket, without being able to change it.
    (await usersOf(context, identity)).filter(({ mayInherit }) => mayInherit || by === 'credentials'),
  );
  const users = found.flat();
  return users.find(({ mayInherit }) => !mayInherit) ?? users[0];
}

/** Holders of a lower rank do not count, because the resource does not stay for them. */
async function usersOf({ ports, run, scope, ledger }: HoldContext, identity: Identity): Promise<RemainingUser[]> {
  const claim = await readClaim(ports, identity);
  if (!claim) return [];
  const others = [claim, ...(claim.users ?? [])].filter((holder) => holder.scope !== scope);
  const ownRank = rankOf(scope, ledger, run);
  const peers = await readUsers(ports.table, run, identity, { users: others });
  const users: RemainingUser[] = [];
  for (const peer of peers.filter(({ rank, isAcrossSides }) => rank >= ownRank && !isAcrossSides)) {
    const entry = entryOf(await readLedgerLine(ports.table, peer.scope, peer.line), identity);
    if (!entry) continue;
    const { repository, environment } = scopeAddress(peer.scope);
    users.push({
      scope: peer.scope,
      line: peer.line,
      sequence: entry.sequence,
      why: `${entry.label} is still used by ${holderLabel(peer, run)}`,
      mayInherit: peer.rank === ownRank && repository === run.repository.id && environment === run.environment,
    });
  }
  return users;
}

/** For a plan: why the entry's `destroy` command will never run. */
export async function whyNotDestroyed(context: HoldContext, entry: CommandEntry): Promise<string | undefined> {
  const user = await findResourceUser(context, possibleTeardowns(entry.record));
  return user && !user.mayInherit ? notRunNote(entry, user) : undefined;
}

/** For a report's list of what stays. */
export const notRunNote = ({ label }: Entry, { why, mayInherit }: Pick<RemainingUser, 'why' | 'mayInherit'>): string =>
  `${label}: its destroy command was not run, because ${why}. ${mayInherit ? 'It runs when that is removed' : 'Remove by hand what it made'}`;
