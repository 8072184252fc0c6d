import { type Entry, type HeldLease, isIntent, type LedgerLine, type UndoOutcome } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { Remembered } from '../../model/op/resource.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { Run } from '../../model/run/run.ts';
import type { Deadline } from '../../runtime/deadline.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { dropClaim, readClaim, takeClaim } from '../../store/lease/claim.ts';
import { saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { EvaluatedResource } from '../inspect/ownership/context.ts';
import { matchesIntent } from '../inspect/ownership/evaluate-resource.ts';
import type { Attempt } from '../inspect/ownership/parent.ts';
import { storableIdAndLabel } from '../values/secret-in-identity.ts';

/** Context for working on a ledger line without the plan file, as rollback, destroy and finalization do. */
export interface LedgerContext {
  readonly ports: WorkerPorts;
  readonly run: Run;
  readonly scope: string;
  readonly lease: HeldLease;
  readonly guard: Deadline;
  readonly ledger: LedgerLine;
  /** Binds an entry's op to the provider block recorded in the entry. */
  readonly callOf: (entry: Entry) => Promise<{ op: Op; call: OpCall }>;
  /** Holder for parent locks. Read-only callers omit it. */
  readonly attempt?: Attempt;
}

export type LedgerUpdateContext = Pick<LedgerContext, 'ports' | 'run' | 'scope' | 'lease' | 'ledger'>;

/**
 * Resolves a line's intents by claiming and looking up each resource (P4). A resource that we created is recorded. Any other resource
 * is reported as kept, and only the intent is dropped. If nothing exists, the intent is dropped and then the claim. Returns the updated line.
 * @throws LockkeeperError if the provider is unavailable. The intent stays for the next run.
 */
export async function resolveIntents(
  context: LedgerContext,
  only: (entry: Entry) => boolean = () => true,
): Promise<LedgerLine> {
  let { ledger } = context;
  for (const entry of ledger.entries.filter((one) => isIntent(one) && only(one))) {
    ledger = await resolveIntent({ ...context, ledger }, entry);
  }
  return ledger;
}

async function resolveIntent(context: LedgerContext, intent: Entry): Promise<LedgerLine> {
  const { ports, scope, ledger, guard } = context;
  guard.beforeWrite(ports.timing.storeTimeout);
  // mutation-point: intent.take-claim
  const claim = await takeClaim(ports, intent, scope, ledger.line);
  if (!claim.ours) return replaceEntry(context, intent, undefined);
  const { op, call } = await context.callOf(intent);
  const live = await op.lookup(toLookupTarget({ ...intent, id: undefined }), call);
  const found = live && fingerprint(ports.keys.fingerprint, live.hash);
  // mutation-point: intent.deadline
  guard.beforeWrite(ports.timing.storeTimeout);
  if (live && found && matchesIntent(intent, live, found)) {
    const { expectedFingerprint: _expected, begunAt: _begunAt, ...kept } = intent;
    return replaceEntry(context, intent, {
      ...kept,
      ...storableIdAndLabel(ports, live),
      fingerprint: found,
      createdBy: 'lockkeeper',
    });
  }
  const earlier = previousUndoOutcome(context);
  const kept = [...earlier.kept, `${intent.label} (not known to be the one that Lockkeeper began to create)`];
  const without = await replaceEntry(context, intent, undefined, live && { ...earlier, kept });
  // mutation-point: intent.drop-claim
  if (!live) await dropClaim(ports, intent, { scope, line: ledger.line, writeId: claim.writeId });
  return without;
}

type LookupKey = Pick<Entry, 'key' | 'recall'> & { readonly id?: string | undefined };

export function toLookupTarget({ key, id, recall }: LookupKey): Remembered {
  return { key, ...(id !== undefined && { id }), ...(recall && { recall }) };
}

/** The outcome stored by earlier attempts and rounds of this run. */
export function previousUndoOutcome({
  run,
  ledger: { undoOutcome },
}: Pick<LedgerContext, 'run' | 'ledger'>): UndoOutcome {
  if (undoOutcome?.run !== run.id) return { destroyed: [], kept: [], changedOutside: [] };
  const { run: _run, ...lists } = undoOutcome;
  return lists;
}

/** The warnings of an outcome, with more. Empty if there are none. */
export function moreWarnings(earlier: UndoOutcome, more: readonly string[] = []): Pick<UndoOutcome, 'warnings'> {
  return more.length === 0 ? {} : { warnings: [...new Set([...(earlier.warnings ?? []), ...more])] };
}

/** Such warnings as a field of the line's result. */
export const removalWarnings = (messages: readonly string[] = []): Pick<LineResult, 'warnings'> =>
  messages.length === 0 ? {} : { warnings: messages.map((message) => ({ code: 'TOOL_WARNING', message })) };

/** Replaces or removes one entry. Stores `outcome` in the same write, so that it can still be reported after a crash. */
export async function replaceEntry(
  context: LedgerUpdateContext,
  entry: Identity,
  next: Entry | undefined,
  outcome?: UndoOutcome,
): Promise<LedgerLine> {
  const { ports, run, scope, lease, ledger } = context;
  const wanted = identityHash(entry);
  const entries = ledger.entries.flatMap((one) => (identityHash(one) === wanted ? (next ? [next] : []) : [one]));
  const undone = outcome && { undoOutcome: { ...outcome, run: run.id } };
  return saveLedgerLine(ports, scope, lease, run.id, ledger, { entries, ...undone });
}

/** Removes the intent of a create that the provider definitely rejected, then releases its claim. */
export async function dropIntent(context: LedgerUpdateContext, { identity }: EvaluatedResource): Promise<void> {
  const { ports, scope } = context;
  const claim = await readClaim(ports, identity);
  const ledger = await replaceEntry(context, identity, undefined);
  if (claim?.scope === scope && claim.line === ledger.line) await dropClaim(ports, identity, claim);
}
