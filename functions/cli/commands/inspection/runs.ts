import type { Selection } from '../../../../events/selection.ts';
import { anyReader, type Reader } from '../../../../shared/advice/reader.ts';
import { spellReport } from '../../../../shared/advice/report.ts';
import { say } from '../../../../shared/advice/sentences.ts';
import { codes } from '../../../../shared/errors/codes.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import type { CommitSummary } from '../../../../shared/model/run/commit-summary.ts';
import { hasPurpose, plannedBranch } from '../../../../shared/model/run/purpose/purpose.ts';
import type { ReleaseRef } from '../../../../shared/model/run/purpose/rollback.ts';
import { isVerification } from '../../../../shared/model/run/purpose/selection.ts';
import type { LineReport } from '../../../../shared/model/run/report.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { damagedRunAdvice } from '../../../../shared/model/run/run-codec.ts';
import { mainScope } from '../../../../shared/plan/scope.ts';
import { summaryText } from '../../../../shared/render/text/commit-text.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { formatUtc } from '../../../../shared/render/text/labels.ts';
import { wrapLines } from '../../../../shared/render/text/wrap.ts';
import { listPendingApprovals, type PendingApproval } from '../../../../shared/store/approvals/find-request.ts';
import { type IssueItem, issueItemOf } from '../../../../shared/store/dashboard/issue-item.ts';
import { findActiveFreeze as frozenNow } from '../../../../shared/store/freezes/active-freeze.ts';
import type { FreezePorts } from '../../../../shared/store/freezes/freeze.ts';
import { damagedRuns, latestRuns, latestScans, type RunTest } from '../../../../shared/store/runs/latest-runs.ts';
import { issueKey } from '../../../../shared/table/keys.ts';
import { approvalSections, type ListedApproval, placeText, toListedApproval } from '../../../queries/approval-list.ts';
import { freezeRows, listFreezes } from '../../../queries/freeze-list.ts';
import { type HintFlags, readerOf, type Store, type View } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import type { Input } from '../../model/input.ts';
import { hiddenEnvironments, hiddenNotes } from '../../queries/hidden-environments.ts';
import { type Filter, filterText, isFiltering, mismatches, resolveFilter } from '../../selectors/resolve.ts';
import { type CommandHandler, readCommand } from '../command.ts';

export const runsCommand: CommandHandler<Input> = (input, context) =>
  readCommand<Input>(async (view) => {
    const filter = await resolveFilter(input, view.repository.defaultBranch, context);
    return runs(view, filter, await hiddenEnvironments(view, context.cwd, filter.environment));
  })(input, context);

/** A row of `runs`. `status` is null while the run is in progress. */
export interface ListedRun {
  readonly run: string;
  readonly kind: string;
  /** The plan's name. */
  readonly plan: string;
  readonly environment: string;
  readonly scope: string;
  readonly commit: string;
  readonly phase: string;
  readonly status: string | null;
  readonly startedAt: string;
  readonly undoes?: string;
  /** The release that this rollback takes back. `commit` is the one that it returns to. */
  readonly rollsBack?: ReleaseRef;
  /** The lines that the run repairs after a rollback. */
  readonly repairs?: readonly string[];
  /** A prune that only changes the ledger: it forgets resources, or moves them to this plan. */
  readonly forgets?: true;
  readonly movesTo?: string;
  /** Set for a partial run. The `--target` and `--replace` addresses are left out, because they are stored unmasked. */
  readonly selection?: Pick<Selection, 'only'>;
  /** A plan that read outputs for the `exec` command. */
  readonly exec?: true;
  /** The run repeats the `verify` lines at the end of a soak. */
  readonly verifies?: true;
  /** The plan for which the run last requested approval. */
  readonly digest?: string;
  /** The subject, author and pull request of the commit that it releases. */
  readonly release?: CommitSummary;
}

