/**
 * Checks each line's migrations against those that have run. Three steps share the work, and none keeps state of its own:
 * this one compares files, the database's job decides on a rebuild, and the command's job refuses a database that stayed.
 */

import { repeatedRevisions } from '../../engine/migrations/alembic.ts';
import {
  describeConflicts,
  findSameVersion,
  hasRun,
  pairMigrations,
  sharedWith,
} from '../../engine/migrations/conflicts.ts';
import type { Judgement } from '../../engine/migrations/judge.ts';
import { declaredFiles, findUnreadable, listMigrations } from '../../engine/migrations/list.ts';
import { calledCommands } from '../../engine/migrations/loaded-files.ts';
import type { Migration } from '../../engine/migrations/migration.ts';
import type { Histories } from '../../engine/migrations/parent-changes.ts';
import { packTableKeys, parentQuery } from '../../engine/migrations/parent-keys.ts';
import { previewQuery } from '../../engine/migrations/preview-keys.ts';
import { isDefinite, packMigrations, type RecordedMigration } from '../../engine/migrations/record.ts';
import { warnOfHalfApplied } from '../../engine/migrations/rollback.ts';
import {
  fakedWarning,
  journalOrderWarning,
  latestTimesOf,
  misnamedWarning,
  nestedWarning,
  resetWarning,
  straySqlWarning,
  unlistedWarning,
  unnumberedWarning,
  warnOfEmptyUp,
  warnOfMissingPackage,
  warnOfReusedVersion,
  warnOfStaleTime,
} from '../../engine/migrations/skipped.ts';
import { recordedSquashes, squashWarning } from '../../engine/migrations/squashes.ts';
import { warnOfStaleReader } from '../../engine/migrations/stale-readers.ts';
import { orderWarning } from '../../engine/migrations/unclear-order.ts';
import { warnOfUndeclared } from '../../engine/migrations/undeclared.ts';
import type { Problem } from '../../errors/error.ts';
import { openCheckout } from '../../iac/checkout/checkout.ts';
import { sourceTree } from '../../iac/checkout/tree.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { commandSettingsOf } from '../../model/kinds/command.ts';
import type { CommandRecord } from '../../model/ledger/command-entry.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import {
  type HistoryCheck,
  joinFindings,
  type MigrationRecord,
  type RebuildRequest,
} from '../../model/ledger/migration-record.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import type { LineSpec } from '../../model/run/line-spec.ts';
import { traitsOf } from '../../model/run/purpose-traits.ts';
import type { Run } from '../../model/run/run.ts';
import { runAddress, runScope } from '../../model/run/run-scope.ts';
import { mainScope } from '../../plan/scope.ts';
import { isProtected } from '../../policy/policy.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { receiptKey } from '../../store/receipts/chain.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { scopePath } from '../../table/keys.ts';
import { foreignText } from '../../text/foreign-text.ts';
import { checkOutside } from './check-outside.ts';
import { withDatabases } from './command-databases.ts';
import { branchScopeOf } from './default-names.ts';
import {
  attemptBeforeRename,
  lastAttemptOf,
  latestOnDatabase,
  type MigratingLine,
  migrationsOf,
} from './earlier-migrations.ts';
import { type Context, judgeLine, whyNoPreview } from './judge-line.ts';
import type { LoadedPlan } from './load-plan.ts';

interface Checked {
  readonly history?: HistoryCheck;
  readonly database?: string | undefined;
  readonly rebuild?: RebuildRequest;
  /** Why the history cannot be checked. */
  readonly gap?: string;
  readonly warnings?: readonly Problem[];
}

interface Source {
  readonly archive: Uint8Array | undefined;
  /** The scope whose ledger an apply would take over. */
  readonly predecessor: string | undefined;
}

export async function withMigrations(
  ports: Ports,
  run: Run,
  prepared: readonly PhaseLine[],
  loaded: LoadedPlan,
  { archive, predecessor }: Source,
): Promise<readonly PhaseLine[]> {
  const plan = new Map([...loaded.lines, ...(loaded.leftOut ?? [])].map((line) => [line.id, line]));
  const lines = withDatabases(ports, plan, prepared);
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
  };
  const checks = new Map<string, Checked>();
  for (const { spec, command } of migrating)
    checks.set(spec.id, command.migrations ? await checkLine(context, spec, command) : checkUndeclared(context, spec));
  return lines.map((line) => ({ ...line, spec: withChecks(line.spec, checks) }));
}

