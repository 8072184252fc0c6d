import { type Problem, usageError } from '../../../shared/errors/error.ts';
import { defaultPlanPath } from '../../../shared/model/config/plan.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import type { EnvironmentStatus } from '../../../shared/model/run/environment-status.ts';
import { planSpellings } from '../../../shared/plan/plan-path.ts';
import { isProtected } from '../../../shared/policy/policy.ts';
import type { StatusStyle } from '../../../shared/render/text/labels.ts';
import { type StatusRow, statusRows, statusTitle } from '../../../shared/render/text/status-rows.ts';
import { wrap } from '../../../shared/render/text/wrap.ts';
import { readStatus } from '../../../shared/reporting/status/read-status.ts';
import { damagedRuns } from '../../../shared/store/runs/latest-runs.ts';
import { sideRefusal } from '../../../shared/store/sides/environment-side.ts';
import { listed } from '../../../shared/text/quoted.ts';
import { knownPolicy, knownPolicyProblems } from '../checkout/known-policy.ts';
import { planReference } from '../checkout/plan-name.ts';
import { repositoryRoot } from '../checkout/project-folder.ts';
import type { Input } from '../model/input.ts';
import type { CommandResult, Screen } from '../model/result.ts';
import { type HintFlags, withFlags } from '../output/next-command.ts';
import { findingsText } from '../output/problem-text.ts';
import type { View } from '../queries/view.ts';
import type { CommandHandler } from './command.ts';
import { damagedRows } from './runs.ts';

export const statusCommand: CommandHandler<Input> = (input, { backend, cwd }) =>
  backend.read(async ({ store, repository }) => {
    const isGiven = input.planGiven || !planSpellings(defaultPlanPath).includes(input.plan);
    const plan = isGiven ? planReference(repositoryRoot(cwd), cwd, input.plan) : undefined;
    const result = await status({ store, repository, flags: input }, await knownPolicy(cwd, repository), plan);
    return withWarnings(result, await knownPolicyProblems(cwd, repository));
  });

const withWarnings = (result: CommandResult, warnings: readonly Problem[]): CommandResult =>
  warnings.length === 0
    ? result
    : {
        ...result,
        document: { ...result.document, warnings },
        text: (screen) => `${result.text(screen)}\n${findingsText(warnings, screen)}`,
      };

/**
 * Shows each environment's commit and what the next one waits for.
 * @param plan a plan's name, or its path from the repository root. Default: every plan.
 * @throws LockkeeperError USAGE if the plan or `--env` selects nothing.
 */
export async function status(
  { store, repository, flags }: View,
  policy: Policy,
  plan?: string,
): Promise<CommandResult> {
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
  const others =
    hidden.length === 0 ? [] : [`Not shown, because the other database role has the state: ${hidden.join(', ')}.\n`];
  const damaged = await damagedRuns(store, repository.id);
  const name = policy.plans.find(({ path }) => planSpellings(path).includes(plan ?? ''))?.name ?? plan;
  const environments = select(select(all, 'plan', name), 'environment', flags.env);
  return {
    exit: 0,
    document: {
      repository: repository.id,
      branch: repository.defaultBranch,
      environments: environments.map((one) => withHoldCommands(one, flags)),
      ...(hidden.length > 0 && { hidden }),
      ...(damaged.length > 0 && { damaged }),
    },
    text: (screen) =>
      environments.length + hidden.length === 0
        ? `${repository.defaultBranch} is not released to any environment.\n`
        : [...environments.map((one) => section(one, all, screen, flags)), ...others, ...damagedRows(damaged)].join(
            '\n',
          ),
  };
}

/** Without flags such as `--stack`, the command in a hold's text would act on other state. */
function withHoldCommands(status: EnvironmentStatus, flags: HintFlags): EnvironmentStatus {
  const releaseHolds = status.releaseHolds?.map((one) => ({ ...one, text: withFlags(one.text, flags) }));
  return releaseHolds ? { ...status, releaseHolds } : status;
}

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
  throw usageError(`The default branch has no releases for the ${field} ${wanted}.`, hint);
}

const tones: Readonly<Record<StatusRow['kind'], StatusStyle['tone']>> = {
  released: 'done',
  none: 'same',
  running: 'open',
  waiting: 'open',
  stopped: 'bad',
};

function section(one: EnvironmentStatus, all: readonly EnvironmentStatus[], screen: Screen, flags: HintFlags): string {
  const rows = statusRows(one);
  const width = Math.max(...rows.map(({ label }) => label.length));
  const hang = ' '.repeat(width + 13);
  const lines = rows.flatMap(({ label, kind, commit = '', text, command }) => {
    const start = `  ${screen.paint(tones[kind], label.padEnd(width))}  ${commit.slice(0, 7).padEnd(7)}  `;
    const next = command === undefined ? [] : [hang + withFlags(`\`${command}\``, flags).slice(1, -1)];
    return [...wrap(withFlags(text, flags), hang, screen.columns ?? Number.POSITIVE_INFINITY, start), ...next];
  });
  return `${[statusTitle(one, all), ...lines].join('\n')}\n`;
}
