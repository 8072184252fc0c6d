import { unlessUnreadable } from '../../errors/error.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import type { Repository } from '../../ports/code-host.ts';
import { liveRelease, readCurrentRelease } from '../../reporting/status/current-release.ts';
import { readIntactHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import type { HoldCommandPorts } from './hold-command.ts';

interface LiveCommit {
  /** The run that an undo would have to name. */
  readonly run?: string;
}

/** Undefined unless the scope's release contains the commit. A damaged record must not prevent a hold. */
export const findLiveCommit: typeof readLiveCommit = (...given) => unlessUnreadable(() => readLiveCommit(...given));

async function readLiveCommit(
  ports: HoldCommandPorts,
  repository: Repository,
  at: ScopeAddress,
  commit: string,
): Promise<LiveCommit | undefined> {
  const head = await readIntactHead(ports.table, scopeKey(at));
  const last = head?.settled && (await readIntactRun(ports.table, head.settled.run));
  const release = liveRelease(await readCurrentRelease(ports.objects, at, head, last ? [last] : []));
  if (!release) return undefined;
  if (release.commit !== commit)
    return (await ports.codeHost.ancestry(repository, commit, release.commit)) === 'behind' ? {} : undefined;
  // Undoing the first release would delete everything.
  if (last?.id !== release.run || (head?.history.length ?? 0) < 2) return {};
  const written = (await readLedger(ports.table, scopeKey(at)))
    .flatMap(({ entries }) => entries)
    .filter(({ run, updatedBy }) => run === release.run || updatedBy === release.run);
  const canBeUndone = written.length > 0 && written.every((entry) => traitsOfKind(entry).hasObjects);
  return canBeUndone ? { run: release.run } : {};
}
