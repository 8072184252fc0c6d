import type { Reader } from '../../../../shared/advice/reader.ts';
import { originsInSharedLedger } from '../../../../shared/lifecycle/transfer/last-plan-file.ts';
import { type Entry, isIntent, type LedgerLine } from '../../../../shared/model/ledger/entry.ts';
import { traitsOfKind } from '../../../../shared/model/op/line-kind.ts';
import type { PreviewState } from '../../../../shared/model/run/preview-state.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { assertEnvironmentDeclared } from '../../../../shared/plan/activate.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { count, formatUtc } from '../../../../shared/render/text/labels.ts';
import { previewText } from '../../../../shared/render/text/run/preview-state.ts';
import { wrapLines } from '../../../../shared/render/text/wrap.ts';
import { listPendingApprovals } from '../../../../shared/store/approvals/find-request.ts';
import { readFreeze } from '../../../../shared/store/freezes/freeze.ts';
import { readLease } from '../../../../shared/store/lease/lease.ts';
import { readHead } from '../../../../shared/store/ledger/head.ts';
import { readLedger } from '../../../../shared/store/ledger/ledger-line.ts';
import { readOccupancy, readPlaces, waitingScopes } from '../../../../shared/store/previews/places.ts';
import { listPreviews } from '../../../../shared/store/previews/preview-record.ts';
import { readIntactRun } from '../../../../shared/store/runs/run-store.ts';
import { approvalSections } from '../../../queries/approval-list.ts';
import { freezeRows } from '../../../queries/freeze-list.ts';
import { showPlan } from '../../../queries/plans.ts';
import { type HintFlags, readerOf, type Store } from '../../../queries/reader.ts';
import type { CommandResult, Screen } from '../../../queries/result.ts';
import { declaredEnvironments } from '../../checkout/project/plan-file.ts';
import type { LocatedScope } from '../../checkout/release.ts';
import type { Input } from '../../model/input.ts';
import { lockOf } from '../../runs/outcome.ts';
import { listActiveRuns } from '../../runs/poll-run.ts';
import { type CommandContext, type CommandHandler, readCommand } from '../command.ts';
import { forEachPlan, plansToRead } from '../release/each-plan.ts';
import { listApprovals, listedRun, runRows, waitingRows } from './runs.ts';

export const showCommand: CommandHandler<Input<never, 'digest' | 'full'>> = (input, context) =>
  input.digest === undefined ? showScope(input, context) : readCommand(showPlan)(input, context);

async function showScope(input: Input, { backend, cwd }: CommandContext): Promise<CommandResult> {
  const result = await forEachPlan(input, await plansToRead(input, backend), (selected) =>
    backend.readScope(selected, ({ store }, scope) =>
      show(store, scope, selected, declaredEnvironments(cwd, selected.plan).declared),
    ),
  );
  const plans = result.document['plans'] as readonly { readonly managed: readonly ManagedResource[] }[] | undefined;
  return plans
    ? { ...result, document: { ...result.document, managed: plans.flatMap(({ managed }) => managed) } }
    : result;
}

interface ManagedResource {
  readonly line: string;
  readonly resource: string;
  readonly key: string;
  readonly id: string | null;
  readonly label: string;
  readonly origin: 'created' | 'adopted' | 'being created' | 'used';
  readonly orphan: boolean;
  readonly cleanAt: string | null;
}

/** Shows a scope's resources, lease and open runs. @throws LockkeeperError ENV_UNKNOWN if the environment has no state and is not in `declared`. */
export async function show(
  store: Store,
  located: LocatedScope,
  flags: HintFlags,
  declared?: readonly string[],
): Promise<CommandResult> {
  const [ledger, lease, head, open, pending, frozen] = await Promise.all([
    readOwnLedger(store, located),
    readLease(store, located.key),
    readHead(store.table, located.key),
    listActiveRuns(store),
    listPendingApprovals(store, located.repository.id),
    readFreeze(store, located.repository.id, located.environment),
  ]);
  if (head === undefined && ledger.length === 0)
    assertEnvironmentDeclared({ environments: declared ?? [located.environment] }, located.environment);
  const resources = ledger.flatMap((line) => line.entries.map((entry) => managedOf(line, entry)));
  const { managed = [], used = [] } = Object.groupBy(resources, ({ origin }) =>
    origin === 'used' ? 'used' : 'managed',
  );
  const lock = lockOf(lease, store.clock.now());
  const paused = await Promise.all((head?.openRuns ?? []).map((id) => readIntactRun(store.table, id)));
  const waiting = paused.filter((run) => run !== undefined);
  const waits = await waitingRows(store, waiting, flags);
  const inScope = (run: Run) =>
    run.plan.name === located.plan &&
    run.environment === located.environment &&
    run.scope === located.scope &&
    run.repository.id === located.repository.id;
  // A run that was resumed is active and still listed in the head.
  const all = [...new Map([...open.filter(inScope), ...waiting].map((run) => [run.id, run])).values()].map(listedRun);
  const pendingHere = pending.filter(({ run }) => inScope(run));
  const approvalRequests = await listApprovals(store, pendingHere);
  const { environment } = located;
  const previewState = await previewStatus(store, located, resources.length > 0);
  return {
    exit: 0,
    document: {
      environment,
      scope: located.scope,
      managed,
      ...(used.length > 0 && { used }),
      lock,
      openRuns: all,
      approvalRequests,
      frozen: frozen ?? null,
      ...(previewState && { previewState }),
      destroyed: head?.tombstone?.at ?? null,
    },
    text: (screen) =>
      wrapLines(
        [
          `${managedCount(managed.length, ledger)} managed in ${plain(environment)}, scope ${plain(located.scope)}`,
          ...(resources.length > 0 ? ['', ...managedTexts(resources, screen)] : []),
          '',
          ...previewRows(previewState, readerOf(flags)),
          ...approvalSections(approvalRequests, screen, flags),
          ...freezeRows(frozen ? [frozen] : [], screen),
          ...waits,
          lock
            ? `Run ${lock.holder.slice(0, 12)} holds the lease (acquired ${formatUtc(lock.acquiredAt)}, expires ${formatUtc(lock.expiresAt)}).`
            : 'No run holds the lease.',
          ...(head?.tombstone ? [`The scope was destroyed at ${formatUtc(head.tombstone.at)}.`] : []),
          ...(all.length > 0 ? ['', 'Open runs:', ...runRows(all).map((row) => `  ${row}`)] : []),
          '',
        ].join('\n'),
        screen.columns,
      ),
  };
}

