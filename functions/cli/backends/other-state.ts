import { adviceOf, hasCode, LockkeeperError, problemOf, withAdvice } from '../../../shared/errors/error.ts';
import type { Invocation, Target } from '../model/input.ts';
import type { Backend } from './backend.ts';

type Lookup = Target & Pick<Invocation, 'run' | 'digest'>;

/**
 * `--sim` has its own local state. If a run or plan was not found but exists in the other state, says so in the hint.
 * @param other the local backend with the opposite `--sim` setting.
 */
export async function withOtherStateHint(error: unknown, input: Lookup, other: Backend): Promise<unknown> {
  if (input.installation !== undefined || !hasCode(error, 'NOT_FOUND', 'QUESTION_UNKNOWN')) return error;
  if (!(await holds(other, input).catch(() => false))) return error;
  const hint = input.sim
    ? 'It belongs to the state of your real providers. To use it, repeat the command without --sim.'
    : 'It belongs to a simulated run. Repeat the command with --sim.';
  return new LockkeeperError(withAdvice(problemOf(error), hint), { cause: error });
}

/** A run or plan that was not found may belong to the other database role, which this one cannot see. Says so in the hint. */
export async function withOtherRoleHint(error: unknown, input: Lookup, backend: Backend): Promise<unknown> {
  const isLookup = input.installation === undefined && (input.run ?? input.digest) !== undefined;
  if (!isLookup || !hasCode(error, 'NOT_FOUND', 'QUESTION_UNKNOWN')) return error;
  const side = await backend.read(async ({ store }) => store.table.otherSide?.side).catch(() => undefined);
  if (!side || (await holds(backend, input).catch(() => false))) return error;
  const problem = problemOf(error);
  const kind = side === 'production' ? 'a protected' : 'an unprotected';
  const advice = `If it belongs to ${kind} environment, this database role cannot read it: use the ${side} role’s secret.`;
  return new LockkeeperError(withAdvice(problem, ...adviceOf(problem), advice), { cause: error });
}

async function holds(backend: Backend, { run, digest }: Lookup): Promise<boolean> {
  if (run === undefined && digest === undefined) return false;
  const { findRun } = await import('../../../shared/store/runs/find-run.ts');
  const { findPlan } = await import('../../../shared/store/approvals/find-plan.ts');
  return backend.read(async ({ store, repository }) => {
    await (digest === undefined ? findRun(store, repository.id, run ?? '') : findPlan(store, repository.id, digest));
    return true;
  });
}
