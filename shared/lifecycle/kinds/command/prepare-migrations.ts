/**
 * Checks each line's migrations against those that have run. Three steps share the work, and none keeps state of its own:
 * this one compares files, the database's job decides on a rebuild, and the command's job refuses a database that stayed.
 */

import { nextRecord } from '../../../engine/migrations/attempts/next-record.ts';
import { factsOf } from '../../../engine/migrations/checks/line.ts';
import { findSkipped, lintLine } from '../../../engine/migrations/checks/lint.ts';
import { warnOfUndeclared } from '../../../engine/migrations/checks/undeclared.ts';
import { calledCommands } from '../../../engine/migrations/guesses/index.ts';
import { describeConflicts } from '../../../engine/migrations/history/conflicts.ts';
import { digestPackages, packageChange } from '../../../engine/migrations/history/packages.ts';
import { findPending } from '../../../engine/migrations/history/pending.ts';
import type { Findings } from '../../../engine/migrations/judge/wording.ts';
import { declaredFiles, findUnreadable, listMigrations } from '../../../engine/migrations/listing/list.ts';
import type { Conflict } from '../../../engine/migrations/model/migration.ts';
import { isDefinite, unpackMigrations } from '../../../engine/migrations/model/record.ts';
import type { KeySources } from '../../../engine/migrations/tables/keys.ts';
import { parentQuery, previewQuery } from '../../../engine/migrations/tables/queries.ts';
import { identifyTools } from '../../../engine/migrations/tools/registry.ts';
import type { Problem } from '../../../errors/error.ts';
import { openCheckout } from '../../../iac/checkout/checkout.ts';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { commandEntryIn, commandSettingsOf } from '../../../model/kinds/command.ts';
import type { CommandRecord } from '../../../model/ledger/command-entry.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import { type HistoryCheck, joinFindings, type RebuildRequest } from '../../../model/ledger/migration-record.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { type Run, runAddress, runScope } from '../../../model/run/run.ts';
import type { SchemaLog } from '../../../model/schema/log.ts';
import { mainScope } from '../../../plan/scope.ts';
import { isProtected } from '../../../policy/policy.ts';
import { isInChain } from '../../../policy/promotion.ts';
import { opOf } from '../../../runtime/line-call.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readLedger } from '../../../store/ledger/ledger-line.ts';
import { receiptKey } from '../../../store/receipts/chain.ts';
import type { PhaseLine } from '../../../store/runs/phase.ts';
import { scopePath } from '../../../table/keys.ts';
import { foreignText } from '../../../text/quoted.ts';
import { branchScopeOf } from '../../plan/default-names.ts';
import type { LoadedPlan } from '../../plan/load-plan.ts';
import type { PlanContext } from '../definition/controller-kind.ts';
import { checkOutside } from './check-outside.ts';
import { withDatabases } from './command-databases.ts';
import {
  attemptBeforeRename,
  lastAttemptOf,
  latestOnDatabase,
  type MigratingLine,
  migrationsOf,
} from './earlier-migrations.ts';
import { type ForecastContext, forecastLine, withBoundRisks } from './forecast-line.ts';
import { type Context, judgeLine, whyNoPreview } from './judge-line.ts';
import { storeNewMigrations } from './new-migrations.ts';
import { upstreamsOf } from './upstream-logs.ts';

interface Checked {
  readonly history?: HistoryCheck;
  readonly database?: string | undefined;
  readonly rebuild?: RebuildRequest;
  /** Why the history cannot be checked. */
  readonly gap?: string;
  readonly warnings?: readonly Problem[];
}

interface Source extends Pick<PlanContext, 'predecessor' | 'mayAsk' | 'forecasts'> {
  readonly archive: Uint8Array | undefined;
}

