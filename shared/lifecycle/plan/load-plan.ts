import { type PlanLines, type PlanLocation, readPlanLines } from '../../engine/plan-file/plan-lines.ts';
import { combinedError, requestOf } from '../../errors/details.ts';
import { type Problem, problemOf, RetryLater } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { selectionOf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { policyDenials } from '../../policy/authorize/denials.ts';
import { assertHostsGranted } from '../../policy/authorize/merged-plan.ts';
import { isProtected } from '../../policy/policy.ts';
import { unknownLineWarnings } from '../../policy/read/drift-rules.ts';
import { contextOf, maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { assertStateIsHere } from '../../store/moves/state-elsewhere.ts';
import { fetchPolicyText, parsePolicyText } from '../../store/repositories/load-policy.ts';
import { assertMayWrite } from '../../store/sides/environment-side.ts';
import { closeEarly } from '../finish/close-early.ts';
import { guardWarnings } from './guard-warnings.ts';
import { readLivePlan } from './live-plan.ts';
import type { PastLines } from './past-lines.ts';
import { policyChangeWarnings, unknownRuleOp } from './policy-changed.ts';
import { readRollbackPlan } from './rollback-plan.ts';
import { type SelectedLines, selectLines } from './select-lines.ts';
import { withMergeAdvice } from './unmerged-policy.ts';

export interface LoadedPlan extends SelectedLines, Omit<PlanLines, 'bytes' | 'declared' | 'lines'> {
  /** The current policy of the default branch. */
  readonly policy: Policy;
  /** Set if the lines come from commits that the scope has had before. */
  readonly past?: PastLines;
  /** The text of both files. */
  readonly source: { readonly plan: string; readonly policy?: string };
}

/**
 * Reads the plan file at the run's commit, validates it against policy and returns its active lines.
 * @param given replaces that file's lines.
 * @throws LockkeeperError with the first error; `details.problems` lists all.
 */
export async function loadPlan(
  ports: Pick<Ports, 'objects' | 'codeHost' | 'variable' | 'registry' | 'timing' | 'mode' | 'workingPolicy'>,
  run: PlanLocation,
  given?: PlanLines,
): Promise<LoadedPlan> {
  const { bytes, hash, recipes, rollback, onFailure, lines, inactive, declared, providers, warnings } =
    given ?? (await readPlanLines(ports, run));
  const text = await fetchPolicyText(ports, run.repository);
  const policy = parsePolicyText(ports, text);
  const denied = policyDenials(ports, policy, run.environment, lines);
  if (denied.length > 0) throw combinedError(await withMergeAdvice(ports, run, lines, denied));
  const protects = protectedEnvironments(ports, run, { policy, lines });
  // The CLI refuses earlier, unless only a plugin's op knows that its line writes a protected environment.
  const unmerged = protects.length > 0 ? ports.registry.unmergedPlugin?.() : undefined;
  // mutation-point: plugins.protected-line
  if (unmerged) throw combinedError([unmerged]);
  const unknownOp = await unknownRuleOp(ports, run.repository, policy, protects);
  if (unknownOp) throw combinedError([unknownOp]);
  const policyWarnings = unknownLineWarnings(
    policy,
    run.environment,
    lines.map(({ id }) => id),
  );
  const environments = environmentsWritten(ports, run, { policy, lines });
  const ofGuards = guardWarnings(ports, { policy, text, context: contextOf(run), lines, declared, environments });
  const source = { plan: Buffer.from(bytes).toString('utf8'), ...(text === undefined ? {} : { policy: text }) };
  return {
    hash,
    recipes,
    rollback,
    onFailure,
    lines,
    inactive,
    ...definedFields({ providers }),
    warnings: [...warnings, ...(given ? [] : await policyChangeWarnings(ports, run)), ...policyWarnings, ...ofGuards],
    policy,
    source,
  };
}

/** The protected environments that the run or any of its lines writes to. If there are any, the run requires approval. */
export function protectedEnvironments(
  ports: Pick<Ports, 'registry'>,
  run: PlanLocation,
  loaded: Pick<LoadedPlan, 'policy' | 'lines'>,
): string[] {
  return environmentsWritten(ports, run, loaded).filter((environment) => isProtected(loaded.policy, environment));
}

/** The run's environment, and any other that one of its lines writes to. */
export function environmentsWritten(
  ports: Pick<Ports, 'registry'>,
  run: PlanLocation,
  { lines }: Pick<LoadedPlan, 'policy' | 'lines'>,
): string[] {
  const writes = (line: ActiveLine) =>
    ports.registry.find(line.adapter, line.op)?.writesEnvironment(line.params, line.provider, contextOf(run));
  const written = new Set([run.environment, ...lines.map((line) => writes(line) ?? run.environment)]);
  return [...written].sort();
}

/** Loads the run's lines. If the plan or selection is invalid or denied, fails the run and returns undefined. */
export async function loadPlanOrEndRun(
  ports: Ports,
  run: Run,
  beforeEnd?: (problem: Problem) => Promise<void>,
): Promise<LoadedPlan | undefined> {
  try {
    const earlier = (await readRollbackPlan(ports, run)) ?? (await readLivePlan(ports, run));
    const loaded = { ...(await loadPlan(ports, run, earlier)), ...definedFields({ past: earlier?.past }) };
    await assertStateIsHere(ports, run.repository.id, loaded.policy);
    assertMayWrite(ports.table, run.environment, protectedEnvironments(ports, run, loaded));
    const selection = selectionOf(run);
    const selected = selection ? { ...loaded, ...selectLines(ports, run, selection, loaded) } : loaded;
    await assertHostsGranted(ports, run, selected);
    return selected;
  } catch (error) {
    const problem = goneCommit(ports, run, problemOf(error)) ?? problemOf(error);
    if (!endsTheRun(problem)) throw error;
    const masked = maskProblem(ports, problem);
    await beforeEnd?.(masked);
    await closeEarly(ports, run, 'failed', masked);
    return undefined;
  }
}

/** GitHub may not serve a commit in the first seconds after its push. */
const commitGraceMs = 15_000;

/** @throws RetryLater while the commit may still appear. */
function goneCommit({ clock }: Pick<Ports, 'clock'>, { commit, request }: Run, cause: Problem): Problem | undefined {
  if (requestOf(cause).refusal !== 'unknown-commit') return undefined;
  if (clock.now() - Date.parse(request.startedAt) < commitGraceMs) throw new RetryLater(cause.message, 5);
  return {
    code: 'PLAN_MISSING',
    message: `GitHub does not have commit ${commit.slice(0, 7)}, so its plan cannot be read.`,
    hint: 'Push the commit again, or start a run of the branch’s current commit.',
  };
}

/** Plan and policy errors end the run. Infrastructure errors are retried. */
export const endsTheRun = (problem: Problem): boolean =>
  !['INTERNAL', 'CODE_HOST', 'STORE_UNREACHABLE'].includes(problem.code) && !problem.code.startsWith('PROVIDER_');
