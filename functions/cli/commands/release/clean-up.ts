import type { Reader } from '../../../../shared/advice/reader.ts';
import { hintOf, spellProblem } from '../../../../shared/advice/sentences.ts';
import { advised } from '../../../../shared/errors/advice.ts';
import { codedError, type Problem, usageError } from '../../../../shared/errors/error.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { deleteExpired, findExpired } from '../../../../shared/platform/postgres/expire.ts';
import { environmentsIn } from '../../../../shared/policy/policy.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { count } from '../../../../shared/render/text/labels.ts';
import { wrapLines } from '../../../../shared/render/text/wrap.ts';
import { pullRequestOfScope } from '../../../../shared/store/previews/in-the-way.ts';
import { loadPolicy } from '../../../../shared/store/repositories/load-policy.ts';
import { didYouMean } from '../../../../shared/text/nearest.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import type { Store } from '../../../queries/reader.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { locateState } from '../../backends/local/locate-state.ts';
import { connectState } from '../../backends/local/postgres/open.ts';
import { checkRole } from '../../backends/local/postgres/role.ts';
import { runOwnChecks } from '../../backends/local/soak/own-checks.ts';
import { createStorage, localPollMs } from '../../backends/local/storage.ts';
import { runnerHost } from '../../backends/local/workers/runner-host.ts';
import { movedWarnings } from '../../backends/moved-state.ts';
import { fetchMissing } from '../../checkout/fetch-missing.ts';
import { declaredEnvironments } from '../../checkout/project/plan-file.ts';
import { type Checkout, resolveRelease, withRepositoryId } from '../../checkout/release.ts';
import { stateUrlOf } from '../../checkout/state-variables.ts';
import { type CleanUp, cleanScopes, type ScopeOutcome } from '../../clean-up/clean-scopes.ts';
import { searchProviders } from '../../clean-up/search-providers.ts';
import { type Context, noteFor } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';
import type { RecoverableSession, SoakEnds } from '../../model/session.ts';
import { findingsText } from '../../output/problem-text.ts';
import { defaultWaitSeconds } from '../../runs/poll-run.ts';

type CleanUpInput = Input<never, 'dryRun'>;

/** Does for PostgreSQL state what an installation's sweep and nightly clean-up do. @throws LockkeeperError USAGE */
export async function cleanUpCommand(input: CleanUpInput, context: Context): Promise<CommandResult> {
  const url = checkInput(input, context);
  const { cwd, reporter, reader, signal, redactor } = context;
  const options = await locateState({ ...input, command: 'clean-up' }, context);
  const environment = withRepositoryId(context.environment, options.stored?.id);
  // Only the repository matters, whose default branch a CI job may know better than its checkout.
  const checkout = await resolveRelease({ plan: input.plan, branch: 'HEAD' }, environment, cwd);
  await fetchMissing(checkout, reporter.note, 'refresh');
  const codeHost = runnerHost(checkout.folder, context);
  const policy = await loadPolicy({ codeHost }, checkout.repository);
  const polling = { progress: reporter.progress, signal, everyMs: localPollMs, leaseSeconds: defaultWaitSeconds };
  const removals: RunReport[] = [];
  const onRemoval = (report: RunReport): void => void removals.push(report);
  const warnings = options.stored?.warning ? [options.stored.warning] : [];
  const warn = (warning: Problem): void => void warnings.push(warning);
  const findLost: CleanUp['findLost'] = (places) =>
    searchProviders(places, { url, stateDir: input.stateDir, gitFolder: checkout.folder, warn }, context);
  const job = {
    ...checkout,
    findLost,
    policy,
    polling,
    onRemoval,
    reader,
    note: noteFor(context),
    environment: input.env,
  };
  const clean = (store: Store, sessions?: RecoverableSession): Promise<ScopeOutcome[]> =>
    cleanScopes({ ...job, sessions, newHost: options.stored?.newHost, ports: { ...store, codeHost } });
  const storage = createStorage(options, context);
  const skipsPreviews = await storage.read(async (store) => {
    warnings.push(...(await movedWarnings(store.table, checkout.repository.id)));
    return checkJobRole(store, checkout, input.env, warn);
  });
  let soaks: SoakEnds = { checks: [], warnings: [] };
  const previews = await (input.dryRun
    ? storage.read(clean)
    : storage.write(checkout.folder, async (sessions) => {
        const outcomes = await clean(sessions.current().store, sessions);
        // Without --env, nothing says whose credentials the job has.
        if (input.env !== undefined)
          soaks = await runOwnChecks({ ...job, sessions }, { ...checkout, environment: input.env });
        return outcomes;
      }));
  const known = [...environmentsIn(policy), ...(declaredEnvironments(cwd, input.plan).declared ?? [])];
  if (input.env !== undefined && previews.length === 0 && !known.includes(input.env))
    warn(unknownEnvironment(input.env, known));
  const expired = await expireRows(url, input, context);
  const mode = { dryRun: input.dryRun === true, skipsPreviews };
  const outcomes = redactor.maskJson(previews.map((outcome) => withSpelledError(outcome, reader)));
  return { ...cleanUpResult(outcomes, warnings, soaks, expired, mode, reader), removals };
}

