import { type Entry, isIntent, type LedgerLine } from '../../../shared/model/ledger/entry.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { assertEnvironmentDeclared } from '../../../shared/plan/activate.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count, formatUtc } from '../../../shared/render/text/labels.ts';
import { wrapLines } from '../../../shared/render/text/wrap.ts';
import { listPendingApprovals } from '../../../shared/store/approvals/find-request.ts';
import { readFreeze } from '../../../shared/store/freezes/freeze.ts';
import { isLive, type Lease, readLease } from '../../../shared/store/lease/lease.ts';
import { readHead } from '../../../shared/store/ledger/head.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { readRun } from '../../../shared/store/runs/run-store.ts';
import { declaredIn } from '../checkout/plan-file.ts';
import type { ScopePlace } from '../checkout/release.ts';
import type { Input } from '../model/input.ts';
import type { Answer, Screen } from '../model/result.ts';
import type { Store } from '../model/session.ts';
import { questionsTexts } from '../output/approval-list.ts';
import { freezeTexts } from '../output/freeze-list.ts';
import type { Typed } from '../output/next-command.ts';
import { openRuns } from '../runs/await-run.ts';
import type { CommandHandler } from './command.ts';
import { showPlan } from './plans.ts';
import { listedQuestions, listedRun, runRows, waitingTexts } from './runs.ts';
import { readCommand } from './view.ts';

export const showCommand: CommandHandler<Input<never, 'digest' | 'full'>> = (input, context) =>
  input.digest === undefined
    ? context.backend.readScope(input, ({ store }, scope) => show(store, scope, input, declaredIn(context.cwd, input.plan).declared))
    : readCommand(showPlan)(input, context);

interface Managed {
  readonly line: string;
  readonly resource: string;
  readonly key: string;
  readonly id: string | null;
  readonly label: string;
  readonly origin: 'created' | 'adopted' | 'being created';
  readonly orphan: boolean;
  readonly cleanAt: string | null;
}

/** Shows a scope's resources, lease and open runs. @throws LockkeeperError ENV_UNKNOWN if the environment has no state and is not in `declared`. */
export async function show(store: Store, place: ScopePlace, typed: Typed, declared?: readonly string[]): Promise<Answer> {
  const [ledger, lease, head, open, asked, frozen] = await Promise.all([
    readLedger(store.table, place.key),
    readLease(store, place.key),
    readHead(store.table, place.key),
    openRuns(store),
    listPendingApprovals(store, place.repository.id),
    readFreeze(store, place.repository.id, place.environment),
  ]);
  if (head === undefined && ledger.length === 0) assertEnvironmentDeclared({ environments: declared ?? [place.environment] }, place.environment);
  const managed = ledger.flatMap((line) => line.entries.map((entry) => managedOf(line, entry)));
  const lock = lease && isLive(lease, store.clock.now()) ? lockOf(lease) : null;
  const waiting = await Promise.all((head?.openRuns ?? []).map((id) => readRun(store.table, id)));
  const waits = await waitingTexts(
    store,
    waiting.filter((run) => run !== undefined),
    typed,
  );
  const here = (run: Run) => run.environment === place.environment && run.scope === place.scope && run.repository.id === place.repository.id;
  const all = [...open.filter(here), ...waiting.filter((run) => run !== undefined)].map(listedRun);
  const questions = await listedQuestions(
    store,
    asked.filter(({ run }) => here(run)),
  );
  const { environment } = place;
  return {
    exit: 0,
    document: { environment, scope: place.scope, managed, lock, openRuns: all, questions, frozen: frozen ?? null, destroyed: head?.tombstone?.at ?? null },
    text: (screen) =>
      wrapLines(
        [
          `${count(managed.length, 'resource')} managed in ${plain(environment)}, scope ${plain(place.scope)}`,
          ...(managed.length > 0 ? ['', ...managedTexts(managed, screen)] : []),
          '',
          ...questionsTexts(questions, screen, typed),
          ...freezeTexts(frozen ? [frozen] : [], screen),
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

const lockOf = ({ holder, grantedAt, expiresAt }: Lease) => ({
  holder,
  acquiredAt: new Date(grantedAt).toISOString(),
  expiresAt: new Date(expiresAt).toISOString(),
});

function managedOf({ line }: LedgerLine, entry: Entry): Managed {
  const origin = isIntent(entry) ? 'being created' : entry.createdBy === 'adopted' ? 'adopted' : 'created';
  const { adapter, op, key, label, id = null, cleanAt = null } = entry;
  return { line, resource: `${adapter}.${op}`, key, id, label, origin, orphan: entry.orphan === true, cleanAt };
}

/** Groups the resources by line. */
function managedTexts(managed: readonly Managed[], { paint }: Screen): string[] {
  const width = Math.min(40, Math.max(0, ...managed.map(({ line }) => plain(line).length)));
  const lines = Map.groupBy(managed, ({ line }) => line);
  return [...lines].flatMap(([line, entries]) => [
    `${paint('done', '=')} ${plain(line).padEnd(width)}  ${plain(entries[0]?.resource ?? '')}`,
    ...entries.map(({ label, id, origin, orphan }) => {
      const marks = [...(origin === 'created' ? [] : [origin]), ...(orphan ? ['orphaned'] : [])].join(', ');
      return `    ${plain(label)}${id === null ? '' : `  ${paint('same', plain(id))}`}${marks === '' ? '' : `  ${paint('open', marks)}`}`;
    }),
  ]);
}
