import { spellStatus } from '../../shared/advice/status.ts';
import { usageError } from '../../shared/errors/error.ts';
import type { Policy } from '../../shared/model/config/policy.ts';
import type { CommitSummary } from '../../shared/model/run/commit-summary.ts';
import type { EnvironmentStatus } from '../../shared/model/run/status/environment-status.ts';
import { planSpellings } from '../../shared/plan/plan-path.ts';
import { alwaysProtected, isProtected } from '../../shared/policy/policy.ts';
import { statusRows } from '../../shared/render/text/status-rows.ts';
import { readStatus } from '../../shared/reporting/status/read-status.ts';
import { sideRefusal } from '../../shared/store/sides/environment-side.ts';
import { listed } from '../../shared/text/quoted.ts';
import type { DescribeCommits } from './commit-sources.ts';
import { type CurrentPlans, withFormerPlans } from './former-plans.ts';
import { readerOf, type State, type View } from './reader.ts';

interface SelectedEnvironments {
  readonly all: readonly EnvironmentStatus[];
  /** Those that the plan and `--env` select. */
  readonly environments: readonly EnvironmentStatus[];
  /** The names of those whose state belongs to the other database role. */
  readonly hidden: readonly string[];
}

/**
 * @param plan a plan's name, or its path from the repository root. Default: every plan.
 * @param plans marks the plans that are not among these.
 * @throws LockkeeperError USAGE if the plan or `--env` selects nothing; STATE_ROLE
 */
export async function selectEnvironments(
  view: View,
  policy: Policy,
  plan?: string,
  plans?: CurrentPlans,
): Promise<SelectedEnvironments> {
  const { flags } = view;
  const { statuses, hidden } = await readEnvironments(view, policy, plans, flags.env);
  const found = statuses.map((status) => spellStatus(status, readerOf(flags)));
  const all = found.filter(({ environment }) => !hidden.includes(environment));
  const name = policy.plans.find(({ path }) => planSpellings(path).includes(plan ?? ''))?.name ?? plan;
  const ofPlan = select(found, 'plan', name).filter((status) => all.includes(status));
  const environments = select(ofPlan, 'environment', flags.env);
  return { all, environments, hidden };
}

/** The statuses with their advice not spelled yet, and the names of the `hidden` ones among them. @throws as {@link hiddenAmong} does. */
export async function readEnvironments(
  state: State,
  policy: Policy,
  plans?: CurrentPlans,
  selected?: string,
): Promise<{ readonly statuses: readonly EnvironmentStatus[]; readonly hidden: readonly string[] }> {
  const statuses = await withFormerPlans(state, await readStatus(state.store, state.repository.id, policy), plans);
  // The default branch has no preview.
  const configured = [...Object.keys(policy.environments), alwaysProtected].filter((name) => name !== 'preview');
  const names = [...statuses.map((status) => status.environment), ...configured];
  return { statuses, hidden: await hiddenAmong(state, policy, names, selected) };
}

function select(
  all: readonly EnvironmentStatus[],
  field: 'plan' | 'environment',
  wanted: string | undefined,
): readonly EnvironmentStatus[] {
  const found = all.filter((status) => wanted === undefined || status[field] === wanted);
  if (wanted === undefined || found.length > 0) return found;
  const known = [...new Set(all.map((status) => status[field]))];
  const omit = `Omit ${field === 'plan' ? '--plan' : '--env'}`;
  const hint = known.length > 0 ? `${omit}, or choose from ${listed(known)}.` : `${omit}.`;
  const preview =
    field === 'environment' && ({ verb: 'list-resources', when: 'For a pull request or another branch' } as const);
  throw usageError(`The default branch has no releases for the ${field} ${wanted}.`, hint, preview);
}

/** Uses the commit summaries that runs have stored, and reads the others from the clone. */
export async function describeStatuses(
  statuses: readonly EnvironmentStatus[],
  describe: DescribeCommits,
): Promise<ReadonlyMap<string, CommitSummary>> {
  const stored = new Map(statuses.flatMap(({ commits = {} }) => Object.entries(commits)));
  const others = statuses.flatMap(statusRows).flatMap(({ commit }) => (commit && !stored.has(commit) ? commit : []));
  return new Map([...stored, ...(await describe(others))]);
}

/**
 * Those of `names` whose state belongs to the other database role, and would read as empty (P16).
 * @throws LockkeeperError STATE_ROLE if that of `selected` does.
 */
export async function hiddenAmong(
  { store, repository }: State,
  policy: Policy,
  names: readonly string[],
  selected?: string,
): Promise<string[]> {
  const hidden: string[] = [];
  for (const environment of new Set([...names, ...(selected ? [selected] : [])])) {
    const use = { repository: repository.id, environment, isProtected: isProtected(policy, environment) };
    const refusal = await sideRefusal(store.table, { ...use, access: 'read' });
    if (refusal && environment === selected) throw refusal;
    if (refusal) hidden.push(environment);
  }
  return hidden;
}
