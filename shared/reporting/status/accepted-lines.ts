/** A release completes without writing a line whose drift is accepted. That line can still have an earlier commit's fault. */

import { appliesPlan } from '../../model/run/purpose/run-kind.ts';
import type { EnvironmentStatus } from '../../model/run/status/environment-status.ts';
import type { Objects } from '../../ports/objects.ts';
import type { Override } from '../../store/overrides/override.ts';
import { receiptsOf } from '../../store/receipts/chain.ts';
import { type ScopeAddress, scopePath } from '../../table/keys.ts';
import { listed } from '../../text/quoted.ts';

type Current = EnvironmentStatus['current'];

const [maxReceiptsRead, maxNamedLines] = [25, 5];

/** An acceptance outlives the edit, and the old values outlive the acceptance, so the line's last apply decides. */
export async function withAccepted(
  objects: Objects,
  at: ScopeAddress,
  current: Current,
  acceptances: readonly Override[],
): Promise<Current> {
  if (current.state !== 'released') return current;
  const open = new Set(acceptances.filter(({ until = '' }) => until > current.at).map(({ line }) => line));
  if (open.size === 0) return current;
  const skipped: string[] = [];
  let read = 0;
  for await (const { kind, lines } of receiptsOf(objects, scopePath(at))) {
    for (const { id, status, notes } of appliesPlan(kind) ? lines : [])
      if (['applied', 'unchanged'].includes(status) && open.delete(id) && notes?.['accepted']) skipped.push(id);
    if (open.size === 0 || ++read === maxReceiptsRead) break;
  }
  const text = `${current.text} Not applied because of an accepted hand edit: ${listed(skipped, 'and', maxNamedLines)}.`;
  return skipped.length === 0 ? current : { ...current, text };
}
