import { always } from '../../../shared/ports/condition.ts';
import { inBatches } from '../../../shared/table/in-batches.ts';
import { freezeKey, holdPrefix } from '../../../shared/table/keys.ts';
import { write } from '../../../shared/table/write.ts';
import { contentOf, partFor, type Route } from './transfer.ts';

/**
 * Copies an environment's holds in every state, because a lifted one may still refuse values. Safe to repeat.
 * @param isOutdated the state has left the target before. A hold that only the target has was then lifted since.
 */
export async function copyHolds(route: Route, environment: string, isOutdated: boolean): Promise<void> {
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
