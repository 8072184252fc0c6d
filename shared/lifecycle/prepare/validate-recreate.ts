import { producersToRecreate, recreateStep } from '../../engine/inspect/values/recreate-advice.ts';
import type { Problem } from '../../errors/error.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { unknownLine } from '../../store/overrides/line-command.ts';
import { listed } from '../../text/quoted.ts';
import { controllerKinds } from '../kinds/controller-kinds.ts';
import type { SelectedLines } from '../plan/select-lines.ts';

/**
 * Only resources that Lockkeeper created in this scope can be recreated. An empty line is allowed, since an earlier attempt may have stopped
 * after the delete.
 */
export async function validateRecreate(
  ports: Ports,
  run: Run,
  { lines: selected, leftOut = [] }: SelectedLines,
): Promise<Problem | undefined> {
  const { recreate = [] } = run.request.options;
  if (recreate.length === 0) return undefined;
  // A line that is left out would keep the deleted resource's outputs.
  const excluded = leftOut.filter(({ id, needs }) => [id, ...needs].some((one) => recreate.includes(one)));
  if (excluded.length > 0) return leftOutProblem(excluded.map(({ id }) => id));
  const lines = [...selected, ...leftOut];
  const ids = lines.map(({ id }) => id);
  const [unknown] = recreate.flatMap((line) => unknownLine(line, ids) ?? []);
  if (unknown) return unknown;
  const ledger = new Map((await readLedger(ports.table, runScope(run))).map((line) => [line.line, line]));
  const recorded = recreate.flatMap((id) => ledger.get(id) ?? []);
  const [refused] = Object.entries(controllerKinds).flatMap(([name, kind]) =>
    recorded.flatMap((held) => (held.entries.some((entry) => entry.kind === name) && kind.refuseRecreate(held)) || []),
  );
  if (refused) return refused;
  const line = recreate.find((id) => (ledger.get(id)?.entries.length ?? 0) > 0 && !hasCreatedResource(ledger.get(id)));
  if (line === undefined)
    return refuseIncomplete(run, producersToRecreate({ ports, run }, recreate, lines, [...ledger.values()]));
  const message = `Line ${line} cannot be recreated: Lockkeeper created none of its resources in ${run.environment}, scope ${run.scope}.`;
  return { code: 'USAGE', message, next: [{ verb: 'list-resources', to: 'list managed resources' }] };
}

const leftOutProblem = (lines: readonly string[]): Problem => ({
  code: 'USAGE',
  message: `--only leaves out ${listed(lines)}, which --recreate affects. Nothing was recreated.`,
  hint: 'Add --only for each of them.',
});

/** Refuses to revoke a credential whose replacement could not be delivered. */
function refuseIncomplete(run: Run, needed: readonly string[]): Problem | undefined {
  const others = needed.filter((line) => !run.request.options.recreate?.includes(line));
  if (others.length === 0) return undefined;
  const message = `The new value is written together with a one-time output of ${listed(others, 'and')}, which is not stored. Nothing was recreated.`;
  return {
    code: 'OUTPUT_UNAVAILABLE',
    message,
    next: [{ ...recreateStep(needed, run), to: 'get new values for all of them' }],
  };
}

const hasCreatedResource = (line: LedgerLine | undefined): boolean =>
  line?.entries.some(
    (entry) => entry.createdBy !== 'adopted' && (traitsOfKind(entry).hasTarget || traitsOfKind(entry).runsFiles),
  ) === true;