/** The command names no scope, so each error's steps take the scope that it occurred in. */
function withSpelledError(outcome: ScopeOutcome, typed: Reader): ScopeOutcome {
  const { error, plan, environment, scope } = outcome;
  const reader = { ...typed, plan, environment, pullRequest: pullRequestOfScope(scope) };
  return error ? { ...outcome, error: { ...spellProblem(error, reader), hint: hintOf(error, reader) } } : outcome;
}

/** Only a warning, because another plan file may declare it. */
const unknownEnvironment = (name: string, known: readonly string[]): Problem => ({
  code: 'ENV_UNKNOWN',
  message: `No preview is in the environment ${quoted(name)}${didYouMean(name, known)}, and the policy does not name it.`,
  hint: 'Check --env, or omit it to clean up every unprotected environment.',
});

/** Returns whether the role is production's, which cannot remove the preview role's previews. @throws LockkeeperError STATE_ROLE */
async function checkJobRole(
  store: Store,
  checkout: Checkout,
  environment: string | undefined,
  warn: (warning: Problem) => void,
): Promise<boolean> {
  const isProduction = store.table.otherSide?.side === 'preview';
  if (environment !== undefined) await checkRole(store, { ...checkout, environment }, 'read');
  else if (isProduction)
    warn({
      code: 'STATE_ROLE',
      message: 'This is the production role’s secret, so the preview role’s previews were not checked.',
      ...advised({ verb: 'clean-up', how: 'with the preview role’s secret too' }),
    });
  return isProduction;
}

/** Returns the state's URL. */
function checkInput(input: CleanUpInput, { environment }: Context): string {
  if (input.installation !== undefined)
    throw usageError('An installation cleans up by itself.', 'Remove the scheduled clean-up job.');
  const url = stateUrlOf(input, environment);
  if (url !== undefined) return url;
  throw input.sim
    ? usageError('env clean-up cannot be simulated.', 'Use --dry-run instead of --sim.')
    : codedError(
        'STATE_REQUIRED',
        'clean-up needs state in PostgreSQL, but neither LOCKKEEPER_STATE nor LOCKKEEPER_STATE_URL is set.',
        'Set LOCKKEEPER_STATE to a role’s secret.',
        { verb: 'destroy', to: 'remove a preview that a state folder manages' },
      );
}

/** Returns the number of items and objects whose time to live has passed. */
async function expireRows(url: string, { dryRun }: CleanUpInput, context: Context): Promise<number> {
  const { database, side, close } = await connectState(url, 'read', context);
  try {
    if (!database.hasSchema) return 0;
    const now = database.clock.now();
    const found = await findExpired(database, side, now);
    if (!dryRun) await deleteExpired(database, side, found, now);
    return found.items.length + found.objects.length;
  } finally {
    await close();
  }
}

