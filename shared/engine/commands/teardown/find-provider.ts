/** Finds the line that may provide what a command's teardowns remove. */

import type { Entry } from '../../../model/ledger/entry.ts';
import { possibleTeardowns, teardownsOf } from '../../../model/ledger/teardown.ts';
import { traitsOfKind } from '../../../model/op/line-kind.ts';
import type { Run } from '../../../model/run/run.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { rankOf } from '../../../store/lease/uses.ts';
import { scopeAddress } from '../../../table/keys.ts';
import { inferred } from '../inferred-target/infer.ts';
import type { ScriptReader } from '../records/destroy-scripts.ts';
import type { FoundCommand } from '../records/entry.ts';
import { openTeardown } from '../records/opened-teardown.ts';
import type { LiveEntry } from './neighbours.ts';
import { compareWithCommand } from './target.ts';

export interface ProviderSearch {
  readonly ports: WorkerPorts;
  readonly run: Run;
  readonly read: ScriptReader;
}

export interface RemovedCommand extends FoundCommand {
  readonly scope: string;
  /** For inherited teardowns: the entry that they wait for, if it is still in the ledger. */
  readonly awaited: Entry | undefined;
}

/**
 * Prefers the teardowns' own scope. Inherited ones follow the entry that they waited for through a move or another rename.
 * @returns `similar`: lines of the same ledger whose target only seems to be another.
 */
export async function findProvider(
  { ports, run, read }: ProviderSearch,
  { entry, holder, scope, awaited }: RemovedCommand,
  candidates: readonly LiveEntry[],
): Promise<{ readonly provider?: LiveEntry; readonly similar: readonly string[] }> {
  const isOwn = (candidate: LiveEntry): boolean => scopeAddress(candidate.scope).scope === scopeAddress(scope).scope;
  const peers = candidates
    .filter((candidate) => rankOf(candidate.scope, candidate.holder, run) === rankOf(scope, holder, run))
    .filter(
      (candidate) => candidate.entry.kind === 'command' || (isOwn(candidate) && mayReplace(candidate.entry, entry)),
    )
    .sort((a, b) => Number(isOwn(b)) - Number(isOwn(a)));
  const moved = peers.find((peer) => peer.entry.sequence === entry.record.inherited?.heir);
  if (moved) return { provider: moved, similar: [] };
  const similar = new Set<string>();
  const teardowns = [
    ...teardownsOf(entry.record),
    ...(awaited?.kind === 'command' ? possibleTeardowns(awaited.record) : []),
  ];
  for (const teardown of peers.length > 0 ? teardowns : []) {
    const ours = await openTeardown(ports, teardown, read);
    for (const peer of peers) {
      const how = { isSameScope: isOwn(peer), read, ownLabel: (awaited ?? entry).label };
      const likeness = peer.entry.kind === 'command' && (await compareWithCommand(ports, ours, peer.entry, how));
      if (likeness ? likeness === 'same' : inferred.namesResource(ports, ours, peer.entry))
        return { provider: peer, similar: [] };
      if (likeness === 'similar' && peer.scope === scope) similar.add(peer.line);
    }
  }
  return { similar: [...similar] };
}

/** A resource, stack or action that existed when the command first ran is not what the command made. */
const mayReplace = (resource: Entry, command: Entry): boolean =>
  !traitsOfKind(resource).isByHand && resource.run !== command.run && resource.sequence > command.sequence;
