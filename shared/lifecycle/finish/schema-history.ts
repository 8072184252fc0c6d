/** Adds to a receipt what its round's results do not say about its migrations. */

import { together } from '../../async/together.ts';
import { areDisjoint } from '../../engine/commands/databases/new-database.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { commandEntryIn, commandSettingsOf } from '../../model/kinds/command.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { DatabaseMarks } from '../../model/ledger/migration-record.ts';
import { type ResourceMark, resourceMarks } from '../../model/ledger/resource-marks.ts';
import { declaredOutputs } from '../../model/op/op.ts';
import { schemasOf } from '../../model/run/lines/line-schemas.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { LineReport, RunReport } from '../../model/run/report.ts';
import { reportOfJson } from '../../model/run/report-codec.ts';
import { type Run, runAddress } from '../../model/run/run.ts';
import { countLosses, type SchemaRecord } from '../../model/schema/difference.ts';
import type { SchemaHistory } from '../../model/schema/history.ts';
import { mainScope } from '../../plan/scope.ts';
import { mergedResult } from '../../reporting/report/build-report.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { listRequestsForPlan } from '../../store/approvals/approval-request.ts';
import { receiptsOf } from '../../store/receipts/chain.ts';
import type { Receipt } from '../../store/receipts/receipt.ts';
import { scopePath } from '../../table/keys.ts';

const maxRuns = 10;
/** Partial runs and prunes can stand between two receipts that list a line. */
const maxReceiptsSearched = 20;

interface Round {
  readonly run: Run;
  readonly lines: readonly RunLine[];
  /** At its end. */
  readonly ledger: readonly LedgerLine[];
}

/**
 * Gives each line with `migrations` the forecast that its approvers saw, what earlier pushes did to its database, and
 * whether that database is gone. A repeated step gets the same result.
 */
export async function withSchemaHistory(ports: Ports, round: Round, report: RunReport): Promise<RunReport> {
  const migrating = round.lines.filter(({ spec }) => commandSettingsOf(spec)?.history);
  if (report.kind !== 'apply' || migrating.length === 0) return report;
  const approved = (await readApprovedReports(ports, round.run, report)).flatMap(({ lines }) => lines);
  const lines: LineReport[] = [];
  for (const line of report.lines) {
    const own = migrating.find(({ spec }) => spec.id === line.id);
    const forecast = approved.findLast((shown) => shown.id === line.id && shown.forecast)?.forecast;
    lines.push(own ? { ...line, ...definedFields({ forecast }), ...(await historyOf(ports, round, own)) } : line);
  }
  return { ...report, lines };
}

/** The requests on which the run's lines ran, oldest first. If every approval was carried over, it is the one that they were given on. */
async function readApprovedReports(
  { table, objects }: Ports,
  { id, approval: { consumed } }: Run,
  { stops = [] }: RunReport,
): Promise<RunReport[]> {
  const earlier = stops.flatMap(({ approved: digest, decisions }) => (decisions ? [{ digest, decisions }] : []));
  const reports = await together(
    [...earlier, ...(consumed ? [consumed] : [])].map(async ({ digest, decisions }) => {
      const given = (decisions.every(({ from }) => from) && decisions[0]?.from) || { run: id, digest };
      const key = (await listRequestsForPlan(table, given.digest)).findLast(({ run }) => run === given.run)?.report;
      const stored = key === undefined ? undefined : await objects.get(key);
      return stored ? [reportOfJson(stored.body)] : [];
    }),
  );
  return reports.flat();
}