/** A commit must not hide an edit from the approver by also removing `migrations`. */
function checkUndeclared({ ledger, tree }: Context, spec: LineSpec): Checked {
  const attempt = ownAttempt(ledger, spec);
  const onSameDatabase = attempt?.migrations && warnOfUndeclared(spec.id, tree, attempt.migrations);
  return onSameDatabase ? { history: { onSameDatabase, ranOn: { resources: attempt.resources } } } : {};
}

async function checkLine(context: Context, spec: LineSpec, command: CommandLine): Promise<Checked> {
  const { ports, run, tree, commits } = context;
  const files = declaredFiles(tree, command);
  const unreadable = findUnreadable(tree, files);
  if (unreadable !== undefined) return { gap: `${foreignText(unreadable)} cannot be read` };
  const commands = calledCommands(tree, command.path, command.run);
  const line = { ports, run, tree, commits, command, commands, current: listMigrations(tree, files, command) };
  const attempt = findAttempt(context, spec, line);
  const ran = attempt ? await migrationsOf(line, attempt) : [];
  const earlier = { ran: ran ?? [], copied: attempt?.migrations?.copied };
  const {
    rebuild: causes,
    database,
    parent,
    copySource,
    warning,
    ...judged
  } = await judgeLine(context, spec, line, earlier);
  const times = attempt?.migrations?.latestTimes;
  const { outside, ...ofOutside } = await checkOutside(context, spec.id, line, {
    record: attempt?.migrations,
    parent: copySource,
  });
  const findings = withFindings(withSkipped(judged, spec, line, { ...earlier, parent }, times), ofOutside);
  const packed = recordOf(context, { ...earlier, current: line.current, parent });
  if (!packed) return { gap: `${line.current.length} are too many to record. Squash the oldest` };
  const isNewCopy = !attempt || causes !== undefined || run.request.options.recreate?.some((id) => id === database);
  const record = {
    ...withCopied(packed, line, isNewCopy ? parent?.atTip.map(({ id }) => id) : earlier.copied),
    ...definedFields({ outside, latestTimes: latestTimesOf(line.current, isNewCopy ? undefined : times) }),
  };
  const ranOn = attempt && { resources: attempt.resources, ...definedFields({ addresses: attempt.addresses }) };
  const warned = attempt?.warned && { warned: attempt.warned, hasSucceeded: attempt.outcome === 'succeeded' };
  const sources = { ...line, ofParent: parent?.atTip ?? [], recorded: attempt?.migrations?.tableKeys };
  const request = causes &&
    ranOn && {
      because: describeConflicts(causes),
      parent: parentQuery(sources, causes),
      ...definedFields({ preview: previewQuery(sources, causes) }),
      ranOn,
    };
  const own = unreleased(context, { ...earlier, current: line.current, parent });
  const hasNone = ran !== undefined && ![...line.current, ...ran].some(isDefinite);
  return {
    // A mistyped folder must not erase the record.
    history: {
      ...findings,
      ...definedFields({ ranOn, earlier: warned }),
      record: (hasNone && attempt?.migrations) || record,
    },
    database,
    warnings: [
      warning,
      unlistedWarning(spec.id, tree, files),
      nestedWarning(spec.id, line.current),
      misnamedWarning(spec.id, tree, line.current) ?? unnumberedWarning(spec.id, line, own),
      orderWarning(spec.id, { ...line, own, ran: isNewCopy ? [] : earlier.ran }),
      straySqlWarning(spec.id, tree, own),
      journalOrderWarning(spec.id, tree, own),
      isNewCopy ? undefined : squashWarning(spec.id, { ...line, ...earlier }),
      fakedWarning(spec.id, commands),
      resetWarning(spec.id, commands),
    ].flatMap((one) => one ?? []),
    ...(request && { rebuild: { ...request, ownRuns: await ownRunsOf(context, database) } }),
    ...(hasNone && files.length > 0 && { gap: 'no file in `migrations` is named like a migration' }),
    ...(!ran && { gap: 'the files of its last run are unknown. Its history starts with this commit' }),
  };
}

