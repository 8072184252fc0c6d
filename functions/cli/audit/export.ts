import { type Problem, usageError } from '../../../shared/errors/error.ts';
import { alwaysProtected } from '../../../shared/policy/policy.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { isoTime } from '../../../shared/time/timestamps.ts';
import { Interrupted } from '../../queries/interrupted.ts';
import type { State } from '../../queries/reader.ts';
import type { CommandResult } from '../../queries/result.ts';
import type { Context } from '../model/context.ts';
import type { Input } from '../model/input.ts';
import { maskedJson } from '../output/console.ts';
import { inertWriter } from '../output/inert-text.ts';
import { hiddenEnvironments, hiddenNotes } from '../queries/hidden-environments.ts';
import { type Filter, filterText, isCommitOf, isPlanOf, resolveFilter } from '../selectors/resolve.ts';
import { columns } from './columns.ts';
import { csvRow } from './csv.ts';
import { findGateTrail, type GateEntry, type GateQuery, gateRecord } from './gate-trail.ts';
import { type Period, parsePeriod } from './period.ts';
import { type AuditRecord, auditRecord, unreadableRecord } from './record.ts';
import { bodiesOf, findTrail, readReport, type TrailEntry, type TrailQuery } from './trail.ts';

type ExportInput = Input<'export', 'since' | 'until'>;

/**
 * Prints the audit trail record by record, oldest first. Everything readable is printed even if a receipt is damaged
 * or a chain is broken; the result then fails with RECEIPT_CORRUPT.
 * @throws LockkeeperError USAGE, STATE_ROLE, STORE_UNREACHABLE; Interrupted
 */
export async function exportTrail(
  { store, repository }: State,
  input: ExportInput,
  context: Pick<Context, 'stdout' | 'redactor' | 'signal' | 'cwd' | 'environment'>,
): Promise<CommandResult> {
  const { stdout, redactor, signal } = context;
  if (!stdout)
    throw usageError('--export works only on the command line.', { verb: 'export', flags: { export: 'csv' } });
  const period = parsePeriod(input, store.clock.now());
  const filter = await resolveFilter(input, repository.defaultBranch, context);
  const hidden = await hiddenEnvironments({ store, repository }, context.cwd, filter.environment);
  const query = queryOf(filter, repository.id, period);
  const runs = await findTrail(store, query);
  const gates = await findGateTrail(store, query, [...runs.environments, input.env ?? alwaysProtected]);
  const faults = [...runs.faults, ...gates.faults];
  const total = runs.entries.length + gates.entries.length;
  const write = inertWriter((text) => stdout.write(text));
  if (input.export === 'csv') write(csvRow(Object.keys(columns)));
  for await (const record of recordsOf(store, `${repository.owner}/${repository.name}`, runs.entries, gates.entries)) {
    if (signal.aborted) throw new Interrupted(undefined, 'The export is incomplete. Run the command again.');
    // Masked before it is formatted, so that masking cannot undo an escape.
    const json = maskedJson(record, redactor);
    write(input.export === 'csv' ? csvRecord(JSON.parse(json)) : `${json}\n`);
    await stdout.flush?.();
  }
  const problem = faults.length === 0 ? undefined : problemOfFaults(faults);
  const notes = [
    ...faults.map(plain),
    ...unknownEnvironment(input.env, new Set([...runs.environments, ...gates.environments])),
    ...(runs.entries.length === 0 ? unmatchedNotes(filter) : []),
    ...hiddenNotes(hidden).map((note) => plain(note)),
    `Exported ${count(total, 'record')}${periodText(period)}.`,
  ];
  return {
    exit: problem ? 1 : 0,
    ...(problem && { problem }),
    document: { records: total, ...(hidden.length > 0 && { hidden }) },
    text: () => '',
    diagnostics: () => ({ error: problem, notes }),
  };
}

/** Merges the two lists, each oldest first. At the same time, a run precedes the hold that it caused. */
async function* recordsOf(
  { objects }: Pick<State['store'], 'objects'>,
  repository: string,
  runs: readonly TrailEntry[],
  gates: readonly GateEntry[],
): AsyncGenerator<AuditRecord> {
  let next = 0;
  function* gatesBefore(time: number): Generator<AuditRecord> {
    for (let gate = gates[next]; gate && gate.time < time; gate = gates[++next]) yield gateRecord(gate, repository);
  }
  for await (const [entry, body] of bodiesOf(objects, runs)) {
    yield* gatesBefore(entry.time);
    const { report, problem } = readReport(body);
    yield report ? auditRecord(entry, report) : unreadableRecord(entry, repository, problem);
  }
  yield* gatesBefore(Number.POSITIVE_INFINITY);
}

/** An empty export for a misspelled name would read as "nothing was released". */
function unknownEnvironment(name: string | undefined, environments: ReadonlySet<string>): string[] {
  if (name === undefined || environments.size === 0 || environments.has(name)) return [];
  return [plain(`No record names the environment ${name}. The trail has: ${[...environments].sort().join(', ')}.`)];
}

const unmatchedNotes = (filter: Filter): string[] =>
  (filter.plan ?? filter.scope ?? filter.commit) === undefined ? [] : [plain(`No run matches ${filterText(filter)}.`)];

const csvRecord = (record: AuditRecord): string => csvRow(Object.values(columns).map((cellOf) => cellOf(record)));

/** Notes the plan names that match, because a hold knows only its plan's name. The receipts are read first. */
function queryOf(filter: Filter, repository: string, period: Period): TrailQuery & GateQuery {
  const { plan, environment, scope, branch } = filter;
  const planNames = new Set([plan]);
  return {
    repository,
    period,
    environment,
    hasScope: (address) =>
      address.environment === (environment ?? address.environment) && address.scope === (scope ?? address.scope),
    hasReport(report) {
      const isPlan = isPlanOf(filter, report.plan);
      if (isPlan) planNames.add(report.plan.name);
      return isPlan && isCommitOf(filter, report.commit);
    },
    hasEvent(event) {
      const hold = 'hold' in event ? event : undefined;
      const isInScope = hold ? hold.scope === (scope ?? hold.scope) : scope === undefined || branch !== undefined;
      return isInScope && isCommitOf(filter, hold?.commit) && (!hold || plan === undefined || planNames.has(hold.plan));
    },
  };
}

const boundText = (word: string, at: number): string => (Number.isFinite(at) ? ` ${word} ${isoTime(at)}` : '');
const periodText = ({ since, until }: Period): string => boundText('from', since) + boundText('before', until);

const problemOfFaults = (faults: readonly string[]): Problem => ({
  code: 'RECEIPT_CORRUPT',
  message: `The audit trail has ${count(faults.length, 'fault')}. Everything that could be read was exported.`,
  hint: 'Check the records whose status is `unreadable`, or whose chain is `broken` or `unlinked`.',
});
