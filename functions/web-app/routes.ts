import { flagWords, stateFlags } from '../../shared/advice/command.ts';
import { spellProblem } from '../../shared/advice/sentences.ts';
import { LockkeeperError, problemOf, usageError } from '../../shared/errors/error.ts';
import type { Decision } from '../../shared/model/approval/decision.ts';
import { hasEnded } from '../../shared/model/phase/phase.ts';
import type { RunReport } from '../../shared/model/run/report.ts';
import type { Run } from '../../shared/model/run/run.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { outcomeOf } from '../../shared/render/text/run/outcome.ts';
import { rollbackOffer } from '../../shared/render/text/run/rollback-offer.ts';
import { maxReceiptsSearched } from '../../shared/store/receipts/releases.ts';
import { findRun } from '../../shared/store/runs/find-run.ts';
import { type HintFlags, readerOf, type State, type View } from '../queries/reader.ts';
import { plainScreen } from '../queries/result.ts';
import { loadRunReport } from '../queries/run-report.ts';
import { toolOutput } from '../queries/tool-output.ts';
import type { Actions, Badge, Queries, SessionView } from './model/views.ts';
import { approvalView, toolDiffs } from './views/approval.ts';
import { statusBadge } from './views/display.ts';
import { listScans, scanView } from './views/drift.ts';
import { type DriftInput, driftFileHint, parseDriftFile } from './views/drift-file.ts';
import { historyView, overview, type Project } from './views/overview.ts';
import { receiptsView } from './views/receipts.ts';
import { runView } from './views/run.ts';
import { listScopes } from './views/scopes.ts';
import { createSummaryCache, type SummaryCache } from './views/summary-cache.ts';

interface QuerySource extends Project {
  /** Opens the state without starting or resuming any run. */
  read<T>(use: (state: State) => Promise<T>): Promise<T>;
  /** Whether no process executes runs at the moment. Only local state can be without workers. */
  lacksWorkers?(): Promise<boolean>;
  readonly flags: HintFlags;
  readonly file?: DriftInput | undefined;
  /** Shown above every page. */
  readonly notes?: readonly string[];
}

/** What the local console also acts on. */
export interface UiSource extends QuerySource {
  /** Runs `approve` or `reject`, and returns the run's report once it pauses or finishes. */
  decide(verdict: Decision['verdict'], digest: string): Promise<RunReport>;
  /** Runs `rollback` if that run is still the latest release, and returns the report likewise. */
  rollBack(release: Run): Promise<RunReport>;
}