async function historyOf(
  ports: Ports,
  round: Round,
  line: RunLine,
): Promise<Pick<LineReport, 'earlierSchemas' | 'databaseDeleted'>> {
  const schemas = schemasOf(line);
  const { used = [] } = commandSettingsOf(line.spec)?.databases ?? {};
  const attempt = lastAttempt(round.ledger, line.spec.id);
  if (schemas.length > 0 && used.length > 0 && !hasDatabase(marksOf(ports, round, used), attempt))
    return { databaseDeleted: true };
  const earlierSchemas = schemas
    .slice(0, -1)
    .reduce((history, schema) => extended(history, round.run.commit, schema), await readPushes(ports, round, line));
  return definedFields({ earlierSchemas });
}

/** What earlier runs did to the database that a preview has now. Each release of the main scope has a message of its own. */
async function readPushes(ports: Ports, round: Round, { spec }: RunLine): Promise<SchemaHistory | undefined> {
  const receipt = round.run.scope === mainScope ? undefined : await findPreviousReceipt(ports, round.run, spec.id);
  const before = receipt?.lines.find(({ id }) => id === spec.id);
  if (!receipt || !before) return undefined;
  const { used = [], upstream = [] } = commandSettingsOf(spec)?.databases ?? {};
  const sources = used.length > 0 ? used : upstream;
  const [ranOn, latest] = [lastAttempt(receipt.ledger, spec.id), lastAttempt(round.ledger, spec.id)];
  const isSameDatabase =
    (sources.length === 0 || hasDatabase(marksOf(ports, round, sources), ranOn)) &&
    !areDisjoint(latest?.addresses ?? [], ranOn?.addresses ?? []);
  return isSameDatabase ? extended(before.earlierSchemas, receipt.commit, before.schema) : undefined;
}

const lastAttempt = (ledger: readonly LedgerLine[], id: string): DatabaseMarks | undefined =>
  commandEntryIn(ledger.find(({ line }) => line === id))?.record.last;

/** The newest receipt of another run that lists the line. */
async function findPreviousReceipt({ objects }: Ports, run: Run, line: string): Promise<Receipt | undefined> {
  let searched = 0;
  for await (const receipt of receiptsOf(objects, scopePath(runAddress(run)))) {
    if (receipt.run === run.id) continue;
    searched += 1;
    if (searched > maxReceiptsSearched || !lastAttempt(receipt.ledger, line)) return undefined;
    if (receipt.kind === 'apply' && receipt.lines.some(({ id }) => id === line)) return receipt;
  }
  return undefined;
}

/** The marks of the databases that these lines have now. A line without outputs cannot tell of a reset. */
function marksOf(ports: Ports, { lines, ledger }: Round, ids: readonly string[]): ResourceMark[] {
  return lines
    .filter(({ spec }) => ids.includes(spec.id))
    .flatMap((line) => {
      const { spec } = line;
      const { outputs } = mergedResult(line);
      const declared = Object.keys(outputs).length > 0 ? declaredOutputs(opOf(ports, spec), spec.params) : {};
      const entries = ledger.find((one) => one.line === spec.id)?.entries ?? [];
      return entries.flatMap((entry) => (entry.orphan ? [] : resourceMarks(entry, declared, outputs)));
    });
}

function hasDatabase(marks: readonly ResourceMark[], attempt: DatabaseMarks | undefined): boolean {
  const known = marks.filter(({ name }) => attempt?.resources[name] !== undefined);
  return known.length > 0 && known.every(({ name, digest }) => attempt?.resources[name] === digest);
}

function extended(
  history: SchemaHistory | undefined,
  commit: string,
  schema: SchemaRecord | undefined,
): SchemaHistory | undefined {
  if (!schema || (schema.is === 'read' && schema.changes.length === 0)) return history;
  const { runs = [], omitted = { runs: 0, losses: 0 } } = history ?? {};
  const [oldest, ...others] = runs;
  if (!oldest || runs.length < maxRuns) return { ...history, runs: [...runs, { commit, schema }] };
  const losses = omitted.losses + (oldest.schema.is === 'read' ? countLosses(oldest.schema) : 0);
  return { runs: [...others, { commit, schema }], omitted: { runs: omitted.runs + 1, losses } };
}
