import { flagWords, stateFlags } from '../../shared/advice/command.ts';
import { spellProblem } from '../../shared/advice/sentences.ts';
import { LockkeeperError, problemOf, usageError } from '../../shared/errors/error.ts';
import type { Decision } from '../../shared/model/approval/decision.ts';
import type { RunReport } from '../../shared/model/run/report.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { outcomeOf } from '../../shared/render/text/run/outcome.ts';
import { maxReceiptsSearched } from '../../shared/store/receipts/releases.ts';
import { type HintFlags, readerOf, type State } from '../queries/reader.ts';
import { plainScreen } from '../queries/result.ts';
import { toolOutput } from '../queries/tool-output.ts';
import { actionOf, fullDigest, required } from './buttons/actions.ts';
import { type ButtonRequest, type ConsoleUser, checkAction } from './buttons/user.ts';
import type { ActionResult, Actions, Badge, ButtonAction, Queries, SessionView } from './model/views.ts';
import { approvalView, toolDiffs } from './views/approval.ts';
import { changesView } from './views/changes.ts';
import { statusBadge } from './views/display.ts';
import { currentScans, listScans, scanView } from './views/drift.ts';
import { type DriftInput, driftFileHint, parseDriftFile } from './views/drift-file.ts';
import { historyView } from './views/history.ts';
import { overview } from './views/overview.ts';
import type { Page, Project } from './views/page.ts';
import { receiptsView } from './views/receipts.ts';
import { runView } from './views/run.ts';
import { searchRuns } from './views/run-list.ts';
import { listScopes } from './views/scopes.ts';
import { createSummaryCache, type SummaryCache } from './views/summary-cache.ts';

export interface QuerySource extends Project {
  /** Opens the state without starting or resuming any run. */
  read<T>(use: (state: State) => Promise<T>): Promise<T>;
  /** Undefined if they can press no button. */
  user?(repository: State['repository'], isPressing?: boolean): Promise<ConsoleUser | undefined>;
  /** Why the user may not read a plan's complete diff. By default, their access to the state decides. */
  diffRefusal?(digest: string): Promise<string | undefined>;
  readonly flags: HintFlags;
  readonly file?: DriftInput | undefined;
  /** Shown above every page. */
  readonly notes?: readonly string[];
}

/** What the local console also acts on. */
export interface UiSource extends QuerySource {
  /** Runs `approve` or `reject`, and returns the run's report once it pauses or finishes. */
  decide(verdict: Decision['verdict'], digest: string): Promise<RunReport>;
  /** Runs the command that a button stands for. It returns a run's report likewise, or else the command's answer. */
  press(button: ButtonRequest): Promise<RunReport | string>;
}

/** A terminal's colour codes, as `printable` has escaped them. */
const escapedColours = /\\u001b\[[\d;]*m/g;

type Handler<T> = (query: URLSearchParams, body: Buffer) => T | Promise<T>;
type Handlers<Responses> = { readonly [Name in keyof Responses]: Handler<Responses[Name]> };

/** By method and path, such as `GET /api/run`. */
export type Routes = ReadonlyMap<string, Handler<unknown>>;

export function createQueries(source: QuerySource, cache: SummaryCache): Handlers<Queries> {
  const flags: HintFlags = { ...source.flags, reader: { channel: 'console', ...source.flags.reader } };
  const read = <T>(use: (page: Page) => Promise<T>): Promise<T> =>
    source.read(({ store, repository }) => use({ store, repository, flags, project: source }));
  // Finding the user can start git or ask AWS, so only the pages with buttons do it.
  const readAsUser = <T>(use: (page: Page) => Promise<T>): Promise<T> =>
    read(async (page) => use({ ...page, user: await source.user?.(page.repository) }));
  return {
    session: () => sessionView(source),
    overview: () => readAsUser((page) => overview(page, cache)),
    history: (query) => readAsUser((page) => historyView(page, query.get('all') ? maxReceiptsSearched : undefined)),
    runs: (query) => read((page) => searchRuns(page, query.get('q') ?? '')),
    run: (query) => readAsUser((page) => runView(page, required(query, 'run'))),
    'tool-output': (query) =>
      read(async (view) => {
        const wanted = { ...view, run: required(query, 'run'), other: required(query, 'line') };
        return (await toolOutput(wanted, await source.lacksWorkers?.())).text(plainScreen).replace(escapedColours, '');
      }),
    approval: (query) => readAsUser((page) => approvalView(page, required(query, 'digest'))),
    async changes(query) {
      const digest = fullDigest(query);
      const refusal = await source.diffRefusal?.(digest);
      return read((page) => changesView(page, { digest, refusal, isDifference: query.get('part') === 'difference' }));
    },
    'tool-diff': (query) => read((view) => toolDiffs(view, required(query, 'digest'))),
    scans: () => read(async (view) => listScans(view, await currentScans(view, cache))),
    drift: (query) => readAsUser((view) => scanView(view, required(query, 'run'))),
    'drift-file': () => requireFile(source).read(),
    scopes: () => read(listScopes),
    receipts: (query) => read((view) => receiptsView(view, placeIn(query))),
  };
}

export function createRoutes(source: UiSource): Routes {
  const queries = createQueries(source, createSummaryCache());
  const pressing =
    (name: ButtonAction): Handler<ActionResult> =>
    (query, body) =>
      press(source, name, query, body.toString('utf8'));
  const actions: Handlers<Actions> = {
    approve: (query) => decide(source, 'approve', fullDigest(query)),
    reject: (query) => decide(source, 'reject', fullDigest(query)),
    retry: pressing('retry'),
    cancel: pressing('cancel'),
    confirm: pressing('confirm'),
    repair: pressing('repair'),
    rollback: pressing('rollback'),
    hold: pressing('hold'),
    unhold: pressing('unhold'),
    hotfix: pressing('hotfix'),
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

/** The command checks the user's role. The check before it adds their channel, and that the page is still true. */
async function press(
  source: UiSource,
  name: ButtonAction,
  query: URLSearchParams,
  reason: string,
): Promise<ActionResult> {
  const button = await source.read(async (state) => {
    const action = (await actionOf(name, state, query, reason)) as ButtonRequest;
    const user = await source.user?.(state.repository, true);
    if (user) await checkAction({ ...state, user }, action);
    return action;
  });
  const result = await source.press(button);
  if (typeof result === 'string') return { text: result, tone: 'good' };
  return { run: result.run, text: `${outcomeOf(result).title}.`, tone: statusBadge(result.status).tone };
}
