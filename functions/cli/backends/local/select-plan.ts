/** Decides which ledger a local command uses. Paths are relative to the project folder, like `--plan`, so that suggested commands can repeat them. */

import { realpathSync } from 'node:fs';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { codedError, LockkeeperError, type Problem, problemOf, withAdvice } from '../../../../shared/errors/error.ts';
import {
  formerPlan,
  isSameFile,
  listedPlan,
  planThatApplied,
  type StoredPlan,
  storedPlans,
} from '../../../../shared/intake/requests/stored-plans.ts';
import { sha256 } from '../../../../shared/json/sha256.ts';
import { planFileKey } from '../../../../shared/model/approval/plan-document.ts';
import { putByDigest } from '../../../../shared/model/approval/put-by-digest.ts';
import { defaultPlanName, defaultPlanPath } from '../../../../shared/model/config/plan.ts';
import type { MoveTarget, PlanSource, RunOptions } from '../../../../shared/model/run/purpose/purpose.ts';
import { type Run, runScope } from '../../../../shared/model/run/run.ts';
import { planSpellings, planWithPath } from '../../../../shared/plan/plan-path.ts';
import { listPendingApprovals } from '../../../../shared/store/approvals/find-request.ts';
import { type ScopeAddress, scopeKey } from '../../../../shared/table/keys.ts';
import { listed as listOf, quoted } from '../../../../shared/text/quoted.ts';
import type { Store } from '../../../queries/reader.ts';
import { planFolders } from '../../checkout/git/worktrees.ts';
import { listedPlans } from '../../checkout/project/listed-plans.ts';
import { readPlanBytes } from '../../checkout/project/plan-file.ts';
import { isFile, isPlanName } from '../../checkout/project/plan-name.ts';
import type { ResolvedScope } from '../../checkout/release.ts';
import { listActiveRuns } from '../../runs/poll-run.ts';
import type { PlanChoice, StartRequest } from '../backend.ts';
import { placeOfState } from './state/ledger-folders.ts';

/** What the policy and the state of one scope say about plans. */
export interface KnownPlans {
  readonly cwd: string;
  readonly root: string;
  readonly listed: readonly PlanSource[];
  readonly stored: readonly StoredPlan[];
  readonly problem?: Problem;
  /** The state folder lies outside a project in a subfolder, so other projects may use it too. */
  readonly sharesFolder: boolean;
  /** The command was started in a subfolder's project. */
  readonly fromSubfolder?: boolean;
}

type ScopeInFolder = Pick<ResolvedScope, 'repository' | 'folder' | 'environment' | 'scope'>;

export async function findKnownPlans(
  store: Store,
  place: ScopeInFolder,
  project: { readonly cwd: string; readonly stateDir: string },
): Promise<KnownPlans> {
  const [cwd, root] = [realpathSync(project.cwd), realpathSync(place.folder)];
  const { plans, problem } = await listedPlans(place);
  const address = { repository: place.repository.id, environment: place.environment, scope: place.scope };
  const stored = await Promise.all(
    (await storedPlans(store, address)).map((plan) => withFirstRun(store, address, plan)),
  );
  return {
    cwd,
    root,
    listed: plans.map(({ name, path }) => ({ name, path: spelled(cwd, pathFrom(cwd, join(root, path))) })),
    stored: stored.map((plan) => ({ ...plan, paths: plan.paths.map((path) => pathFrom(cwd, path)) })),
    ...(problem && { problem }),
    sharesFolder:
      cwd !== root &&
      pathFrom(project.cwd, project.stateDir).startsWith('../') &&
      placeOfState(root, resolve(cwd, project.stateDir))?.project !== relative(root, cwd),
  };
}

/** Before its first receipt, only an open run says which file has the ledger `main`. */
async function withFirstRun(store: Store, address: Omit<ScopeAddress, 'plan'>, plan: StoredPlan): Promise<StoredPlan> {
  if (plan.name !== defaultPlanName || plan.hasReceipt || !plan.active) return plan;
  const pending = await listPendingApprovals(store, address.repository);
  const applies = [...pending.map(({ run }) => run), ...(await listActiveRuns(store))].filter(
    (run) => run.kind === 'apply' && runScope(run) === scopeKey({ ...address, plan: plan.name }),
  );
  return { ...plan, paths: applies.map((run) => run.plan.path) };
}

const pathFrom = (folder: string, path: string): string =>
  relative(folder, resolve(folder, path)).replaceAll('\\', '/');
const spelled = (cwd: string, path: string): string => planSpellings(path).find((one) => isFile(cwd, one)) ?? path;

/** An absolute path may lead through a link to the project folder. */
const normalized = ({ cwd }: KnownPlans, path: string): string =>
  pathFrom(
    cwd,
    isAbsolute(path) && isFile(cwd, path)
      ? join(realpathSync(resolve(path, '..')), relative(resolve(path, '..'), path))
      : path,
  );