/** Leaves out the entries that the next run will move to another file's plan. */
async function readOwnLedger(
  { table, objects }: Store,
  { key, onlyFile, repository, plan, environment, scope }: LocatedScope,
): Promise<readonly LedgerLine[]> {
  const ledger = await readLedger(table, key);
  if (onlyFile === undefined) return ledger;
  const originOf = await originsInSharedLedger(objects, { repository: repository.id, plan, environment, scope });
  return ledger.map((line) => ({
    ...line,
    entries: line.entries.flatMap((entry) => {
      const origin = originOf(line.line, entry);
      const { orphan: _orphan, ...declared } = entry;
      return origin && origin.path !== onlyFile ? [] : [origin?.isOrphan === false ? declared : entry];
    }),
  }));
}

/** The ledger has one entry for a whole stack. */
function managedCount(entries: number, ledger: readonly LedgerLine[]): string {
  const stacks = ledger.flatMap((line) => line.entries).filter((entry) => traitsOfKind(entry).isWhole).length;
  const others = count(entries - stacks, 'resource');
  if (stacks === 0) return others;
  return stacks === entries ? count(stacks, 'stack') : `${count(stacks, 'stack')} and ${others}`;
}

function managedOf({ line }: LedgerLine, entry: Entry): ManagedResource {
  const made = entry.createdBy === 'adopted' ? 'adopted' : 'created';
  const origin = isIntent(entry) ? 'being created' : entry.use ? 'used' : made;
  const { adapter, op, key, label, id = null, cleanAt = null } = entry;
  return { line, resource: `${adapter}.${op}`, key, id, label, origin, orphan: entry.orphan === true, cleanAt };
}

function managedTexts(managed: readonly ManagedResource[], { paint }: Screen): string[] {
  const width = Math.min(40, Math.max(0, ...managed.map(({ line }) => plain(line).length)));
  const lines = Map.groupBy(managed, ({ line }) => line);
  return [...lines].flatMap(([line, entries]) => [
    `${paint('done', '=')} ${plain(line).padEnd(width)}  ${plain(entries[0]?.resource ?? '')}`,
    ...entries.map(({ label, id, origin, orphan }) => {
      const marks = [
        ...(origin === 'created' ? [] : [origin === 'used' ? 'owned by another scope' : origin]),
        ...(orphan ? ['orphaned'] : []),
      ].join(', ');
      return `    ${plain(label)}${id === null ? '' : `  ${paint('same', plain(id))}`}${marks === '' ? '' : `  ${paint('open', marks)}`}`;
    }),
  ]);
}

/** `position` counts from 1, among the pull requests that wait for a place. */
type PreviewStatus = PreviewState & { readonly position?: number };

/** Undefined unless the policy limits the scope's preview. A preview that was destroyed or rolled back has none. */
async function previewStatus(
  { table }: Store,
  { repository, plan, environment, scope }: LocatedScope,
  hasResources: boolean,
): Promise<PreviewStatus | undefined> {
  const records = await listPreviews(table, repository.id, scope, environment);
  const preview = records.find(({ target }) => target.plan.name === plan)?.preview;
  if (preview?.state === 'active' && !hasResources) return undefined;
  if (preview?.state !== 'queued') return preview;
  const places = await readPlaces(table, repository.id, environment);
  const position = waitingScopes(await readOccupancy(table, repository.id, environment, places)).indexOf(scope) + 1;
  return position === 0 ? preview : { ...preview, position };
}

function previewRows(status: PreviewStatus | undefined, reader: Reader): string[] {
  const text = status ? plain(previewText(status, reader)) : '';
  if (!status || text === '') return [];
  const place = status.position === undefined ? '' : `, number ${status.position} in line`;
  return [`Preview: ${status.state}${place}. ${text}`, ''];
}
