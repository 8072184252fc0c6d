import { rootType } from './change.ts';
import type { PulumiStep } from './event.ts';
import { deleteOps, foldSteps } from './fold.ts';
import { matchesPlanned } from './state.ts';

/** Returns the addresses where an update deviated from its preview. Unknown values match anything, and steps that never ran are ignored. */
export function findDeviations(planned: readonly PulumiStep[], done: readonly PulumiStep[]): string[] {
  const expected = new Map(foldSteps(planned).map((change) => [change.address, change]));
  return foldSteps(done)
    .filter(
      ({ step, actions }) => step.type !== rootType && actions.some((action) => action !== 'none' && action !== 'read'),
    )
    .filter(({ address, actions, step }) => {
      const change = expected.get(address);
      return (
        change === undefined ||
        change.actions.join() !== actions.join() ||
        !matchesPlanned(change.step.now?.inputs, step.now?.inputs)
      );
    })
    .map(({ address }) => address);
}

/** The new resources whose type and id a later step deleted. Some providers give every resource the same id, so they may still exist. */
export function createdThenDeleted(done: readonly PulumiStep[]): string[] {
  const created = new Map<string, string>();
  return done.flatMap(({ op, urn, type, old, now }) => {
    if (now?.id && ['create', 'create-replacement'].includes(op)) created.set(`${type} ${now.id}`, urn);
    return deleteOps.has(op) && !old?.retained ? (created.get(`${type} ${old?.id}`) ?? []) : [];
  });
}