/**
 * Resolves `--plan`: a file, or the name or last path of a plan.
 * @throws LockkeeperError PLAN_MISSING; POLICY_INVALID if the policy may name the file but cannot be read.
 */
export function selectPlan(known: KnownPlans, given: string): PlanSource {
  const { cwd, listed, stored, problem } = known;
  const path = normalized(known, given);
  const named = planWithPath(listed, path);
  if (named) return { name: named.name, path: given };
  const exists = isFile(cwd, path);
  const found = exists ? undefined : (listedPlan(listed, given) ?? formerPlan(listed, stored, path));
  // Suggested commands omit the default path, and would then cover every plan.
  if (found)
    return found.path === defaultPlanPath && !listed.some(({ name }) => name === found.name) && listed.length > 0
      ? { ...found, path: found.name }
      : found;
  if (problem && !(isSameFile(path, defaultPlanPath) && stored.every(({ name }) => name === defaultPlanName))) {
    const applied = planThatApplied(stored, path);
    if (applied) return { name: applied.name, path: given };
    throw new LockkeeperError(
      withAdvice(problem, `The policy names the ledger of ${given}.`, { verb: 'validate', first: 'correct it' }),
    );
  }
  if (exists) return { name: nameOfUnlisted(known, path), path: given };
  if (given === defaultPlanName && listed.length === 0) return { name: given, path: spelled(cwd, defaultPlanPath) };
  // A scope has no receipt before its first apply ends.
  const isUnambiguous =
    listed.length === 0 &&
    !isPlanName(given) &&
    stored.every(({ name, paths }) => name === defaultPlanName && paths.length === 0);
  if (isUnambiguous || (path === defaultPlanPath && !stored.some(({ active }) => active)))
    return { name: defaultPlanName, path: given };
  const names = [...new Set([...listed, ...stored].map(({ name }) => name))];
  const message = `${quoted(given)} is neither a plan file nor a plan of this scope.${names.length === 0 ? '' : ` Known plans: ${listOf(names)}.`}`;
  throw codedError('PLAN_MISSING', message, 'Pass the file or name of a plan to --plan.');
}

/** A file that the policy does not list is `main`, unless another file is. It is then named after its path, which no listed plan can be. */
function nameOfUnlisted(known: KnownPlans, path: string): string {
  const { cwd, root, listed, stored, sharesFolder } = known;
  const own = nameAfterPath(known, path);
  if (listed.length > 0 || stored.some(({ name }) => name === own)) return own;
  const main = stored.find(({ name }) => name === defaultPlanName);
  if (sharesFolder && (!main || isFile(root, defaultPlanPath))) return own;
  if (isSameFile(path, defaultPlanPath)) return defaultPlanName;
  // Projects in subfolders can start at the same time, before a run says whose file `main` is.
  const isUnclaimed = !main || main.paths.length + main.lines.length === 0;
  if (isUnclaimed && known.fromSubfolder && planFolders(root).length > 1) return own;
  const others = (main?.paths ?? []).filter((other) => isFile(cwd, other));
  const holder =
    others.find((other) => isSameFile(other, defaultPlanPath)) ?? others.find((other) => !hasOwnLedger(known, other));
  return holder === undefined || holder === path ? defaultPlanName : own;
}

const nameAfterPath = ({ cwd, root }: KnownPlans, path: string): string => pathFrom(root, resolve(cwd, path));
const hasOwnLedger = (known: KnownPlans, path: string): boolean =>
  known.stored.some(({ name }) => name === nameAfterPath(known, path));

/** The plan whose ledger has the selected plan's resources. After a rename or an upgrade they move only with the next run that writes. */
export function holderOf(known: KnownPlans, { name, path }: PlanSource): string {
  const own = known.stored.find((plan) => plan.name === name);
  if (own && (own.lines.length > 0 || own.hasReceipt)) return name;
  return planThatApplied(known.stored, normalized(known, path))?.name ?? name;
}

/** The plan under which to repeat or undo an apply. Its resources follow its file, which may have another name by now. */
export function currentPlanOf(known: KnownPlans, run: Run): Run['plan'] {
  const { plan } = run;
  const isKnown =
    planWithPath(known.listed, normalized(known, plan.path)) !== undefined ||
    (isFile(known.cwd, plan.path) && !known.problem);
  // A run that can still resume must keep its scope.
  const isOver = run.phase === 'done' && run.timers.resumeAt === undefined;
  return plan.object !== undefined && isOver && isKnown ? { ...plan, name: selectPlan(known, plan.path).name } : plan;
}

