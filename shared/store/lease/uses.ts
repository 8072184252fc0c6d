/** Who else holds a resource, and how ownership passes between holders (P10). */

import { canonicalJson } from '../../json/canonical-json.ts';
import type { PathEffect } from '../../model/approval/effect.ts';
import { type Entry, entryOf, type LedgerLine } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { environmentsOf, type Run } from '../../model/run/run.ts';
import { protectedIn } from '../../model/run/run-settings.ts';
import { mainScope } from '../../plan/scope.ts';
import { alwaysProtected } from '../../policy/policy.ts';
import type { Table } from '../../ports/table.ts';
import { scopeAddress } from '../../table/keys.ts';
import { inBatches } from '../../table/write.ts';
import { readLedgerLine } from '../ledger/ledger-line.ts';
import { readIntactLine } from '../runs/run-store.ts';
import { type Claim, type Holder, readClaim } from './claim.ts';
import type { LeasePorts } from './lease.ts';
import { readPreviewHolders } from './preview-holders.ts';

/**
 * How well a line is protected. A resource's ownership passes only to a line of equal or higher rank.
 * - 2: the line is in a protected environment and on the default branch, such as production.
 * - 1: it is in a protected environment, on another branch or a pull request.
 * - 0: it needs no approval, such as a preview.
 */
type Rank = 0 | 1 | 2;

/** A holder whose ledger has the resource. */
export interface Peer extends Holder {
  readonly rank: Rank;
  /** It is on the previews' side of the store, so production's claim never lists it or passes to it (P16). */
  readonly isAcrossSides?: true;
}

const rankIn = (scope: string, isProtected: boolean): Rank => (!isProtected ? 0 : scope === mainScope ? 2 : 1);

/** The rank of one of the run's own lines, by current policy. */
export const ownRank = (run: Run, line: Pick<LedgerLine, 'writes' | 'wrote'>): Rank =>
  rankIn(
    run.scope,
    environmentsOf(run, line).some((name) => name === alwaysProtected || protectedIn(run.settings).includes(name)),
  );

type PolicyOfRun = Pick<Run, 'repository' | 'settings'>;

/** A line of the run's repository also counts as protected if policy has protected its environment since the line last ran. */
export function rankOf(scope: string, line: LedgerLine | undefined, run?: PolicyOfRun): Rank {
  const address = scopeAddress(scope);
  const names = [
    alwaysProtected,
    ...((run?.repository.id === address.repository && run.settings.protectedEnvironments) || []),
  ];
  return rankIn(
    address.scope,
    line?.protected === true || environmentsOf(address, line ?? {}).some((name) => names.includes(name)),
  );
}

/** The claim's users, highest rank first. A user whose ledger no longer has the resource is gone, and is left out. */
export async function readUsers(
  table: Table,
  run: PolicyOfRun,
  identity: Identity,
  { users = [] }: Pick<Claim, 'users'>,
): Promise<Peer[]> {
  const found = await inBatches(users, async ({ scope, line }): Promise<Peer[]> => {
    const ledger = await readLedgerLine(table, scope, line);
    return entryOf(ledger, identity) ? [{ scope, line, rank: rankOf(scope, ledger, run) }] : [];
  });
  const previews = (await readPreviewHolders(table, identity)).map(
    (holder): Peer => ({ ...holder, rank: 0, isAcrossSides: true }),
  );
  return [...found.flat(), ...previews].sort((a, b) => b.rank - a.rank);
}

/** Whether the owner's job may still write to the resource. The wait for it is bounded, so two runs cannot block each other. */
export async function isBeingWritten({ table, clock, timing }: LeasePorts, { writing, line }: Claim): Promise<boolean> {
  if (!writing || clock.now() > writing.until + 2 * timing.skew) return false;
  return (await readIntactLine(table, writing.run, line))?.result === undefined;
}