export async function withMigrations(
  ports: Ports,
  run: Run,
  prepared: readonly PhaseLine[],
  loaded: LoadedPlan,
  source: Source,
): Promise<readonly PhaseLine[]> {
  const { archive, predecessor } = source;
  const plan = new Map([...loaded.lines, ...(loaded.leftOut ?? [])].map((line) => [line.id, line]));
  const lines = withDatabases(ports, plan, source.forecasts ? withBoundRisks(loaded.policy, run, prepared) : prepared);
  const hasApprover = isProtected(loaded.policy, run.environment);
  const commands = lines.flatMap(({ spec }) => {
    const command =
      commandSettingsOf(spec)?.tree === undefined ? undefined : opOf(ports, spec).command?.of(spec.params);
    return command && (command.migrations || hasApprover) ? { spec, command } : [];
  });
  // An earlier commit lacks the later migrations, which does not mean that anybody removed them.
  if (!archive || commands.length === 0 || traitsOf(run).appliesReleased || traitsOf(run).usesLiveCommits) return lines;
  const inherited = predecessor === undefined ? [] : await readLedger(ports.table, predecessor);
  const ledger = [...(await readLedger(ports.table, runScope(run))), ...inherited];
  const migrating = commands.filter(({ spec, command }) => command.migrations ?? ownAttempt(ledger, spec)?.migrations);
  if (migrating.length === 0) return lines;
  const context = {
    ports,
    run,
    loaded,
    plan,
    ledger,
    predecessor,
    commits: new Map(),
    tree: sourceTree(openCheckout(archive)),
    upstreams: upstreamsOf(ports, run, loaded.policy),
  };
  const checks = new Map<string, Checked>();
  for (const { spec, command } of migrating)
    checks.set(
      spec.id,
      command.migrations ? await checkLine(context, spec, command, source) : checkUndeclared(context, spec),
    );
  return lines.map((line) => ({ ...line, spec: withChecks(line.spec, checks) }));
}

/** A commit must not hide an edit from the approver by also removing `migrations`. */
function checkUndeclared({ ledger, tree }: Context, spec: LineSpec): Checked {
  const attempt = ownAttempt(ledger, spec);
  const onSameDatabase = attempt?.migrations && warnOfUndeclared(spec.id, tree, attempt.migrations);
  return onSameDatabase ? { history: { onSameDatabase, ranOn: { resources: attempt.resources } } } : {};
}

async function checkLine(
  context: Context & ForecastContext,
  spec: LineSpec,
  command: CommandLine,
  source: Source,
): Promise<Checked> {
  const { ports, run, tree, commits } = context;
  const declared = declaredFiles(tree, command);
  const unreadable = findUnreadable(tree, declared);
  if (unreadable !== undefined) return { gap: `${foreignText(unreadable)} cannot be read` };
  const current = listMigrations(tree, declared, command);
  const files = { ports, run, tree, commits, command, current };
  const attempt = findAttempt(context, spec, files);
  const recorded = attempt?.migrations;
  const earlier = attempt ? await migrationsOf(files, attempt) : [];
  const ran = earlier ?? [];
  const tools = identifyTools(tree, declared, [...current, ...ran]);
  const commands = calledCommands(tree, command.path, command.run);
  const { copied, latestTimes } = recorded ?? {};
  const line = { ...files, id: spec.id, declared, tools, commands, ran, copied, latestTimes };
  const { findings, causes, database, parent, copySource, warning } = await judgeLine(context, spec, line);
  const { outside, ...ofOutside } = await checkOutside(context, spec.id, line, {
    record: recorded,
    parent: copySource,
  });
  const isPreview = whyNoPreview(context) === undefined;
  const isRecreated = run.request.options.recreate?.some((id) => id === database) === true;
  const isNewCopy = !attempt || causes !== undefined || isRecreated;
  const record = nextRecord({ ...line, parent }, isPreview, isNewCopy ? undefined : (recorded ?? {}));
  if (!record) return { gap: `${current.length} are too many to record. Squash the oldest` };
  const facts = factsOf({ ...line, isNewCopy }, parent, isPreview);
  const ranOn = attempt && { resources: attempt.resources, ...definedFields({ addresses: attempt.addresses }) };
  const warned = attempt?.warned && { warned: attempt.warned, hasSucceeded: attempt.outcome === 'succeeded' };
  const sources = { ...line, ofParent: parent?.atTip ?? [], recorded: recorded?.tableKeys };
  const request = causes && ranOn && { ...rebuildQueries(sources, causes), ranOn };
  const hasNone = earlier !== undefined && ![...current, ...ran].some(isDefinite);
  const added = source.mayAsk ? await storeNewMigrations(ports, spec.id, files, ran) : undefined;
  const packages = digestPackages(tree, command.path, tools);
  const pending =
    source.forecasts && current.length > 0
      ? await forecastLine(context, {
          id: spec.id,
          current,
          pending: attempt ? findPending(current, ran, unpackMigrations(record)) : [],
          recorded: ran,
          packages: attempt && packageChange(packages, attempt),
          log: logWith(context.ledger, attempt),
        })
      : undefined;
  const isLogged = run.scope === mainScope && isInChain(context.loaded.policy, run.environment);
  return {
    history: {
      ...[definedFields(findSkipped(facts, parent?.atFork)), ofOutside].reduce(withFindings, findings),
      ...definedFields({ ranOn, earlier: warned, added, pending }),
      ...(isLogged && { isLogged }),
      // A mistyped folder must not erase the record.
      record: (hasNone && recorded) || { ...record, ...definedFields({ outside, packages }) },
    },
    database,
    warnings: [warning ?? [], lintLine(facts)].flat(),
    ...(request && { rebuild: { ...request, ownRuns: await ownRunsOf(context, database) } }),
    ...(hasNone && declared.length > 0 && { gap: 'no file in `migrations` is named like a migration' }),
    ...(!earlier && { gap: 'the files of its last run are unknown. Its history starts with this commit' }),
  };
}

