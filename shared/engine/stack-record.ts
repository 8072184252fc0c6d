/** Records the outcome of a stack's tool job in the ledger. */
import { dropClaim, readClaim } from '../ledger/claim.ts';
import type { Entry, LedgerLine } from '../ledger/entry.ts';
import { identityHash } from '../ledger/identity.ts';
import { saveLedgerLine } from '../ledger/ledger-line.ts';
import type { RunLine } from '../run/items.ts';
import { isOpen, type ToolRecord } from '../stacks/tool-record.ts';
import type { Applying } from './applying.ts';
import { entryOf } from './evidence.ts';
import type { RunSecrets } from './run-secrets.ts';
import { untouchedEntry } from './stack-entry.ts';
import type { StackInHand } from './stack-job.ts';

export interface ApplyingStack extends Applying {
  readonly line: RunLine;
  readonly secrets: RunSecrets;
  readonly hand: StackInHand;
}

export function saveEntry({ world, scope, tenure, run, ledger, line, hand }: ApplyingStack, entry: Entry): Promise<LedgerLine> {
  const { adapter, op, needs } = line.spec;
  return saveLedgerLine(world, scope, tenure, run.id, ledger, { entries: replaced(ledger, hand, entry), adapter, op, needs });
}

function replaced(ledger: LedgerLine, hand: StackInHand, entry: Entry | undefined): Entry[] {
  const wanted = identityHash(hand.identity);
  return [...ledger.entries.filter((one) => identityHash(one) !== wanted), ...(entry ? [entry] : [])];
}

/** Reverts the entry after a job that wrote nothing. If the stack was new in this run, removes its entry and claim. */
export async function recordNothing(job: ApplyingStack, record: ToolRecord | undefined): Promise<void> {
  const { world, scope, run, line, hand } = job;
  const isNew = (entry: Entry) => entry.run === run.id && entry.cleanAt === undefined && entry.updatedBy === undefined;
  const entry = entryOf(job.ledger, hand.identity);
  const claim = entry && isNew(entry) ? await readClaim(world, hand.identity) : undefined;
  await recordEnd(job, record, (one) => (isNew(one) ? undefined : untouchedEntry(one)));
  if (claim?.scope === scope && claim.line === line.spec.id) await dropClaim(world, hand.identity, claim);
}

/**
 * Updates the entry and closes the job record in one atomic write, even when the deadline is near.
 * @param next returns the new entry, or undefined to remove it.
 */
export async function recordEnd(
  { world, scope, tenure, run, ledger, hand }: ApplyingStack,
  record: ToolRecord | undefined,
  next: (entry: Entry) => Entry | undefined,
): Promise<void> {
  const entry = entryOf(ledger, hand.identity);
  const entries = entry ? { entries: replaced(ledger, hand, next(entry)) } : {};
  const external = record && isOpen(record) ? { external: { ...record, ended: world.clock.now() } } : {};
  if (Object.keys(entries).length === 0 && Object.keys(external).length === 0 && !ledger.left) return;
  await saveLedgerLine(world, scope, tenure, run.id, ledger, { ...entries, ...external, ...(ledger.left ? { left: null } : {}) });
}