/** The part of an owner's entry that the next owner needs. The rest describes the former owner's runs and plan. */
export function handedEntry<E extends Entry>(entry: E): E {
  const {
    orphan: _orphan,
    previous: _previous,
    replaces: _replaces,
    takenFrom: _takenFrom,
    deletedThough: _deletedThough,
    redeployDue: _redeployDue,
    redeployAfter: _redeployAfter,
    use: _use,
    ...handed
  } = entry;
  return handed as E;
}

/**
 * The owner's view of a resource: what it was handed, with the credentials and removal settings of its own line.
 * A use that became the owner without being handed an entry does not know who created the resource, and counts as adopted.
 */
export function ownedEntry<E extends Entry | undefined>(own: E, { handed }: Claim): E {
  if (!own) return own;
  const { use: _use, ...recorded } = own;
  if (!handed) return recorded as E;
  const { provider, sequence, orphan, recipe, recall, fingerprint } = own;
  const { recipe: _recipe, ...inherited } = handed;
  // The fingerprint covers the fields that `recall` names, so the two stay together.
  const settings = recall &&
    canonicalJson(recall) !== canonicalJson(handed.recall ?? null) && { recall, ...(fingerprint && { fingerprint }) };
  return { ...inherited, provider, sequence, ...(orphan && { orphan }), ...(recipe && { recipe }), ...settings } as E;
}

/** Names a holder for a reader of `run`'s report, such as `pr-7 (preview)`. */
export function holderLabel({ scope }: Holder, run: Pick<Run, 'repository' | 'plan'>): string {
  const at = scopeAddress(scope);
  const plan = at.plan === run.plan.name ? [] : [`plan ${at.plan}`];
  const repository = at.repository === run.repository.id ? [] : [`repository ${at.repository}`];
  return `${at.scope} (${[at.environment, ...plan, ...repository].join(', ')})`;
}

export const holderLabels = (holders: readonly Holder[], run: Pick<Run, 'repository' | 'plan'>): string =>
  [...new Set(holders.map((holder) => holderLabel(holder, run)))].sort().join(', ');

/** Binds an approval to the users that it named: one that joins later makes the plan stale. */
export const userPaths = (users: readonly Holder[]): PathEffect[] =>
  [...new Set(users.map(({ scope }) => `used by ${scope}`))].sort().map((path) => ({ path }));

interface Holding {
  /** Completes a sentence about the resource, such as `belongs to main (production), which is protected`. */
  readonly protection: string | undefined;
  /** Lockkeeper created the resource, instead of adopting it. */
  readonly isCreated: boolean;
}

/** Whether a protected environment owns or uses a resource, in any plan or repository of the installation (P10). */
export async function readHolding(table: Table, run: Run, identity: Identity): Promise<Holding> {
  const claim = await readClaim({ table }, identity);
  if (!claim) return { protection: undefined, isCreated: false };
  const holders = await inBatches([claim, ...(claim.users ?? [])], async (holder: Holder) => {
    const ledger = await readLedgerLine(table, holder.scope, holder.line);
    return { holder, ledger, entry: entryOf(ledger, identity) };
  });
  const owned = ownedEntry(holders[0]?.entry, claim);
  const [protection] = holders
    // A user without an entry is gone, except that a derived use of a stack never has one.
    .filter(({ holder, entry }) => holder === claim || entry || (owned && traitsOfKind(owned).isWhole))
    .flatMap(({ holder, ledger }) => {
      const how = protectionOf(run, holder, ledger);
      return how ? `${holder === claim ? 'belongs to' : 'is used by'} ${holderLabel(holder, run)}, which ${how}` : [];
    });
  return { protection, isCreated: owned !== undefined && owned.createdBy !== 'adopted' };
}

function protectionOf(run: Run, { scope }: Holder, ledger: LedgerLine | undefined): string | undefined {
  if (rankOf(scope, ledger, run) > 0) return 'is protected';
  const { repository, environment } = scopeAddress(scope);
  // Only that repository's policy could tell, and it may have changed since the line last ran.
  return repository === run.repository.id || environment === 'preview' ? undefined : 'may be protected';
}
