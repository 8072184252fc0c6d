/** Copies what a repository has outside its scopes: freezes, holds and their records, promotion and the log of `exec`. */

import { identityIn } from '../../../shared/lifecycle/transfer/rehome-entry.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import { absent, always, any, below } from '../../../shared/ports/table.ts';
import { recordFreezeCommand } from '../../../shared/store/freezes/freeze.ts';
import { copyAdoptions } from '../../../shared/store/lease/adoption-record.ts';
import { listRecordedStacks } from '../../../shared/store/lease/state-index.ts';
import { stageId } from '../../../shared/store/promotion/stage.ts';
import { environmentOfGateEvent, gateEventFolder, listGateEvents } from '../../../shared/store/receipts/gate-event.ts';
import { holdEnvironment } from '../../../shared/store/sides/environment-side.ts';
import { derivedUsesKey, freezeKey, holdPrefix, runKey, scopeKey } from '../../../shared/table/keys.ts';
import { inBatches, write } from '../../../shared/table/write.ts';
import type { StoredScope } from './read-scopes.ts';
import type { TargetLedgers } from './survey.ts';
import { contentOf, partFor, type Route, receiptKeyIn, type Transfer } from './transfer.ts';

/**
 * Call after the claims are written.
 * @param environments those that may be frozen or held without having a scope.
 */
export async function copyRepositoryItems(
  transfer: Transfer,
  environments: readonly string[],
  ledgers: TargetLedgers,
): Promise<void> {
  const { scopes } = transfer;
  const names = new Set([...environments, ...scopes.map(({ at }) => at.environment)]);
  await copyGateEvents(transfer);
  await inBatches([...names], (environment) => copyFreeze(transfer, environment));
  await inBatches([...names], (environment) => copyHolds(transfer, environment, ledgers === 'outdated'));
  await inBatches(scopes, (scope) => copyStage(transfer, scope));
  for (const scope of scopes) await listStacks(transfer, scope);
  await copyAdoptionRecords(transfer);
  await holdEnvironments(transfer);
  await copyExecLog(transfer);
  await copyDerivedUses(transfer);
}

/** The later command counts. */
async function copyFreeze(transfer: Transfer, environment: string): Promise<void> {
  const { source, target, isProtected } = transfer;
  for (const part of source.parts.filter(({ side }) => side !== 'preview' || !isProtected(environment))) {
    const item = await part.store.table.get(freezeKey(source.repository.id, environment));
    if (!item) continue;
    const { store } = partFor(transfer, part, environment);
    const key = freezeKey(target.repository.id, environment);
    for (const either of [item, await store.table.get(key)])
      await recordFreezeCommand(store, target.repository.id, either);
    const isLater = any(absent, below('at', String(item['at'])));
    await write(store, key, { put: contentOf(item) }, isLater);
  }
}

/**
 * Copies an environment's holds in every state, because a lifted one may still refuse values. Safe to repeat.
 * @param isOutdated the state has left the target before. A hold that only the target has was then lifted since.
 */
async function copyHolds(route: Route, environment: string, isOutdated: boolean): Promise<void> {
  const { source, target, isProtected } = route;
  const [from, to] = [source, target].map(({ repository }) => freezeKey(repository.id, environment).pk) as [
    string,
    string,
  ];
  const copied = new Set<string>();
  // A pull request can write any item on the preview side, such as a hold that says it was lifted.
  for (const part of source.parts.filter(({ side }) => side !== 'preview' || !isProtected(environment))) {
    const { store } = partFor(route, part, environment);
    await inBatches(await part.store.table.query(from, holdPrefix), async (item) => {
      copied.add(item.sk);
      await write(store, { pk: to, sk: item.sk }, { put: contentOf(item) }, always);
    });
  }
  for (const { store } of isOutdated ? target.parts : [])
    for (const { pk, sk } of await store.table.query(to, holdPrefix))
      if (!copied.has(sk)) await write(store, { pk, sk }, { delete: true }, always);
}

