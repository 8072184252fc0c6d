/** Decides which code a rollback builds when variables go back. The request and the redeploy both follow it. Pure. */

import { sameProvider } from '../../engine/redeploy/with-redeploys.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { type Entry, isOrphan, type LedgerLine } from '../../model/ledger/entry.ts';
import { isStaying, type LineRollback } from '../../model/run/purpose/rollback.ts';
import type { Run } from '../../model/run/run.ts';
import { contextOf, opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';

interface Lines {
  readonly earlier: readonly ActiveLine[];
  readonly roleOf: (line: ActiveLine) => LineRollback['role'];
  /** The lines with resources that were added since the earlier commit. */
  readonly newer: readonly LedgerLine[];
}

/**
 * The staying line that promotes or deploys what `writer` sets variables for. Undefined if the earlier commit is built,
 * as it is whenever a promotion goes back.
 */
export function codeKeptBy(
  ports: Pick<Ports, 'registry'>,
  run: Run,
  writer: ActiveLine,
  { earlier, roleOf, newer }: Lines,
): string | undefined {
  if (!opOf(ports, writer).redeploy?.servedCommit) return undefined;
  const targetOf = (line: ActiveLine): string | undefined =>
    opOf(ports, line).writesEnvironment(line.params, line.provider, contextOf(run));
  const stays = (line: ActiveLine): boolean => isStaying({ role: roleOf(line) });
  const target = targetOf(writer);
  const peers = earlier.filter((line) => sameProvider(writer, line) && targetOf(line) === target);
  const deployers = peers.filter((line) => !opOf(ports, line).redeploy);
  if (deployers.some((line) => opOf(ports, line).promotes && !stays(line))) return undefined;
  // Compares ops, because an id can be renamed or reused.
  const isNewDeployer = (entry: Entry): boolean =>
    !isOrphan(entry) && sameProvider(writer, { ...entry, params: {} }) && !peers.some(({ op }) => op === entry.op);
  const added = newer.find(({ writes, entries }) => writes === target && entries.some(isNewDeployer));
  return deployers.find(stays)?.id ?? added?.line;
}