/** A preview's own files, or the new ones of any other scope. */
function unreleased(context: Context, { current, ran, parent }: Histories): Migration[] {
  const released = whyNoPreview(context) ? ran : ran.filter(({ isInherited }) => isInherited);
  const shared = sharedWith(current, [released, parent?.atTip ?? []]);
  return current.filter((one) => !shared.has(one));
}

function withSkipped(
  judged: Judgement,
  { id }: LineSpec,
  { current, tree, command }: MigratingLine,
  { ran, parent }: Pick<Histories, 'ran' | 'parent'>,
  times: MigrationRecord['latestTimes'],
): Judgement {
  const known = pairMigrations(current, ran);
  const added = current.filter((one) => !known.has(one));
  const here = joinFindings(
    warnOfStaleTime(id, added, times) ?? warnOfReusedVersion(id, added, ran) ?? warnOfHalfApplied(id, known, tree),
    warnOfStaleReader(id, { tree, command, current, ran }),
  );
  const onCopy = parent && warnOfStaleReader(id, { tree, command, current, ran: parent.atFork });
  const anywhere = warnOfMissingPackage(id, added, tree) ?? warnOfEmptyUp(id, added, tree);
  return withFindings(
    judged,
    definedFields({ onSameDatabase: joinFindings(here, anywhere), onNewDatabase: joinFindings(onCopy, anywhere) }),
  );
}

const withFindings = (judged: Judgement, more: HistoryCheck): HistoryCheck =>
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
  ledger.flatMap((one) => (one.line === id && lastAttemptOf(one)) || [])[0];

function findAttempt({ ledger, plan }: Context, spec: LineSpec, line: MigratingLine): CommandRecord['last'] {
  const own = ownAttempt(ledger, spec);
  const removed = ledger.filter((one) => !plan.has(one.line));
  return own ? latestOnDatabase(own, removed) : attemptBeforeRename(line, removed);
}

function recordOf(context: Context, { current, ran, parent, copied = [] }: Histories): MigrationRecord | undefined {
  const inherited = sharedWith(current, [parent?.atTip ?? [], parent?.atFork ?? []]);
  const known = pairMigrations(current, ran);
  const applied = [...known].flatMap(([now, before]) => (isDefinite(before) ? now : []));
  const settled = new Set([...applied, ...inherited]);
  const inCopy = (parent?.atTip ?? []).filter(({ id }) => copied.includes(id));
  const repeated = [
    ...repeatedRevisions(context.tree, current, settled),
    ...recordedSquashes(context.tree, current, settled),
    ...current.filter((one) => !settled.has(one) && findSameVersion([one], inCopy)),
  ];
  const present = current.map((one) => ({
    ...one,
    ...(repeated.includes(one) && { doubt: 'unclear' as const }),
    isUncertain: !hasRun(known.get(one)) || known.get(one)?.isUncertain === true,
    isPartial: known.get(one)?.isPartial === true,
    isInherited: inherited.has(one) || known.get(one)?.isInherited === true,
  }));
  const kept = new Set(known.values());
  const isPreview = whyNoPreview(context) === undefined;
  // A database that is never rebuilt remembers a reverted migration, so its tool would skip it if it came back.
  const gone = (isPreview ? [] : ran)
    .filter((one) => !kept.has(one) && (isDefinite(one) || one.doubt === 'gone' || one.doubt === 'unfinished'))
    .map((one): RecordedMigration => ({ ...one, doubt: 'gone' }));
  const packed = packMigrations([...gone, ...present]) ?? packMigrations(present.filter(isDefinite));
  const own = isPreview ? present.filter((one) => !one.isInherited) : [];
  return packed && { ...packed, ...definedFields({ tableKeys: packTableKeys(context.tree, own) }) };
}

const maxCopied = 200;

function withCopied(record: MigrationRecord, { current }: MigratingLine, ids: readonly string[] = []): MigrationRecord {
  const present = new Set(current.map(({ id }) => id));
  const copied = ids.filter((id) => !present.has(id)).slice(-maxCopied);
  return copied.length > 0 ? { ...record, copied } : record;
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