/** The listed plans, and the unlisted files that were applied in this scope or are `selected`. */
function currentPlans(known: KnownPlans, selected: readonly PlanSource[]): PlanSource[] {
  const { cwd, root, listed, stored, problem } = known;
  const applied = stored.flatMap(({ name, paths }) =>
    !isPlanName(name) ? [pathFrom(cwd, join(root, name))] : name === defaultPlanName ? paths : [],
  );
  const unlisted = problem
    ? []
    : applied.filter((path) => isFile(cwd, path) && !planWithPath(listed, path)).map((path) => selectPlan(known, path));
  const isOnlyPlan = listed.length === 0 && stored.every(({ name }) => name === defaultPlanName);
  const isCurrent = ({ name, path }: PlanSource): boolean =>
    isOnlyPlan || isFile(cwd, path) || listed.some((plan) => plan.name === name);
  const all = [...listed, ...unlisted, ...selected.filter(isCurrent).map(({ name, path }) => ({ name, path }))];
  return [...new Map(all.map((plan) => [plan.name, plan])).values()];
}

/** Stores every plan's file, so that the run sees lines that moved between them in the working tree. */
export async function storePlans(
  store: Store,
  known: KnownPlans,
  selected: readonly PlanSource[],
): Promise<Pick<RunOptions, 'plans'>> {
  return { plans: await Promise.all(currentPlans(known, selected).map((plan) => withFile(store, known, plan))) };
}

/** The default file is always `main`. Another file that has had that ledger so far gets its own, and keeps its resources. */
function withDefaultAsMain(known: KnownPlans, { name, path }: PlanSource): KnownPlans {
  if (name !== defaultPlanName || !isSameFile(path, defaultPlanPath) || !isFile(known.cwd, path)) return known;
  const withPath = (plan: StoredPlan): StoredPlan => ({ ...plan, paths: [...plan.paths, path] });
  return { ...known, stored: known.stored.map((plan) => (plan.name === name ? withPath(plan) : plan)) };
}

/** The run options that concern plans, and where a `move` transfers to. @throws LockkeeperError PLAN_MISSING if a `move` has no file to move to. */
export async function planOptions(
  store: Store,
  known: KnownPlans,
  plan: PlanSource,
  { intent, to, as, planGiven }: Pick<StartRequest, 'intent' | 'to' | 'as' | 'planGiven'>,
): Promise<Pick<RunOptions, 'plans'> & { readonly moveTo?: MoveTarget }> {
  // Without --plan, a destroy covers the ledger `main`, whichever file has it.
  if (intent === 'destroy' && !planGiven) return storePlans(store, known, [plan]);
  if (intent !== 'move') return storePlans(store, withDefaultAsMain(known, plan), [plan]);
  const receiver = await withFile(store, known, selectReceiver(known, to ?? ''));
  if (receiver.object === undefined) throw noReceiver(receiver.path);
  const moveTo = { plan: receiver, ...(as === undefined ? {} : { line: as }) };
  return { ...(await storePlans(store, known, [plan, receiver])), moveTo };
}

function selectReceiver(known: KnownPlans, to: string): PlanSource {
  try {
    return selectPlan(known, to);
  } catch (error) {
    throw problemOf(error).code === 'PLAN_MISSING' ? noReceiver(to) : error;
  }
}

const noReceiver = (to: string): LockkeeperError =>
  codedError('PLAN_MISSING', `Plan file ${to} was not found.`, 'Pass the file or name of an existing plan to --to.');

/** Adds the working tree's file, if there is one. */
async function withFile(store: Store, { cwd }: KnownPlans, plan: PlanSource): Promise<PlanSource> {
  return isFile(cwd, plan.path) ? { ...plan, object: await storePlanFile(store, readPlanBytes(cwd, plan.path)) } : plan;
}

export async function storePlanFile({ objects }: Store, bytes: Buffer): Promise<string> {
  const object = planFileKey(sha256(bytes));
  await putByDigest(objects, object, bytes.toString('utf8'));
  return object;
}

/** The plans that have resources or open runs in the scope or, if none has, those that had. A ledger that several files shared counts as the plans of those files. */
export function plansWithState(known: KnownPlans): (PlanChoice & { readonly name: string })[] {
  const current = currentPlans(known, []);
  const active = known.stored.filter((plan) => plan.active);
  const choices = (active.length > 0 ? active : known.stored).flatMap(({ name, lines }) => {
    const heirs = current.filter((plan) => plan.name !== name && holderOf(known, plan) === name);
    const own = current.find((plan) => plan.name === name);
    return [...heirs, own ?? { name, path: name }].map((plan) => ({
      name: plan.name,
      plan: isFile(known.cwd, plan.path) ? plan.path : plan.name,
      ledger: name,
      lines,
    }));
  });
  return [...new Map(choices.map((choice) => [choice.name, choice])).values()];
}

/** Whether a command without `--plan` has a plan to select. */
export const hasDefaultPlan = ({ cwd, listed }: KnownPlans): boolean =>
  isFile(cwd, spelled(cwd, defaultPlanPath)) || planWithPath(listed, defaultPlanPath) !== undefined;