const verbs: Readonly<Record<ScopeOutcome['action'], string>> = {
  removed: 'Removed',
  'would-remove': 'Would remove',
  finished: 'Finished',
  'would-finish': 'Would finish',
  kept: 'Kept',
  failed: 'Failed on',
};

const needsUser: readonly ScopeOutcome['reason'][] = ['inherited', 'protected', 'recoverable', 'shared', 'unmarked'];

/** Says which previews were kept or not checked. Neither counts as a failure. */
function leftoverRows(previews: readonly ScopeOutcome[], warnings: readonly Problem[]): string[] {
  const unknown = previews.filter(({ reason }) => reason === 'unknown').length;
  const left = previews.filter(({ reason }) => needsUser.includes(reason)).length;
  return [
    ...(unknown > 0
      ? [`Kept ${count(unknown, 'preview')} whose pull request was not checked, and may be closed.`]
      : []),
    ...(left > 0 ? [`Kept ${count(left, 'preview')} that no clean-up will remove.`] : []),
    ...(warnings.length > 0 ? [`Not everything was checked: see ${count(warnings.length, 'warning')} below.`] : []),
  ];
}

function cleanUpResult(
  previews: readonly ScopeOutcome[],
  unchecked: readonly Problem[],
  soaks: SoakEnds,
  expiredItems: number,
  { dryRun, skipsPreviews }: { readonly dryRun: boolean; readonly skipsPreviews: boolean },
  reader: Reader,
): CommandResult {
  const total = (...actions: string[]): number => previews.filter(({ action }) => actions.includes(action)).length;
  const failed = total('failed');
  const warnings = [...unchecked, ...soaks.warnings].map((warning) => spellProblem(warning, reader));
  const namesPlans = new Set(previews.map(({ plan }) => plan)).size > 1;
  const rows = previews.flatMap(({ action, plan, environment, scope, message, error }) => [
    plain(`${verbs[action]} ${scope} in ${environment}${namesPlans ? `, plan ${plan}` : ''}: ${message}`),
    ...(error?.hint ? [`  ${plain(error.hint)}`] : []),
  ]);
  const removed = count(total('removed', 'would-remove'), 'preview');
  const records = expiredItems > 0 ? ` and ${count(expiredItems, 'expired record')}` : '';
  const what =
    skipsPreviews && previews.length === 0
      ? `${count(expiredItems, 'expired record')} of the production role`
      : removed + records;
  const summary = [
    `${dryRun ? 'Would remove' : 'Removed'} ${what}.`,
    ...(failed > 0
      ? [`${count(failed, 'preview')} could not be checked or removed. The next clean-up tries again.`]
      : []),
    ...leftoverRows(previews, unchecked),
    ...soaks.checks.map(({ plan, environment, commit, outcome }) =>
      plain(`The last check of commit ${commit.slice(0, 7)} in ${environment}, plan ${plan}, ended as ${outcome}.`),
    ),
    ...(previews.some(({ reason }) => reason === 'lost')
      ? [
          'A lost preview may also have had variables or other resources that clean-up cannot list. Look for them at the providers.',
        ]
      : []),
  ];
  const lines = [...rows, ...(rows.length > 0 ? [''] : []), ...summary, ''];
  return {
    exit: failed > 0 ? 1 : 0,
    ...(failed > 0 && { problem: { code: 'CLEAN_UP_INCOMPLETE', message: summary[1] as string } }),
    document: {
      dryRun,
      previews,
      expiredItems,
      ...(soaks.checks.length > 0 && { soakChecks: soaks.checks }),
      ...(warnings.length > 0 && { warnings }),
    },
    text: (screen) =>
      wrapLines(lines.join('\n'), screen.columns) + (warnings.length > 0 ? `\n${findingsText(warnings, screen)}` : ''),
  };
}
