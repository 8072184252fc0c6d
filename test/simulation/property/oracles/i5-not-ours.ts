import type { Sent } from '../observed-harness.ts';
import type { Observations } from '../state.ts';

/**
 * I5: Lockkeeper deletes only what it created, and changes only what the scope manages or a user let it adopt or reconcile. A resource created
 * by hand during our interrupted create is indistinguishable from ours (P4).
 */
export function foreignWrites({ sent, ours, ambiguous }: Observations): string[] {
  const isOthers = ({ id }: Sent) => id !== undefined && !ours.has(id) && !ambiguous.has(id);
  const deleted = (one: Sent) => one.method === 'DELETE' && isOthers(one);
  const unmanaged = (one: Sent) => one.method === 'PATCH' && one.entry === undefined;
  const takenOver = (one: Sent) =>
    one.method === 'PATCH' &&
    isOthers(one) &&
    one.run.kind === 'apply' &&
    one.run.phase === 'applying' &&
    one.entry?.run === one.run.id &&
    !one.run.settings.gated &&
    one.run.request.options.adopt !== one.line &&
    !one.run.request.options.reconcile;
  const wrong = sent.filter((one) => deleted(one) || unmanaged(one) || takenOver(one));
  return wrong.map((one) => `I5: run ${one.run.id} sent ${one.method} for ${one.name} (${one.id}), which is not ours`);
}