const rebuildQueries = (sources: KeySources, causes: readonly Conflict[]): Omit<RebuildRequest, 'ranOn'> => ({
  because: describeConflicts(causes),
  parent: parentQuery(sources, causes),
  ...definedFields({ preview: previewQuery(sources, causes) }),
});

const withFindings = (judged: Findings, more: HistoryCheck): HistoryCheck =>
  definedFields({
    ...more,
    onSameDatabase: joinFindings(judged.onSameDatabase, more.onSameDatabase),
    onNewDatabase: joinFindings(judged.onNewDatabase, more.onNewDatabase),
    ifUnapplied: judged.ifUnapplied && joinFindings(judged.ifUnapplied, more.onSameDatabase),
  });

/** Receipts outlive their runs. A pull request continues the scope of its branch. */
async function ownRunsOf({ ports, run, ledger, plan }: Context, database: string | undefined): Promise<string[]> {
  const scopes = new Set([run.scope, branchScopeOf(run)].filter((scope) => scope !== mainScope));
  // The database's line may have been renamed.
  const lines = ledger.filter(({ line }) => line === database || !plan.has(line));
  const own: string[] = [];
  for (const id of new Set(lines.flatMap(({ entries }) => entries.map((entry) => entry.run))))
    for (const scope of scopes)
      if (await ports.objects.get(receiptKey(scopePath(runAddress({ ...run, scope })), id, 1))) own.push(id);
  return own;
}

const ownAttempt = (ledger: readonly LedgerLine[], { id }: LineSpec): CommandRecord['last'] =>
  ledger.flatMap((item) => (item.line === id && lastAttemptOf(item)) || [])[0];

const logWith = (ledger: readonly LedgerLine[], attempt: CommandRecord['last']): SchemaLog =>
  commandEntryIn(ledger.find((item) => attempt && lastAttemptOf(item) === attempt))?.record.schemaLog ?? [];

function findAttempt({ ledger, plan }: Context, spec: LineSpec, line: MigratingLine): CommandRecord['last'] {
  const own = ownAttempt(ledger, spec);
  const removed = ledger.filter((item) => !plan.has(item.line));
  return own ? latestOnDatabase(own, removed) : attemptBeforeRename(line, removed);
}

function withChecks(spec: LineSpec, checks: ReadonlyMap<string, Checked>): LineSpec {
  const users = [...checks.values()].filter(({ database }) => database === spec.id);
  const rebuilds = users.flatMap(({ rebuild }) => rebuild ?? []);
  if (rebuilds.length > 0 && !users.some(({ history }) => history?.onNewDatabase?.do === 'refuse'))
    return { ...spec, rebuilds };
  const { history, gap, warnings = [] } = checks.get(spec.id) ?? {};
  const message = `Line ${spec.id}: edited migrations are not detected, because ${gap}.`;
  const added = [gap === undefined ? [] : { code: 'TOOL_WARNING' as const, message }, warnings].flat();
  return {
    ...(history && spec.kind === 'command' ? { ...spec, settings: { ...spec.settings, history } } : spec),
    ...(added.length > 0 && { warnings: [...(spec.warnings ?? []), ...added] }),
  };
}
