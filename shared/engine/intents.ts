import type { Tenure } from '../lease/lease.ts';
import { dropClaim, readClaim, takeClaim } from '../ledger/claim.ts';
import { type Entry, isIntent, type LedgerLine, type Told } from '../ledger/entry.ts';
import { type Identity, identityHash } from '../ledger/identity.ts';
import { saveLedgerLine } from '../ledger/ledger-line.ts';
import type { Deadline } from '../run/deadline.ts';
import type { Run } from '../run/items.ts';
import type { World } from '../run/world.ts';
import { fingerprint } from '../secrets/fingerprint.ts';
import type { Judged } from './inspecting.ts';
import { carriesOurMark } from './judge.ts';
import type { Op, OpCall, Remembered } from './op.ts';
import type { Attempt } from './parent.ts';
import { storable } from './secret-in-identity.ts';

/** Context for working on a ledger line without the plan file, as rollback, destroy and finalization do. */
export interface Holding {
  readonly world: World;
  readonly run: Run;
  readonly scope: string;
  readonly tenure: Tenure;
  readonly guard: Deadline;
  readonly ledger: LedgerLine;
  /** Binds an entry's op to the provider block recorded in the entry. */
  readonly callOf: (entry: Entry) => Promise<{ op: Op; call: OpCall }>;
  /** Holder for parent locks. Read-only callers omit it. */
  readonly attempt?: Attempt;
}

/**
 * Resolves a line's intents by claiming and looking up each resource (P4). A resource that we created is recorded. For any other resource,
 * only the intent is dropped. If nothing exists, the intent is dropped and then the claim. Returns the updated line.
 * @throws LockkeeperError if the provider is unavailable. The intent stays for the next run.
 */
export async function resolveIntents(holding: Holding, only: (entry: Entry) => boolean = () => true): Promise<LedgerLine> {
  let { ledger } = holding;
  for (const entry of ledger.entries.filter((one) => isIntent(one) && only(one))) {
    ledger = await resolveIntent({ ...holding, ledger }, entry);
  }
  return ledger;
}

async function resolveIntent(holding: Holding, intent: Entry): Promise<LedgerLine> {
  const { world, scope, ledger, guard } = holding;
  guard.beforeWrite(world.timing.storeTimeout);
  // mutation-point: intent.take-claim
  const claim = await takeClaim(world, intent, scope, ledger.line);
  if (!claim.ours) return replaceEntry(holding, intent, undefined);
  const { op, call } = await holding.callOf(intent);
  const live = await op.lookup(remembered({ ...intent, id: undefined }), call);
  const found = live && fingerprint(world.keys.fingerprint, live.hash);
  // mutation-point: intent.deadline
  guard.beforeWrite(world.timing.storeTimeout);
  if (live && found && carriesOurMark(intent, live, found)) {
    const { foretells: _foretells, begunAt: _begunAt, ...kept } = intent;
    return replaceEntry(holding, intent, { ...kept, ...storable(world, live), fingerprint: found, createdBy: 'lockkeeper' });
  }
  const without = await replaceEntry(holding, intent, undefined);
  // mutation-point: intent.drop-claim
  if (!live) await dropClaim(world, intent, { scope, line: ledger.line, writeId: claim.writeId });
  return without;
}

export const remembered = ({ key, id, recall }: Pick<Entry, 'key' | 'recall'> & { readonly id?: string | undefined }): Remembered => ({
  key,
  ...(id === undefined ? {} : { id }),
  ...(recall === undefined ? {} : { recall }),
});

/** Replaces or removes one entry. Stores `outcome` in the same write, so that it can still be reported after a crash. */
export async function replaceEntry(
  holding: Pick<Holding, 'world' | 'run' | 'scope' | 'tenure' | 'ledger'>,
  entry: Identity,
  next: Entry | undefined,
  told?: Told,
): Promise<LedgerLine> {
  const { world, run, scope, tenure, ledger } = holding;
  const wanted = identityHash(entry);
  const entries = ledger.entries.flatMap((one) => (identityHash(one) === wanted ? (next ? [next] : []) : [one]));
  return saveLedgerLine(world, scope, tenure, run.id, ledger, { entries, ...(told ? { told: { ...told, run: run.id } } : {}) });
}

/** Removes the intent of a create that the provider definitely rejected, then releases its claim. */
export async function forgetIntent(holding: Pick<Holding, 'world' | 'run' | 'scope' | 'tenure' | 'ledger'>, { identity }: Judged): Promise<void> {
  const { world, scope } = holding;
  const claim = await readClaim(world, identity);
  const ledger = await replaceEntry(holding, identity, undefined);
  if (claim?.scope === scope && claim.line === ledger.line) await dropClaim(world, identity, claim);
}
