import { environmentOfGateEvent, gateEventFolder, listGateEvents } from '../../../shared/store/receipts/gate-event.ts';
import { inBatches } from '../../../shared/table/in-batches.ts';
import { partFor, type Route } from './transfer.ts';

/** Copies the records of freezes and holds byte for byte. Safe to repeat. */
export async function copyGateEvents(route: Route): Promise<void> {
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
