/** What a team has, as far as `doctor` can see it. Upgrade steps are chosen from this alone. */

import { registry } from '../../../../shared/adapters/registry.ts';
import type { Plan, PlanLine } from '../../../../shared/model/config/plan.ts';
import type { EnvironmentPolicy, Policy } from '../../../../shared/model/config/policy.ts';
import { classify, type LineKindName } from '../../../../shared/model/op/line-kind.ts';
import type { Mode } from '../../../../shared/model/run/mode.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { environmentPolicy, environmentsIn } from '../../../../shared/policy/policy.ts';
import { listed } from '../../../../shared/text/quoted.ts';
import type { Edition } from '../../init/ci/checksum.ts';
import type { Context } from '../../model/context.ts';
import type { Workflow } from '../workflow.ts';

export interface Team {
  readonly mode: Mode;
  readonly policy: Policy;
  /** The plans that are valid. */
  readonly plans: readonly Plan[];
  readonly workflow?: Workflow | undefined;
  /** The workflow as it was under the earlier version. Regenerating the file does not change these. */
  readonly earlierWorkflows: readonly Edition[];
  /** The names of the tracked files from which jobs learn a package manager or a runtime. */
  readonly manifests: readonly string[];
  /** Newest first. Empty if the state was not read. */
  readonly runs: readonly Run[];
  readonly variables: Context['environment'];
  /** The installation's output `Version`. */
  readonly deployedVersion?: string | undefined;
  /** The state folder has no `state.db` yet. */
  readonly hasFirstFolder?: boolean | undefined;
}

/** What in a team's setup calls for a step, as words such as "line db". Undefined if nothing does. */
export type Cause = string | undefined;

const mostNamed = 5;

export function named(noun: string, names: readonly string[]): Cause {
  const distinct = [...new Set(names)];
  if (distinct.length === 0) return undefined;
  return `${noun}${distinct.length > 1 ? 's' : ''} ${listed(distinct, 'and', mostNamed)}`;
}

export const linesWhere = ({ plans }: Team, isMeant: (line: PlanLine) => unknown): Cause =>
  named(
    'line',
    plans.flatMap(({ lines }) => lines.filter(isMeant).map(({ id }) => id)),
  );

export const environmentsWhere = (
  { policy }: Team,
  isMeant: (settings: EnvironmentPolicy, name: string) => unknown,
): Cause =>
  named(
    'environment',
    environmentsIn(policy).filter((name) => isMeant(environmentPolicy(policy, name), name)),
  );

export function isOfKind(line: PlanLine, ...kinds: readonly LineKindName[]): boolean {
  const op = registry.find(line.adapter, line.op);
  return op !== undefined && kinds.includes(classify(op).kind);
}

export const hasLineIn = ({ plans }: Team, environment: string, isMeant: (line: PlanLine) => unknown): boolean =>
  plans.some(({ lines }) => lines.some((line) => (line.environments?.includes(environment) ?? true) && isMeant(line)));

export const hasAllowRule = ({ rules = [] }: EnvironmentPolicy): boolean =>
  rules.some(({ verdict }) => verdict === 'allow');

export const isInCluster = ({ adapter, op }: PlanLine): boolean =>
  registry.find(adapter, op)?.stack?.inCluster === true;