/** A soak admits a release to production, so the preview role's word for it does not count. */
async function copyStage(transfer: Transfer, { at, part }: StoredScope): Promise<void> {
  if (at.scope !== mainScope || part.side === 'preview') return;
  const { source, target } = transfer;
  const address = { plan: { name: at.plan }, environment: at.environment };
  const item = await part.store.table.get(runKey(stageId({ ...address, repository: source.repository })));
  if (!item) return;
  const {
    pk: _pk,
    sk: _sk,
    ...stage
  } = JSON.parse(JSON.stringify(item), (name, value) =>
    name === 'receipt' && typeof value === 'string' ? receiptKeyIn(transfer, value) : value,
  ) as Record<string, unknown>;
  const id = stageId({ ...address, repository: target.repository });
  const put = { ...stage, id, repository: target.repository };
  await write(partFor(transfer, part, at.environment).store, runKey(id), { put }, always);
}

async function listStacks(transfer: Transfer, { at, part, ledger }: StoredScope): Promise<void> {
  const repository = transfer.target.repository.id;
  const { store } = partFor(transfer, part, at.environment);
  await listRecordedStacks(store, scopeKey({ ...at, repository }), ledger, (entry) => identityIn(repository, entry));
}

/** Without them, the clean-up would take a forgotten branch for a lost preview's. Previews can read production's. */
async function copyAdoptionRecords({ source, target }: Transfer): Promise<void> {
  for (const { side, store } of source.parts) {
    const part = target.parts.find((one) => one.side === side) ?? target.parts[0];
    await copyAdoptions(store.table, part.store);
  }
}

/** The preview role then stays out of them, whatever a later policy says. */
async function holdEnvironments(transfer: Transfer): Promise<void> {
  const { scopes, target } = transfer;
  const held = scopes.filter(({ part, at }) => partFor(transfer, part, at.environment).side === 'production');
  for (const environment of new Set(held.map(({ at }) => at.environment)))
    await holdEnvironment(target.parts[0].store, target.repository.id, environment);
}

async function copyExecLog(transfer: Transfer): Promise<void> {
  const { source, target } = transfer;
  for (const part of source.parts) {
    const items = await part.store.table.list({ index: 'repo', partition: source.repository.id, prefix: 'exec#' });
    const entries = items.filter(({ pk, sk }) => pk.startsWith('EXEC#') && sk === 'EXEC');
    await inBatches(entries, async ({ pk, sk, entry, order }) => {
      const environment = String((entry as { environment?: string } | undefined)?.environment);
      if (part.side === 'preview' && transfer.isProtected(environment)) return;
      const { store } = partFor(transfer, part, environment);
      await write(store, { pk, sk }, { put: { entry, repo: target.repository.id, order } }, absent);
    });
  }
}

/** Deriving them again would bring back uses that were given up since (P10). */
async function copyDerivedUses({ source, target }: Transfer): Promise<void> {
  const done = await inBatches(source.parts, async ({ store }) => (await store.table.get(derivedUsesKey))?.['done']);
  if (!done.some((ids) => ids instanceof Set && ids.has(source.repository.id))) return;
  for (const { store } of target.parts)
    await write(store, derivedUsesKey, { add: { done: [target.repository.id] } }, always);
}

/** Copies the records of freezes and holds byte for byte. Safe to repeat. */
async function copyGateEvents(route: Route): Promise<void> {
  const { source, target, isProtected } = route;
  const [from, to] = [gateEventFolder(source.repository.id), gateEventFolder(target.repository.id)];
  for (const part of source.parts) {
    const { objects } = part.store;
    await inBatches([...(await listGateEvents(objects, source.repository.id))], async ([key, versions]) => {
      const [name, environment] = [key.slice(from.length), environmentOfGateEvent(key)];
      // A pull request can write any key on the preview side.
      const isForged = part.side === 'preview' && isProtected(environment);
      if (isForged || !/^\w[\w.%-]*\/[\w-]+\.json$/.test(name)) return;
      const stored = await objects.get(key, versions.at(-1)?.version);
      const { store } = partFor(route, part, environment);
      if (stored) await store.objects.put(`${to}${name}`, stored.body, { ifAbsent: true });
    });
  }
}
