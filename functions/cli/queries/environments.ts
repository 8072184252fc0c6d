import { usageError } from '../../../shared/errors/error.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import type { EnvironmentStatus } from '../../../shared/model/run/environment-status.ts';
import { planSpellings } from '../../../shared/plan/plan-path.ts';
import { isProtected } from '../../../shared/policy/policy.ts';
import { readStatus } from '../../../shared/reporting/status/read-status.ts';
import { sideRefusal } from '../../../shared/store/sides/environment-side.ts';
import { listed } from '../../../shared/text/quoted.ts';
import type { View } from './view.ts';

interface SelectedEnvironments {
  readonly all: readonly EnvironmentStatus[];
  /** Those that the plan and `--env` select. */
  readonly environments: readonly EnvironmentStatus[];
  /** The names of those whose state belongs to the other database role. */
  readonly hidden: readonly string[];
}

/**
 * @param plan a plan's name, or its path from the repository root. Default: every plan.
 * @throws LockkeeperError USAGE if the plan or `--env` selects nothing; STATE_ROLE
 */
export async function selectEnvironments(
  { store, repository, flags }: View,
  policy: Policy,
  plan?: string,
): Promise<SelectedEnvironments> {
  const found = await readStatus({ ...store, isShared: flags.sharing !== undefined }, repository.id, policy);
  // The state of the other role's environments would read as empty.
  const hidden: string[] = [];
  for (const environment of new Set([...found.map((one) => one.environment), ...(flags.env ? [flags.env] : [])])) {
    const use = { repository: repository.id, environment, isProtected: isProtected(policy, environment) };
    const refusal = await sideRefusal(store.table, { ...use, access: 'read' });
    if (refusal && environment === flags.env) throw refusal;
    if (refusal) hidden.push(environment);
  }
  const all = found.filter(({ environment }) => !hidden.includes(environment));
  const name = policy.plans.find(({ path }) => planSpellings(path).includes(plan ?? ''))?.name ?? plan;
  const environments = select(select(all, 'plan', name), 'environment', flags.env);
  return { all, environments, hidden };
}

export const hiddenNotes = (hidden: readonly string[]): string[] =>
  hidden.length === 0 ? [] : [`Not shown, because the other database role has the state: ${hidden.join(', ')}.`];

function select(
  all: readonly EnvironmentStatus[],
  field: 'plan' | 'environment',
  wanted: string | undefined,
): readonly EnvironmentStatus[] {
  const found = all.filter((one) => wanted === undefined || one[field] === wanted);
  if (wanted === undefined || found.length > 0) return found;
  const known = [...new Set(all.map((one) => one[field]))];
  const omit = `Omit ${field === 'plan' ? '--plan' : '--env'}`;
  const hint = known.length > 0 ? `${omit}, or choose from ${listed(known)}.` : `${omit}.`;
  const preview = field === 'environment' ? 'For a pull request or another branch, run `lockkeeper show`. ' : '';
  throw usageError(`The default branch has no releases for the ${field} ${wanted}.`, preview + hint);
}