export const listedRun = ({ id, kind, request, ...run }: Run): ListedRun => ({
  run: id,
  kind: kind ?? request.intent,
  ...(request.purpose.name === 'undo' && { undoes: request.purpose.run }),
  ...(request.purpose.name === 'rollback' && { rollsBack: request.purpose.from }),
  ...(request.purpose.name === 'live-repair' && { repairs: request.purpose.lines }),
  ...('selection' in request.purpose && { selection: { only: request.purpose.selection.only } }),
  ...(hasPurpose({ request }, 'forget', 'retire-forget') && { forgets: true }),
  ...(request.purpose.name === 'move' && { movesTo: request.purpose.to.plan.name }),
  ...(request.purpose.name === 'exec' && { exec: true }),
  ...(isVerification({ request }) && { verifies: true }),
  plan: run.plan.name,
  environment: run.environment,
  scope: run.scope,
  commit: run.commit,
  phase: run.phase,
  status: run.phase === 'awaiting' ? run.phase : (run.outcome ?? null),
  startedAt: request.startedAt,
  ...definedFields({ digest: run.approval.request?.digest, release: run.settings.commits?.[run.commit] }),
});

/** Scans are frequent and repetitive, so only the latest per plan and environment is listed. */
const newestScans = async ({ store, repository }: View, isWanted?: RunTest): Promise<ListedRun[]> => {
  const scans = await latestScans(store, repository.id, isWanted);
  const newest = new Map(
    scans.toReversed().map((run) => [JSON.stringify([run.plan.name, run.environment]), listedRun(run)]),
  );
  return [...newest.values()].sort((a, b) => (a.startedAt > b.startedAt ? -1 : 1));
};

/**
 * Lists pending approvals, freezes, recent runs and the latest drift scans.
 * @param hidden the environments that the database role cannot read.
 */
export async function runs(view: View, given?: Filter, hidden: readonly string[] = []): Promise<CommandResult> {
  const { store, repository, flags } = view;
  const filter = given && isFiltering(given) ? given : undefined;
  const isWanted =
    filter &&
    ((run: Run): boolean => mismatches(filter, { ...run, branch: plannedBranch(run) ?? run.branch }).length === 0);
  const latest = await latestRuns(store, repository.id, isWanted);
  const listed = latest.map(listedRun);
  const waits = await waitingRows(store, latest, flags);
  const pending = await listPendingApprovals(store, repository.id);
  const approvalRequests = await listApprovals(store, isWanted ? pending.filter(({ run }) => isWanted(run)) : pending);
  const environments = [...approvalRequests, ...listed].map(({ environment }) => environment);
  const frozen = (
    await listFreezes(store, repository.id, filter?.environment ? [filter.environment] : environments)
  ).filter(({ environment }) => environment === (filter?.environment ?? environment));
  const dashboardProblem = issueItemOf(await store.table.get(issueKey(repository.id)))?.problem;
  const scans = await newestScans(view, isWanted);
  const damaged = await damagedRuns(store, repository.id);
  const scanned = scans.length === 0 ? [] : ['', 'Latest drift scans:', ...runRows(scans)];
  return {
    exit: 0,
    document: {
      repository: repository.id,
      approvalRequests,
      frozen,
      runs: listed,
      ...(damaged.length === 0 ? {} : { damaged }),
      ...(scans.length === 0 ? {} : { scans }),
      ...(hidden.length > 0 && { hidden }),
      ...(dashboardProblem ? { dashboard: dashboardProblem } : {}),
    },
    text: (screen) =>
      wrapLines(
        `${[...dashboardProblemRows(dashboardProblem), ...approvalSections(approvalRequests, screen, flags), ...freezeRows(frozen, screen), ...waits, ...damagedRows(damaged, readerOf(flags)), ...(listed.length === 0 && damaged.length > 0 ? [] : rowsOf(listed, filter)), ...scanned, ...hiddenNotes(hidden).flatMap((note) => ['', note])].join('\n')}\n`,
        screen.columns,
      ),
  };
}

/** A failure to update the dashboard cannot be shown on the dashboard, so it is shown here. */
function dashboardProblemRows(problem: IssueItem['problem']): string[] {
  if (problem === undefined) return [];
  const since = formatUtc(problem.since);
  return [
    `Updates to the dashboard issue have failed since ${since}: ${problem.code}. ${say(anyReader, ...codes.ISSUES_OFF.advice)}`,
    '',
  ];
}

