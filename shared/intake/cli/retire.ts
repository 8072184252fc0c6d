import type { RetireCommand } from '../../../events/retire-command.ts';
import { codedError, LockkeeperError, usageError } from '../../errors/error.ts';
import { isActive } from '../../model/approval/hold.ts';
import { environmentsOf } from '../../model/run/run.ts';
import { scopeOwner } from '../../plan/scope.ts';
import { alwaysProtected } from '../../policy/policy.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readFreeze, unfreeze } from '../../store/freezes/freeze.ts';
import { listHolds, updateHold } from '../../store/holds/holds.ts';
import { listEveryHead, readHead } from '../../store/ledger/head.ts';
import { latestKey } from '../../store/receipts/chain.ts';
import { tryParseReceipt } from '../../store/receipts/codec.ts';
import { everyRepository } from '../../store/repositories/known-repository.ts';
import { type OccupiedScope, occupiedScopes } from '../../store/repositories/repository-scopes.ts';
import { createRun } from '../../store/runs/create-run.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { type ScopeAddress, scopeKey, scopePath } from '../../table/keys.ts';
import { inBatches } from '../../table/write.ts';
import { listed } from '../../text/quoted.ts';
import { findOnCodeHost } from '../requests/find-repository.ts';
import { planOfScope } from '../requests/stored-plans.ts';

/**
 * Starts a destroy or forget in every scope of a repository that GitHub no longer has. Its policy and approvers are gone too, so IAM's
 * authorization of the route is the only one. Safe to repeat, because run ids derive from the command id.
 * @throws LockkeeperError NOT_FOUND; USAGE if the repository is reachable; the code host's error if it fails.
 */
export async function retireRepository(
  ports: Ports,
  command: RetireCommand,
): Promise<NonNullable<RetireCommand['retired']>> {
  const repository = await findGoneRepository(ports, command.repository.id);
  const { id, owner, name } = repository;
  if (command.action === 'check') return { id, owner, name, runs: [] };
  const scopes = await occupiedScopes(ports.table, id);
  await liftFreezes(ports, id, scopes, command);
  await endHolds(ports, id, command);
  const runs = await inBatches(scopes, (scope) => startRemoval(ports, repository, scope, command));
  const fields = { repository: id, action: command.action, by: command.person.principal, scopes: runs.length };
  ports.log.info('repository retired', fields);
  return { id, owner, name, runs };
}

/** Several repositories may have had the name. */
async function findGoneRepository(ports: Ports, typed: string): Promise<Repository> {
  const matching = (await everyRepository(ports.table)).filter(
    ({ id, owner, name }) => id === typed || `${owner}/${name}`.toLowerCase() === typed,
  );
  const candidates =
    matching.length > 0
      ? [...new Map(matching.map((one) => [one.id, one])).values()]
      : await fromReceipts(ports, typed);
  if (candidates.length === 0) {
    const hint = 'Pass its last owner/name, or its numeric id.';
    throw codedError('NOT_FOUND', `The installation knows no repository ${typed}.`, hint);
  }
  const found = await Promise.all(candidates.map((one) => findOnCodeHost(ports, one)));
  const gone = candidates.filter((_, at) => !found[at]);
  if (gone.length === 0) throw new LockkeeperError(stillReachable(found[0] as Repository));
  const counts = await Promise.all(gone.map(async ({ id }) => (await occupiedScopes(ports.table, id)).length));
  const occupied = gone.filter((_, at) => counts[at] !== 0);
  if (occupied.length <= 1) return (occupied[0] ?? gone[0]) as Repository;
  const message = `Several deleted repositories were named ${typed}. Their ids are ${listed(occupied.map(({ id }) => id))}.`;
  throw usageError(message, 'Pass one of the ids instead of the name.');
}

/** Older versions dropped a repository's record when another took its name. */
async function fromReceipts({ table, objects }: Ports, id: string): Promise<Repository[]> {
  for (const { address } of await occupiedScopes(table, id)) {
    const receipt = tryParseReceipt((await objects.get(latestKey(scopePath(address))))?.body ?? '');
    if (receipt) return [{ ...receipt.repository, defaultBranch: 'main' }];
  }
  return [];
}

export const stillReachable = ({ owner, name }: Repository) =>
  ({
    code: 'USAGE',
    message: `GitHub still has repository ${owner}/${name}, so its policy and approvers decide what is removed.`,
    hint: 'Destroy or forget each scope from a clone of the repository.',
  }) as const;

/** Nobody else can end a freeze any more. */
async function liftFreezes(
  ports: Ports,
  repository: string,
  scopes: readonly OccupiedScope[],
  { id, person, receivedAt }: RetireCommand,
): Promise<void> {
  const by = { name: person.principal, through: 'aws', principal: person.principal } as const;
  for (const environment of new Set(
    scopes.flatMap(({ address, lines }) => lines.flatMap((line) => environmentsOf(address, line))),
  ))
    if (await readFreeze(ports, repository, environment))
      await unfreeze(ports, repository, environment, { by, start: id, at: receivedAt });
}

/** Nor can anyone lift a hold. One that refuses no value expires. */
async function endHolds(ports: Ports, repository: string, { person, receivedAt }: RetireCommand): Promise<void> {
  const places = [
    ...(await listEveryHead(ports.table, repository)).map((head) => head['address'] as ScopeAddress),
    ...(await recentRuns(ports.table, repository)),
  ];
  const lifted = { at: receivedAt, by: [person.principal] };
  for (const environment of new Set([alwaysProtected, ...places.map((one) => one.environment)]))
    for (const { id, plan } of await listHolds(ports.table, repository, environment))
      await updateHold(ports, { repository, plan, environment }, id, (now) =>
        now.state === 'ended' && now.refused.length === 0
          ? undefined
          : { state: 'ended', refused: [], ...(isActive(now) && { lifted }) },
      );
}

async function startRemoval(
  ports: Ports,
  repository: Repository,
  { address }: OccupiedScope,
  { id, action, person }: RetireCommand,
): Promise<string> {
  const { environment, scope } = address;
  const owner = scopeOwner(scope);
  const ref = typeof owner === 'object' ? owner : {};
  return createRun(ports, `${id}#${scope}`, {
    purpose: { name: action === 'forget' ? 'retire-forget' : 'retire' },
    repository,
    plan: await planOfScope(ports, [], address),
    environment,
    scope,
    commit: (await readHead(ports.table, scopeKey(address)))?.history.at(-1)?.sha ?? '0'.repeat(40),
    branch: owner === 'default branch' ? repository.defaultBranch : scope,
    ...ref,
    triggeredBy: person.principal,
    options: { busy: 'wait' },
  });
}
