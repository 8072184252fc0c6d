/**
 * In a store with roles, production and a preview cannot swap one item. Each writes its own claim, then reads the
 * other's (P16):
 *
 *     production:  claim ─▶ wait while a preview's claim is marked ─▶ read the provider again ─▶ write
 *     preview:     mark its claim ─▶ give way if production has one ─▶ write
 *
 * No preview starts a write after production's claim. So the wait ends one job's time later, whatever a mark says.
 */

import { entryOf } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import { longestJobMs } from '../../runtime/longest-job.ts';
import { dropClaim, isSameHolder, readClaim, takeClaim } from '../../store/lease/claim.ts';
import { isPreviewWriting, isProductionSide } from '../../store/lease/preview-holders.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { ApplyContext, EvaluatedResource } from '../inspect/ownership/context.ts';
import { idleLines } from './record-uses.ts';

/** Of the resources that the line is about to claim, those that are new to production. */
export const newToProduction = (job: ApplyContext, resources: readonly EvaluatedResource[]): EvaluatedResource[] =>
  isProductionSide(job.ports.table)
    ? resources.filter(({ ownership, change }) => !ownership.entry && !job.cleared?.includes(change.key))
    : [];

/** Claims the resources. Returns why the line must wait, or undefined if no preview can write to them any more. */
export async function claimBeforePreviews(
  job: ApplyContext,
  resources: readonly EvaluatedResource[],
): Promise<string | undefined> {
  const { ports, run, scope, line, guard } = job;
  let busy: string | undefined;
  for (const { identity, ownership, change } of resources) {
    const earlier = ownership.owner.by === 'us' ? ownership.claim?.writing : undefined;
    const writing = earlier?.run === run.id ? earlier : { run: run.id, until: ports.clock.now() + longestJobMs(ports) };
    guard.beforeWrite(ports.timing.storeTimeout);
    await takeClaim(ports, identity, scope, line.spec.id, idleLines(job), writing);
    const now = ports.clock.now();
    // mutation-point: sides.wait-for-preview
    if (now <= writing.until && (await isPreviewWriting(ports.table, identity, now - 2 * ports.timing.skew)))
      busy = `a preview is changing ${change.label}`;
  }
  return busy;
}

/** Gives back the claims that the line did not use, so that a preview keeps what it has. */
export async function dropUnusedClaims({ ports, scope, line }: ApplyContext, identities: Identity[]): Promise<void> {
  const ledger = await readLedgerLine(ports.table, scope, line.spec.id);
  for (const identity of identities.filter((one) => !entryOf(ledger, one))) {
    const claim = await readClaim(ports, identity);
    if (claim && !claim.users && isSameHolder(claim, { scope, line: line.spec.id }))
      await dropClaim(ports, identity, claim);
  }
}
