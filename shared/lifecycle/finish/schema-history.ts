/** Adds to a receipt what its round's results do not say about its migrations. */

import { areDisjoint } from '../../engine/commands/databases/new-database.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { commandEntryIn, commandSettingsOf } from '../../model/kinds/command.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { DatabaseMarks } from '../../model/ledger/migration-record.ts';
import { type ResourceMark, resourceMarks } from '../../model/ledger/resource-marks.ts';
import { declaredOutputs } from '../../model/op/op.ts';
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
 * Gives each line with `migrations` the forecast that its approvers saw, what earlier rounds and pushes did to its
 * database, and whether that database is gone. A repeated step gets the same result.
 */
export async function withSchemaHistory(ports: Ports, round: Round, report: RunReport): Promise<RunReport> {
  const migrating = round.lines.filter(({ spec }) => commandSettingsOf(spec)?.history);
  if (report.kind !== 'apply' || migrating.length === 0) return report;
  const shown = await readApprovedReport(ports, round.run);
  const lines: LineReport[] = [];
  for (const line of report.lines) {
    const own = migrating.find(({ spec }) => spec.id === line.id);
    const forecast = shown?.lines.find(({ id }) => id === line.id)?.forecast;
    lines.push(own ? await withHistory(ports, round, own, { ...line, ...definedFields({ forecast }) }) : line);
  }
  return { ...report, lines };
}

/** If every approval was carried over, its approvers saw the request that it was given on. */
async function readApprovedReport({ table, objects }: Ports, { id, approval }: Run): Promise<RunReport | undefined> {
  if (!approval.consumed) return undefined;
  const { digest, decisions } = approval.consumed;
  const given = (decisions.every(({ from }) => from) && decisions[0]?.from) || { run: id, digest };
  const key = (await listRequestsForPlan(table, given.digest)).findLast(({ run }) => run === given.run)?.report;
  const stored = key === undefined ? undefined : await objects.get(key);
  return stored && reportOfJson(stored.body);
}

async function withHistory(ports: Ports, round: Round, { spec }: RunLine, line: LineReport): Promise<LineReport> {
  const { used = [], upstream = [] } = commandSettingsOf(spec)?.databases ?? {};
  const attempt = lastAttempt(round.ledger, line.id);
  const receipt = await findPreviousReceipt(ports, round.run, line.id);
  const [before, ranOn] = [receipt?.lines.find(({ id }) => id === line.id), lastAttempt(receipt?.ledger, line.id)];
  const ofRun = receipt?.run === round.run.id ? before : undefined;
  // A line that ran in an earlier round is unchanged in this one.
  const schema = line.schema ?? ofRun?.schema;
  const forecast = line.forecast ?? ofRun?.forecast;
  const isDeleted = schema && used.length > 0 && !hasDatabase(marksOf(ports, round, used), attempt);
  const sources = used.length > 0 ? used : upstream;
  const isSameDatabase =
    (sources.length === 0 || hasDatabase(marksOf(ports, round, sources), ranOn)) &&
    !areDisjoint(attempt?.addresses ?? [], ranOn?.addresses ?? []);
  const earlierSchemas =
    receipt && before && isSameDatabase
      ? extended(before.earlierSchemas, receipt.commit, before.schema === schema ? undefined : before.schema)
      : undefined;
  return {
    ...line,
    ...definedFields({ schema, forecast, earlierSchemas }),
    ...(isDeleted && { databaseDeleted: true }),
  };
}

const lastAttempt = (ledger: readonly LedgerLine[] | undefined, id: string): DatabaseMarks | undefined =>
  commandEntryIn(ledger?.find(({ line }) => line === id))?.record.last;

/** The main scope's releases each have a message of their own, so only the run's earlier rounds count there. */
async function findPreviousReceipt({ objects }: Ports, run: Run, line: string): Promise<Receipt | undefined> {
  const isMain = run.scope === mainScope;
  if (isMain && run.round === 1) return undefined;
  let searched = 0;
  for await (const receipt of receiptsOf(objects, scopePath(runAddress(run)))) {
    searched += 1;
    if (receipt.run === run.id && receipt.round === run.round) continue;
    if (searched > maxReceiptsSearched || !lastAttempt(receipt.ledger, line)) return undefined;
    const isListed = receipt.kind === 'apply' && receipt.lines.some(({ id }) => id === line);
    if (isListed && (!isMain || receipt.run === run.id)) return receipt;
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
