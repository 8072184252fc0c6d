/** `drift --all-plans`, for a scheduled job: one result for every plan that was released in an environment. */

import { realpathSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { say, spellProblem } from '../../../shared/advice/sentences.ts';
import type { ReadDocument } from '../../../shared/drift/format/read-document.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import { codedError, LockkeeperError, type Problem, usageError } from '../../../shared/errors/error.ts';
import { storedPlans } from '../../../shared/intake/requests/stored-plans.ts';
import { defaultPlanName } from '../../../shared/model/config/plan.ts';
import type { PlanSource } from '../../../shared/model/run/purpose/purpose.ts';
import { planWithPath } from '../../../shared/plan/plan-path.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { readHead } from '../../../shared/store/ledger/head.ts';
import { findFormerPlans, removedPlanWarning } from '../../queries/former-plans.ts';
import { readerOf } from '../../queries/reader.ts';
import type { CommandResult, Screen } from '../../queries/result.ts';
import type { Backend } from '../backends/backend.ts';
import { currentPlansIn } from '../backends/current-plans.ts';
import { inCi } from '../checkout/git/ci-variables.ts';
import { listedPlans } from '../checkout/project/listed-plans.ts';
import { declaredEnvironments } from '../checkout/project/plan-file.ts';
import { isFile } from '../checkout/project/plan-name.ts';
import { locateScope, resolveCheckout, resolveScope } from '../checkout/release.ts';
import { stateUrlOf } from '../checkout/state-variables.ts';
import type { Context } from '../model/context.ts';
import type { DriftInput } from '../model/input.ts';
import { errorText, findingsText } from '../output/problem-text.ts';
import { filterOf } from '../selectors/resolve.ts';
import { type DriftOutcome, driftResult } from './result.ts';

type PlanContext = Context & { readonly backend: Backend };

interface PlanResult {
  readonly plan: string;
  /** Why it was not read. */
  readonly skipped?: string;
  readonly result?: CommandResult;
  readonly problem?: Problem | undefined;
}

/** Goes on after a plan fails. Exits with 1 if any read failed, even in part. @throws LockkeeperError USAGE */
export async function driftOfAllPlans(
  input: DriftInput,
  context: PlanContext,
  read: (input: DriftInput) => Promise<DriftOutcome>,
): Promise<CommandResult> {
  const env = checkFlags(input, context);
  const results: PlanResult[] = [];
  for (const { name, path } of await plansOf({ ...input, env }, context)) {
    const own = { ...input, env, plan: path, planGiven: true, text: true } as const;
    const skipped = await whySkipped(own, context);
    if (skipped) results.push({ plan: name, skipped });
    else {
      const outcome = await read(own);
      const result = driftResult(outcome, own, context);
      results.push({ plan: name, result, problem: result.problem ?? unreadProblem(outcome.document) });
    }
  }
  if (results.every(({ skipped }) => skipped)) assertHasState(input, context);
  const removed = await removedPlans({ ...input, env }, context);
  const unchecked = removed.filter(({ isRead }) => !isRead).map(({ plan }) => plan);
  const warnings = removed.map(({ warning }) => warning);
  const failed = results.filter(({ problem }) => problem);
  const unread = failed.find(({ problem }) => problem?.code !== 'DRIFT_FOUND');
  const checked = results.filter(({ result }) => result).length;
  const misdirected = checked === 0 ? await wrongPlace({ ...input, env }, results, context) : undefined;
  const { problem = misdirected } = unread ?? failed[0] ?? {};
  const names = failed.map(({ plan }) => plan).join(', ');
  const summary = `Checked ${count(checked, 'plan')} in ${env}.${failed.length > 0 ? ` Drifted or not read: ${names}.` : ''}${unchecked.length > 0 ? ` Removed, and not checked: ${unchecked.join(', ')}.` : ''}`;
  return {
    exit: problem ? 1 : 0,
    ...(problem && { problem }),
    document: {
      plans: [
        ...results.map(({ plan, skipped, result }) => ({ plan, ...(skipped && { skipped }), ...result?.document })),
        ...unchecked.map((plan) => ({ plan, skipped: 'It was removed, but still manages resources.' })),
      ],
      ...(warnings.length > 0 && { warnings }),
    },
    text: (screen) =>
      [
        ...results.map((one) => planText(one, screen)),
        ...warnings.map((one) => findingsText([one], screen)),
        `${plain(summary)}\n`,
      ].join('\n') + (misdirected ? errorText(misdirected, screen) : ''),
  };
}

function planText({ plan, skipped, result, problem }: PlanResult, screen: Screen): string {
  const heading = `Plan ${plain(plan)}:`;
  if (!result) return `${heading} ${plain(skipped ?? '')}\n`;
  // The list of a read that ran names its plan.
  return `${result.text(screen) || `${heading}\n`}${problem ? errorText(problem, screen) : ''}`;
}

/** A job that checks nothing passes only while a real environment waits for its first release. */
async function wrongPlace(
  input: DriftInput & { env: string },
  results: readonly PlanResult[],
  { cwd, environment }: Context,
): Promise<Problem | undefined> {
  const { env } = input;
  if (results.every(({ skipped }) => skipped === lacks(env)))
    return { code: 'ENV_UNKNOWN', message: `No plan has the environment ${env}.`, hint: 'Correct --env.' };
  if (env === 'preview' || isInstallationScan(input)) return undefined;
  const { scope, repository } = await resolveScope(input, environment, cwd);
  if (scope === mainScope) return undefined;
  return {
    code: 'DRIFT_NOT_READ',
    message: `Nothing was applied in scope ${scope} of ${env}, so nothing was checked.`,
    hint: `To check what ${repository.defaultBranch} released, run it on that branch. If the default branch has another name, run \`git remote set-head origin --auto\`.`,
  };
}

const lacks = (environment: string): string => `It has no environment ${environment}.`;

/** Otherwise a job that has lost its secrets would pass every night. */
function assertHasState(input: DriftInput, { environment }: Context): void {
  if (input.sim || !inCi(environment) || (input.installation ?? stateUrlOf(input, environment)) !== undefined) return;
  throw codedError(
    'STATE_REQUIRED',
    'This CI job has no state to compare with: neither LOCKKEEPER_STATE nor LOCKKEEPER_STATE_URL is set.',
  );
}

/** Returns the environment. */
function checkFlags(input: DriftInput, { environment }: Context): string {
  const { planGiven, member, resource, show, stream, output, format } = input;
  const schema = format === 'chant' ? format : undefined;
  const given = { plan: planGiven, member, resource, show, stream, output, format: schema };
  const [flag] = Object.entries(given).find(([, value]) => value) ?? [];
  if (flag) throw usageError(`--all-plans and --${flag} cannot be combined.`, 'Remove one of the two flags.');
  const env = input.env ?? environment['LOCKKEEPER_CTX_ENV'];
  if (env) return env;
  throw usageError('--all-plans needs an environment.', 'Add --env, as in `--env production`.');
}

async function plansOf(input: DriftInput, context: PlanContext): Promise<PlanSource[]> {
  const { cwd } = context;
  const checkout = await resolveCheckout(cwd);
  const { plans, problem } = await listedPlans(checkout);
  if (problem) throw new LockkeeperError(problem);
  const root = realpathSync(checkout.folder);
  const listed =
    plans.length === 0
      ? [{ name: defaultPlanName, path: input.plan }]
      : plans.map(({ name, path }) => ({ name, path: relative(realpathSync(cwd), join(root, path)) }));
  const unlisted = (await appliedFiles(input, context)).filter((file) => !planWithPath(listed, file));
  // Projects in subfolders need no plan at the root.
  const hasNoDefault = plans.length === 0 && unlisted.length > 0 && !isFile(cwd, input.plan);
  return [...(hasNoDefault ? [] : listed), ...unlisted.map((path) => ({ name: path, path }))];
}

/** A local run can apply a file that no policy lists. A state that cannot be read is reported for the listed plans. */
async function appliedFiles(input: DriftInput, context: PlanContext): Promise<string[]> {
  const { cwd, backend } = context;
  if (input.installation !== undefined) return [];
  const stored = await backend
    .read(async ({ store, repository }) => {
      const { environment, scope } = await resolveScope(input, context.environment, cwd);
      return storedPlans(store, { repository: repository.id, environment, scope });
    })
    .catch(() => []);
  const files = stored.filter(({ lines }) => lines.length > 0).flatMap(({ paths }) => paths);
  return [...new Set(files.map((path) => relative(cwd, resolve(cwd, path))))].filter((path) => isFile(cwd, path));
}

interface RemovedPlan {
  readonly plan: string;
  readonly warning: Problem;
  /** Its file is still there, and is one of {@link appliedFiles}. */
  readonly isRead: boolean;
}

/** A renamed plan is read under its new name. A state that cannot be read is reported for the listed plans. */
async function removedPlans(input: DriftInput, { cwd, environment, backend }: PlanContext): Promise<RemovedPlan[]> {
  return backend
    .read(async (state) => {
      const current = await currentPlansIn(cwd, state.repository, input);
      if (!current) return [];
      const selected = await resolveScope(input, environment, cwd);
      const { defaultBranch } = state.repository;
      const place = isInstallationScan(input)
        ? { environment: selected.environment, scope: mainScope, branch: defaultBranch }
        : { ...selected, branch: selected.branch ?? defaultBranch };
      return [...(await findFormerPlans(state, place, current))]
        .filter(([, { renamedTo }]) => renamedTo === undefined)
        .map(([plan, former]) => ({
          plan,
          warning: spellProblem(removedPlanWarning(plan, former, place, current), readerOf(input)),
          isRead: input.installation === undefined && former.path !== undefined && isFile(cwd, former.path),
        }));
    })
    .catch(() => []);
}

/** A plan whose file or state cannot be read is not skipped, so that its read reports the problem. */
async function whySkipped(
  input: DriftInput & { env: string },
  { cwd, backend }: PlanContext,
): Promise<string | undefined> {
  const { declared } = declaredEnvironments(cwd, input.plan);
  if (declared && !declared.includes(input.env)) return lacks(input.env);
  return backend
    .readScope(input, async ({ store }, located) => {
      // A pull request's job would select its own scope.
      const { key, scope } = isInstallationScan(input)
        ? locateScope({ ...located, scope: mainScope }, located.plan)
        : located;
      return (await readHead(store.table, key)) ? undefined : `It was never applied in ${input.env}, scope ${scope}.`;
    })
    .catch(() => undefined);
}

/** For a job that reads a single plan: fails a passed result as `--all-plans` would. */
export function failIfUnread(result: CommandResult): CommandResult {
  const { records = [] } = result.document as Partial<ReadDocument>;
  const problem = result.exit === 0 && unreadProblem({ records });
  return problem ? { ...result, exit: 1, problem } : result;
}

/** One expired credential must not hide drift from a job that nobody watches. */
function unreadProblem({ records }: Pick<ReadDocument, 'records'>): Problem | undefined {
  const failed = records.filter(
    ({ unobserved, fellBackFrom }) =>
      fellBackFrom !== undefined || /^(read|preview)-failed$/.test(unobserved?.reason ?? ''),
  );
  if (failed.length === 0) return undefined;
  const message = `${count(failed.length, 'resource')} could not be read, so drift there is unknown.`;
  return { code: 'DRIFT_NOT_READ', message, hint: 'Fix the cause above, then run it again.' };
}

/** An installation scans the default branch, whatever is checked out. `--read state` reads the ledger of any scope. */
export const isInstallationScan = ({ installation, read }: DriftInput): boolean =>
  installation !== undefined && read !== 'state';

/** Names the default branch unless it is checked out, so that suggested commands act on what was scanned. Warns if another scope was selected. */
export async function onDefaultBranch(
  input: DriftInput,
  { backend, cwd, environment, reporter }: Context & { readonly backend: Backend },
): Promise<DriftInput> {
  const place = await resolveScope(input, environment, cwd).catch(() => undefined);
  if (input.sha) reporter.note('--sha has no effect on drift: an installation scans the tip of the default branch.');
  if (place?.scope === mainScope) return input;
  // The scan itself reports an installation that cannot be read.
  const { defaultBranch } = await backend
    .read(async ({ repository }) => repository)
    .catch(async () => (await resolveCheckout(cwd, environment)).repository);
  const { scope = mainScope } = filterOf(input, defaultBranch);
  if (scope !== mainScope) {
    const step: Step = {
      verb: 'plan',
      to: 'see it',
      how: input.allPlans ? 'once for each plan, with --plan' : undefined,
    };
    reporter.note(say(readerOf({ ...input, plan: input.member ?? input.plan }), notChecked(scope), step));
  } else if (place && (place.pullRequest !== undefined || environment['LOCKKEEPER_CTX_BRANCH']))
    reporter.note(notChecked(place.scope));
  const { pr: _ignored, ...others } = input;
  return { ...others, branch: defaultBranch };
}

const notChecked = (scope: string): string =>
  `An installation scans only the default branch. Drift in scope ${scope} is not checked.`;