export const damagedRows = (ids: readonly string[], reader: Reader): string[] =>
  ids.length === 0
    ? []
    : [
        ...ids.map((id) => `Run ${plain(id.slice(0, 12))} is damaged (RECEIPT_CORRUPT).`),
        say(reader, ...damagedRunAdvice),
        '',
      ];

const noMatchText = (filter: Filter): string =>
  `No recent run matches ${plain(filterText(filter))}.` +
  (filter.environment && filter.scope && filter.scope !== mainScope
    ? ' A merge preview is in the default branch’s scope: select it with --sha.'
    : '');

const rowsOf = (listed: readonly ListedRun[], filter: Filter | undefined): string[] =>
  listed.length === 0
    ? [filter ? noMatchText(filter) : 'No runs yet.']
    : ['Recent runs (start in UTC, run, kind, status, scope, commit, digest):', ...runRows(listed)];

/** Adds the blocking freeze, if any, to each pending approval. */
export const listApprovals = (store: FreezePorts, open: readonly PendingApproval[]): Promise<ListedApproval[]> =>
  Promise.all(open.map(async (request) => toListedApproval(request, await frozenNow(store, request.run))));

/** Lists the manual steps and events that runs are waiting for. Approvals are listed separately. */
export async function waitingRows(store: Store, waiting: readonly Run[], flags: HintFlags): Promise<string[]> {
  const rowsOfRun = async (run: Run): Promise<string[]> => {
    const report = await loadRunReport(store, run);
    const { lines } = spellReport(report, readerOf(flags, report));
    const row = (line: LineReport): string => `  run ${run.id.slice(0, 12)}  ${plain(line.id)}: ${waitReason(line)}`;
    return lines
      .filter(({ status }) => status === 'waiting')
      .flatMap((line) => [row(line), ...confirmCommandRows(line)]);
  };
  const reported = waiting.filter(({ phase, progress }) => phase === 'waiting' && progress.report !== undefined);
  const rows = (await Promise.all(reported.map(rowsOfRun))).flat();
  return rows.length === 0 ? [] : ['Waiting:', ...rows, ''];
}

const confirmCommandRows = ({ manual }: LineReport): string[] =>
  manual?.confirm === undefined ? [] : [`      ${plain(manual.confirm)}`];

function waitReason({ manual, waitingFor, waitingOn }: LineReport): string {
  if (manual) return plain(manual.title);
  return plain(waitingFor ?? (waitingOn === undefined ? 'an event' : `line ${waitingOn}`));
}

/** Keeps the columns of separate lists aligned. */
const minKindWidth = 7;

function commandOf(
  run: Omit<ListedRun, 'run' | 'plan' | 'environment' | 'scope' | 'commit' | 'phase' | 'status' | 'startedAt'>,
): string {
  const { kind, undoes, forgets, movesTo, exec, selection, verifies } = run;
  if (run.rollsBack) return 'rollback';
  if (run.repairs) return 'repair';
  if (verifies) return 'verify';
  if (selection) return `${kind} --only`;
  return exec ? 'exec' : forgets ? 'forget' : movesTo ? 'move' : undoes === undefined ? kind : 'undo';
}

/** Formats runs as aligned rows: `2026-01-05 09:00  3f2a9c81e4d0  apply    complete  preview/pr-7     4b7c1e0  9c56cc51b374`. */
export function runRows(runs: readonly ListedRun[]): string[] {
  const rows = runs.map(({ run, plan, environment, scope, commit, phase, status, startedAt, digest, ...what }) => [
    startedAt.slice(0, 16).replace('T', ' '),
    run.slice(0, 12),
    commandOf(what),
    (phase === 'done' || phase === 'waiting' ? status : undefined) ?? phase,
    placeText({ plan, environment, scope }, runs),
    commit.slice(0, 7),
    ...(digest === undefined ? [] : [digest.slice(0, 12)]),
    ...(what.release ? [summaryText(what.release)] : []),
  ]);
  const widths = [0, 1, 2, 3, 4].map((at) =>
    Math.min(40, Math.max(at === 2 ? minKindWidth : 0, ...rows.map((row) => row[at]?.length ?? 0))),
  );
  return rows.map((row) =>
    row.map((cell, at) => (at < row.length - 1 ? cell.padEnd(widths[at] ?? 0) : cell)).join('  '),
  );
}