/** A terminal's colour codes, as `printable` has escaped them. */
const escapedColours = /\\u001b\[[\d;]*m/g;

type Handler<T> = (query: URLSearchParams, body: Buffer) => T | Promise<T>;
type Handlers<Responses> = { readonly [Name in keyof Responses]: Handler<Responses[Name]> };

/** By method and path, such as `GET /api/run`. */
export type Routes = ReadonlyMap<string, Handler<unknown>>;

export function createQueries(source: QuerySource, cache: SummaryCache): Handlers<Queries> {
  const read = <T>(use: (view: View) => Promise<T>): Promise<T> =>
    source.read(({ store, repository }) =>
      use({ store, repository, flags: { ...source.flags, reader: { channel: 'console', ...source.flags.reader } } }),
    );
  return {
    session: () => sessionView(source),
    overview: () => read((view) => overview(view, source, cache)),
    history: (query) => read((view) => historyView(view, source, query.get('all') ? maxReceiptsSearched : undefined)),
    run: (query) => read((view) => runView(view, required(query, 'run'), source.lacksWorkers)),
    'tool-output': (query) =>
      read(async (view) => {
        const wanted = { ...view, run: required(query, 'run'), other: required(query, 'line') };
        return (await toolOutput(wanted, await source.lacksWorkers?.())).text(plainScreen).replace(escapedColours, '');
      }),
    approval: (query) => read((view) => approvalView(view, required(query, 'digest'))),
    'tool-diff': (query) => read((view) => toolDiffs(view, required(query, 'digest'))),
    scans: () => read((view) => listScans(view, cache)),
    drift: (query) => read((view) => scanView(view, required(query, 'run'))),
    'drift-file': () => requireFile(source).read(),
    scopes: () => read(listScopes),
    receipts: (query) => read((view) => receiptsView(view, placeIn(query))),
  };
}

export function createRoutes(source: UiSource): Routes {
  const queries = createQueries(source, createSummaryCache());
  const actions: Handlers<Actions> = {
    approve: (query) => decide(source, 'approve', fullDigest(query)),
    reject: (query) => decide(source, 'reject', fullDigest(query)),
    rollback: (query) => rollBack(source, required(query, 'run')),
    'open-drift': (query, body) => parseDriftFile(required(query, 'name'), body),
  };
  const under = (method: string, handlers: Record<string, Handler<unknown>>) =>
    Object.entries(handlers).map(
      ([name, handler]) => [`${method} /api/${name}`, withHintFlags(handler, source.flags)] as const,
    );
  return new Map([...under('GET', queries), ...under('POST', actions)]);
}

/** Makes the commands that an error suggests use the console's backend. */
function withHintFlags(handler: Handler<unknown>, flags: HintFlags): Handler<unknown> {
  return async (query, body) => {
    try {
      return await handler(query, body);
    } catch (cause) {
      const problem = problemOf(cause);
      throw new LockkeeperError(spellProblem(problem, readerOf(flags)), { cause });
    }
  };
}

const placeIn = (query: URLSearchParams) => ({
  plan: required(query, 'plan'),
  environment: required(query, 'environment'),
  scope: required(query, 'scope'),
});

export function required(query: URLSearchParams, name: string): string {
  const value = query.get(name);
  if (value) return value;
  throw usageError(`The address has no ${name}.`, 'Check that the link is complete.');
}

export function fullDigest(query: URLSearchParams): string {
  const digest = required(query, 'digest');
  if (/^[0-9a-f]{64}$/.test(digest)) return digest;
  throw usageError('A decision needs the full plan digest.', 'Reload the page.');
}

function requireFile({ file }: QuerySource): DriftInput {
  if (file) return file;
  throw usageError('The console was started without a drift file.', driftFileHint);
}

export function sessionView({ flags, file, notes = [] }: Pick<QuerySource, 'flags' | 'file' | 'notes'>): SessionView {
  return {
    target: flags.installation ?? (flags.sim ? 'Simulated providers' : 'Local state'),
    isLocal: flags.installation === undefined,
    flags: flagWords(stateFlags(flags))
      .map((word) => ` ${word}`)
      .join(''),
    file: file?.name,
    ...(notes.length > 0 && { notes }),
    now: systemClock.now(),
  };
}

async function decide(source: UiSource, verdict: Decision['verdict'], digest: string): Promise<Badge> {
  const report = await source.decide(verdict, digest);
  const isReplanned = report.status === 'awaiting' && report.approvalRequest?.digest !== digest;
  const text = isReplanned
    ? 'Lockkeeper had to plan again. Review the new plan.'
    : `Your decision was recorded. ${outcomeOf(report).title}.`;
  return { text, tone: statusBadge(report.status).tone };
}

/** @throws LockkeeperError NOT_FOUND; USAGE if the run cannot be rolled back. */
export async function findRelease({ store, repository }: State, id: string): Promise<Run> {
  const run = await findRun(store, repository.id, id);
  if (hasEnded(run) && rollbackOffer(await loadRunReport(store, run))) return run;
  throw usageError(`Run ${run.id.slice(0, 12)} is not a finished release of the default branch.`, 'Reload the page.');
}

async function rollBack(source: UiSource, id: string): Promise<Actions['rollback']> {
  const report = await source.rollBack(await source.read((state) => findRelease(state, id)));
  return { run: report.run, text: `${outcomeOf(report).title}.`, tone: statusBadge(report.status).tone };
}
