/** How long an environment's jobs may run. A host kills a job at its limit, even during an apply, so every estimate errs high. */

import { registry } from '../../../../shared/adapters/registry.ts';
import { defaultLongestPoll } from '../../../../shared/engine/apply/apply-resources.ts';
import type { ActiveLine } from '../../../../shared/model/config/plan.ts';
import type { EnvironmentPolicy } from '../../../../shared/model/config/policy.ts';
import { limitUnderRole } from '../../../../shared/model/iac/role-time-limit.ts';
import { classify } from '../../../../shared/model/op/line-kind.ts';
import { minuteMs } from '../../../../shared/time/wall-clock.ts';
import type { HostLimits } from './host-limits.ts';

export interface JobTime {
  /** If every wait and line uses its whole limit, one after the other, and the run is then undone. */
  readonly worstMinutes: number;
  /** The wait for checks and one run of the slowest tool, as the policy allows them. */
  readonly declaredMinutes: number;
}

/** What one plan does in the environment. */
export interface PlanWork {
  readonly lines: readonly ActiveLine[];
  readonly rehearsals: number;
}

/** For each plan: the checkout and installs, Conftest, and the waits for a lease, a deployment and a soak's check. */
const overheadMs = 60 * minuteMs;
/** For each tool run: its start, the wait for a state's lock or a database's copy, and its report. */
const toolMarginMs = 15 * minuteMs;
/** A stack is planned, rechecked and applied. An undo plans and applies it again. */
const stackRuns = 5;
/** Any other line is applied and undone. */
const lineRuns = 2;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

const commandLimitMs = ({ commands }: EnvironmentPolicy): number =>
  commands ? limitUnderRole(commands.role, commands.timeLimitMs).timeLimitMs : 0;

const stackLimitMs = ({ stacks }: EnvironmentPolicy): number =>
  stacks ? limitUnderRole(stacks.planRole && stacks.applyRole, stacks.timeLimitMs).timeLimitMs : 0;

/**
 * @param checksMs how long a run waits for `wait_for`.
 * @param upstream the environment in `after`, whose `verify` lines a job may run first.
 */
export function jobTimeOf(
  plans: readonly PlanWork[],
  settings: EnvironmentPolicy,
  checksMs: number,
  upstream?: EnvironmentPolicy,
): JobTime {
  const ops = plans.flatMap(({ lines }) => lines.flatMap(({ adapter, op }) => registry.find(adapter, op) ?? []));
  const { command = [], stack = [], ...others } = Object.groupBy(ops, (op) => classify(op).kind);
  const [commandMs, stackMs] = [commandLimitMs(settings), stackLimitMs(settings)];
  // A pull request can add the first line of a kind that the policy allows, without a new workflow.
  const commands = Math.max(command.length, settings.commands ? 1 : 0);
  const stacks = Math.max(stack.length, settings.stacks ? 1 : 0);
  const polls = Object.values(others).flatMap((group) => group.map((op) => op.longestPollMs ?? defaultLongestPoll));
  const worstMs = sum([
    plans.length * (overheadMs + checksMs),
    (commands * lineRuns + sum(plans.map(({ rehearsals }) => rehearsals))) * (commandMs + toolMarginMs),
    stacks * stackRuns * (stackMs + toolMarginMs),
    lineRuns * sum(polls),
    upstream ? (settings.after?.verify.length ?? 0) * (commandLimitMs(upstream) + toolMarginMs) : 0,
  ]);
  const declaredMs = checksMs + Math.max(command.length > 0 ? commandMs : 0, stack.length > 0 ? stackMs : 0);
  return { worstMinutes: Math.ceil(worstMs / minuteMs), declaredMinutes: Math.ceil(declaredMs / minuteMs) };
}

const shortestLimitMinutes = 3 * 60;

/** Three hours, doubled as often as needed. That leaves room for a plan to grow, and a new line rarely changes the file. */
export function timeLimitMinutes({ worstMinutes }: JobTime, { maxJobMinutes }: HostLimits): number {
  let minutes = shortestLimitMinutes;
  while (minutes < worstMinutes) minutes *= 2;
  return Math.min(minutes, maxJobMinutes);
}

/** Says so if the policy allows one step more time than a hosted runner has. */
export function shortRunnerNotes(environment: string, { declaredMinutes }: JobTime, limits: HostLimits): string[] {
  const { hostedRunners, hostedJobMinutes, ownRunner } = limits;
  const most = hostedJobMinutes - toolMarginMs / minuteMs;
  if (declaredMinutes <= most) return [];
  return [
    `In ${environment}, \`wait_for_timeout\` and \`time_limit\` allow ${declaredMinutes} minutes, but ${hostedRunners} end a job after ${hostedJobMinutes}, even during an apply. Lower them to ${most} minutes in all, or ${ownRunner}.`,
  ];
}
