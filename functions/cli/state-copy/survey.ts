/** Reads both ends, and refuses a copy that would lose or duplicate something. Writes nothing. */

import { isDeepStrictEqual } from 'node:util';
import { codedError, type LockkeeperError, usageError } from '../../../shared/errors/error.ts';
import { isJobOpen } from '../../../shared/model/iac/tool-record.ts';
import { inBatches } from '../../../shared/table/write.ts';
import { verifyPlaceKeys } from './carry-keys.ts';
import { type CopiedClaim, convertClaims, findClaimConflict } from './claims.ts';
import { hasEntries, labelOf, nameOf, readScopes, type StoredScope, sortOutForged } from './read-scopes.ts';
import { continuesChain } from './receipts.ts';
import { refuseOpenRuns } from './runs.ts';
import type { Route, Transfer } from './transfer.ts';

export interface Survey extends Transfer {
  readonly claims: readonly CopiedClaim[];
  /** Scopes that stay behind, because the preview role had no right to write them. */
  readonly forged: readonly StoredScope[];
}

/**
 * What the target's ledgers are. `own`: it manages their resources. `outdated`: they moved away earlier. `mixed`: some
 * are its own, and the others are from this copy.
 */
export type TargetLedgers = 'own' | 'outdated' | 'mixed';

/** @throws LockkeeperError RUN_NOT_OVER, STATE_CONFLICT, KEY_CHANGED, NOT_FOUND, RECEIPT_CORRUPT, RECEIPT_VERSION */
export async function surveyRoute(route: Route, ledgers: TargetLedgers): Promise<Survey> {
  const { source, target } = route;
  await refuseOpenRuns(source);
  await refuseOpenRuns(target);
  const { genuine: scopes, forged } = sortOutForged(await readScopes(source), route.isProtected);
  if (scopes.length === 0) throw nothingToCopy(route);
  await verifyPlaceKeys(source, scopes);
  await verifyPlaceKeys(target, []);
  const transfer = { ...route, scopes, existing: await readScopes(target) };
  const claims = await convertClaims(transfer);
  refuseOpenJobs(transfer);
  const conflicts = [
    ...(await inBatches(transfer.existing, (existing) => findScopeConflict(transfer, existing, ledgers))),
    ...(await inBatches(claims, async (claim) => claim.conflict ?? findClaimConflict(transfer, claim))),
  ].filter((conflict) => conflict !== undefined);
  if (conflicts.length > 0) throw conflictError(conflicts);
  return { ...transfer, claims, forged };
}

async function findScopeConflict(
  { scopes, source, target }: Transfer,
  existing: StoredScope,
  ledgers: TargetLedgers,
): Promise<string | undefined> {
  if (!hasEntries(existing)) return undefined;
  const scope = scopes.find((one) => nameOf(one) === nameOf(existing));
  if (!scope && ledgers !== 'outdated') return undefined;
  if (ledgers === 'own' && scope && isDeepStrictEqual(scope.items, existing.items))
    throw usageError(`${source.name} and ${target.name} are the same store, or one is a backup of the other.`);
  if (ledgers === 'own') return `${labelOf(existing)} already has resources in ${target.name}.`;
  if (scope && (await continuesChain(scope, existing))) return undefined;
  return `${labelOf(existing)} has left ${target.name}, but not for ${source.name}.`;
}

/** Only the source's next lease holder can stop such a job, or learn how it ended (P9). */
function refuseOpenJobs({ scopes, source }: Transfer): void {
  const scope = scopes.find(({ ledger }) => ledger.some(({ external }) => isJobOpen(external)));
  if (!scope) return;
  const message = `${labelOf(scope)} has a stack or command whose job may still be running.`;
  throw codedError('RUN_NOT_OVER', message, `Apply or destroy that scope in ${source.name}, then copy again.`);
}

const maxListed = 10;

export function conflictError(conflicts: readonly string[]): LockkeeperError {
  const more = conflicts.length > maxListed ? [`There are ${conflicts.length - maxListed} more.`] : [];
  return codedError('STATE_CONFLICT', [...conflicts.slice(0, maxListed), ...more].join(' '));
}

const nothingToCopy = ({ source: { name, repository } }: Route): LockkeeperError =>
  codedError(
    'NOT_FOUND',
    `There is no state of ${repository.owner}/${repository.name} in ${name}.`,
    'Run the command in a clone whose remote has the address that the runs used.',
  );
