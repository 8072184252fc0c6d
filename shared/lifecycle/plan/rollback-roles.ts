/** Decides which of the earlier commit's lines may go back, from the request and `on_rollback`. */

import { linesAt } from '../../approvals/gate/declared-values.ts';
import { usageError } from '../../errors/error.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { isOrphan, type LedgerLine } from '../../model/ledger/entry.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import type { LineRollback, RollbackRequest } from '../../model/run/purpose/rollback.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { liveCommitsOf, readHead } from '../../store/ledger/head.ts';
import { assertLineExists } from '../../store/overrides/line-command.ts';
import { listed } from '../../text/quoted.ts';

interface Lines {
  /** The lines of the earlier commit. */
  readonly ids: readonly string[];
  /** The ledger after its release, and now. */
  readonly released: readonly LedgerLine[];
  readonly ledger: readonly LedgerLine[];
}

/** @throws LockkeeperError USAGE if the request names a line that the earlier commit does not have. */
export async function readRoles(
  ports: Ports,
  run: Run,
  request: RollbackRequest,
  lines: Lines,
): Promise<(line: ActiveLine) => LineRollback['role']> {
  const { include = [], exclude = [] } = request;
  for (const id of [...include, ...exclude]) assertEarlierLine(run, id, lines);
  const excluded = new Set(exclude.flatMap((id) => [id, ...formerLines(id, lines)]));
  const pinned = new Set((await pinnedSince(ports, run, request)).flatMap((id) => [id, ...formerLines(id, lines)]));
  return (line) => {
    if (include.includes(line.id)) return 'named';
    if (excluded.has(line.id)) return 'excluded';
    const op = opOf(ports, line);
    // mutation-point: rollback.forward-only
    const runs = line.onRollback ? line.onRollback === 'run' : lineTraitsOf(op).hasTarget && !op.forwardOnly;
    const isGone = !lineTraitsOf(op).hasTarget && !isStillHere(line.id, lines);
    return runs && !isGone && !pinned.has(line.id) ? 'safe' : 'forward-only';
  };
}

/** A command has no claim. If its line has left the plan, another line may run it now, and would not learn of the rollback's run. */
const isStillHere = (id: string, lines: Lines): boolean =>
  lines.ledger.some(
    ({ line, entries }) =>
      entries.some((entry) => !isOrphan(entry)) && (line === id || formerLines(line, lines).includes(id)),
  );

/** The earlier commit's lines whose resources this line has now, as after a rename. */
function formerLines(id: string, { ids, released, ledger }: Lines): string[] {
  const own = ledger.find(({ line }) => line === id)?.entries ?? [];
  const known = new Set(
    own.flatMap((entry) => [identityHash(entry), entry.sequence, ...(describeEntry(entry).continues ?? [])]),
  );
  return released
    .filter(
      ({ line, entries }) =>
        ids.includes(line) && entries.some((entry) => known.has(identityHash(entry)) || known.has(entry.sequence)),
    )
    .map(({ line }) => line);
}

function assertEarlierLine({ commit }: Run, id: string, lines: Lines): void {
  if (lines.ids.includes(id) || !lines.ledger.some(({ line }) => line === id)) {
    assertLineExists(id, lines.ids);
    return;
  }
  const former = formerLines(id, lines);
  throw usageError(
    `Commit ${commit.slice(0, 7)} has no line ${id}.`,
    former.length > 0
      ? `Name ${listed(former)} instead, which had its resources then.`
      : 'A line that was added since always stays, so leave that flag out.',
  );
}

/** A change that cannot be reversed brings its `on_rollback: stay` with it, so the live commits count too. */
async function pinnedSince(ports: Ports, run: Run, { from }: RollbackRequest): Promise<string[]> {
  // Break-glass applies a plan whose lines have been decided.
  if (ports.codeHost.unverified) return [];
  const live = liveCommitsOf(await readHead(ports.table, runScope(run)));
  const pinned: string[] = [];
  for (const commit of new Set([from.commit, ...Object.values(live?.lines ?? {})]))
    for (const { id, onRollback } of await linesAt(ports, run, commit)) if (onRollback === 'stay') pinned.push(id);
  return pinned;
}
