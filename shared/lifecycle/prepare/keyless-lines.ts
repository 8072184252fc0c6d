/** The lines that a plan cannot judge without production's keys. */
import type { ActiveLine } from '../../model/config/plan.ts';
import { isOneTimeEntry } from '../../model/ledger/entry.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import { keylessReasons } from '../../model/run/keyless.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { isOverrideActive, listAcceptances } from '../../store/overrides/override.ts';
import type { LoadedPlan } from '../plan/load-plan.ts';

/** By line, the reason to plan it after the merge. Resources are judged by their jobs, once they have been read. */
export async function deferredForKeys(
  ports: Ports,
  run: Run,
  { lines, leftOut = [] }: LoadedPlan,
): Promise<ReadonlyMap<string, string>> {
  if (!ports.keyless) return new Map();
  const scope = runScope(run);
  const accepted = (await listAcceptances(ports.table, scope)).filter((one) => isOverrideActive(one, ports));
  const recorded = (await readLedger(ports.table, scope)).filter(({ entries }) => entries.some(isOneTimeEntry));
  const declared = new Set([...lines, ...leftOut].map(({ id }) => id));
  // A line that has left the plan may only have been renamed.
  const mayHaveRun = ({ id, adapter }: ActiveLine): boolean =>
    recorded.some((one) => one.line === id || (one.adapter === adapter && !declared.has(one.line)));
  return new Map(
    lines.flatMap((line): [string, string][] => {
      if (accepted.some((one) => one.line === line.id)) return [[line.id, keylessReasons.accepted]];
      return !lineTraitsOf(opOf(ports, line)).hasTarget && mayHaveRun(line) ? [[line.id, keylessReasons.due]] : [];
    }),
  );
}
