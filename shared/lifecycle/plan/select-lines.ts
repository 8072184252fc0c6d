/** Chooses the lines of a partial run. */

import type { Selection } from '../../../events/selection.ts';
import { promotedBy } from '../../engine/redeploy/with-redeploys.ts';
import { secretInIdentity } from '../../engine/values/secret-in-identity.ts';
import { type Problem, usageError } from '../../errors/error.ts';
import { defaultToolOf } from '../../iac/stack-tools.ts';
import { namedAddresses } from '../../iac/values/targeting.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { reachable } from '../../model/config/reachable.ts';
import { stackOpOf } from '../../model/op/line-kind.ts';
import { selectionOf } from '../../model/run/purpose/purpose.ts';
import { isPartialRun } from '../../model/run/purpose/selection.ts';
import { type Run, type RunTarget, runScope } from '../../model/run/run.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { assertLineExists } from '../../store/overrides/line-command.ts';
import { quoted } from '../../text/quoted.ts';

type Registry = Pick<Ports, 'registry'>;

export interface SelectedLines {
  readonly lines: readonly ActiveLine[];
  /** The environment's other lines. Only a partial run has any. */
  readonly leftOut?: readonly ActiveLine[];
}

/**
 * The named lines and all that they depend on. A promotion depends on the lines that write into its deployment.
 * @param inactive ids of the plan file's lines for other environments.
 * @throws LockkeeperError USAGE
 */
export function selectLines(
  ports: Registry,
  run: RunTarget,
  selection: Selection,
  { lines, inactive }: { readonly lines: readonly ActiveLine[]; readonly inactive: readonly string[] },
): Required<SelectedLines> {
  const byId = new Map(lines.map((line) => [line.id, line]));
  const elsewhere = selection.only.find((id) => inactive.includes(id));
  if (elsewhere !== undefined)
    throw usageError(
      `Line ${elsewhere} does not run in ${run.environment}.`,
      'Select one of the line’s `environments` with --env.',
    );
  for (const id of selection.only) assertLineExists(id, [...byId.keys()]);
  assertAddresses(ports, selection, byId.get(selection.only[0] ?? '') as ActiveLine);
  const specs = lines.map((spec) => ({ spec }));
  const wanted = new Set(selection.only);
  for (const id of wanted) {
    const line = byId.get(id) as ActiveLine;
    const writers = promotedBy(ports, run, line, specs).map(({ spec }) => spec);
    // A line that uses the promotion comes after it.
    const promoted = writers.filter((writer) => !dependsOn(byId, writer, id)).map((writer) => writer.id);
    for (const needed of [...line.needs, ...promoted]) wanted.add(needed);
  }
  return { lines: lines.filter(({ id }) => wanted.has(id)), leftOut: lines.filter(({ id }) => !wanted.has(id)) };
}

function dependsOn(lines: ReadonlyMap<string, ActiveLine>, { needs }: ActiveLine, other: string): boolean {
  return reachable(needs, (id) => lines.get(id)?.needs).has(other);
}

function assertAddresses(ports: Registry, selection: Selection, line: ActiveLine): void {
  const addresses = namedAddresses(selection);
  if (addresses.length === 0) return;
  const tool = defaultToolOf(line.adapter);
  if (!tool || !stackOpOf(opOf(ports, line)))
    throw usageError(
      `Line ${line.id} is not a stack, so --target and --replace do not apply to it.`,
      'Leave them out.',
      { verb: 'recreate', line: line.id, to: 'delete and create the line’s resources' },
    );
  if (!tool.address)
    throw usageError(
      `Line ${line.id} is applied as a whole, so --target and --replace do not apply to it.`,
      'Leave them out.',
    );
  const { pattern, example } = tool.address;
  const invalid = addresses.find((address) => !pattern.test(address));
  if (invalid !== undefined)
    throw usageError(
      `${quoted(invalid)} is not a resource address.`,
      `Write it as in \`${example}\`. In a shell, put it in single quotes.`,
    );
}

/** The plan document holds the selection as it was typed. Call once the run's secrets are known. */
export const secretInSelection = (ports: Pick<Ports, 'redactor'>, { request }: Run): Problem | undefined =>
  secretInIdentity(ports, 'The address of --target or --replace', namedAddresses(selectionOf({ request })));

const maxListedLines = 50;

/** The settings that a partial run stores with its lines. */
export async function coverageOf(
  { table }: Pick<Ports, 'table'>,
  run: Run,
  { lines, leftOut = [] }: SelectedLines,
): Promise<Pick<RunSettings, 'coverage'>> {
  if (!isPartialRun(run)) return {};
  const declared = new Set([...lines, ...leftOut].map(({ id }) => id));
  const removed = (await readLedger(table, runScope(run))).map(({ line }) => line).filter((id) => !declared.has(id));
  const listed = leftOut.slice(0, maxListedLines).map(({ id }) => id);
  return { coverage: { leftOut: { count: leftOut.length, lines: listed }, removed } };
}

/** Warns that a deployment stays staged, because its promotion is left out. */
export function promotionWarnings(ports: Registry, run: Run, { lines, leftOut = [] }: SelectedLines): Problem[] {
  const specs = lines.map((spec) => ({ spec }));
  return leftOut
    .filter((line) => promotedBy(ports, run, line, specs).length > 0)
    .map(({ id }) => ({
      code: 'NOT_PROMOTED',
      message: `Line ${id} is left out, so this release promotes no build with the new values.`,
      next: [{ verb: 'apply', flags: { only: id }, to: 'promote one' }],
    }));
}
