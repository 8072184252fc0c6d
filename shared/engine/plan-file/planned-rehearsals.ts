/** What `commands.rehearse` asks of a plan, as far as the two files tell. Pure. */

import type { Problem } from '../../errors/error.ts';
import type { ActiveLine, Plan } from '../../model/config/plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { allOps } from '../../model/op/op.ts';
import { policyDenials } from '../../policy/authorize/denials.ts';
import type { GuardWarning } from '../../policy/guards/guard-warning.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { copyAccountsOf } from './copy-accounts.ts';

/** A plan's lines in one environment. */
export interface ActivePlan {
  readonly environment: string;
  readonly lines: readonly ActiveLine[];
  readonly providers: Plan['providers'];
}

export interface PlannedRehearsal {
  readonly line: string;
  /** The accounts that may copy its database, as lines. Their credentials are needed. */
  readonly accounts: readonly ActiveLine[];
  /** What the policy has against the other accounts. */
  readonly denials: readonly Problem[];
}

type Registry = Pick<Ports, 'registry'>;

/** One for each line with `migrations`. None without the opt-in. */
export function plannedRehearsals({ registry }: Registry, policy: Policy, plan: ActivePlan): PlannedRehearsal[] {
  if (!environmentPolicy(policy, plan.environment).commands?.rehearse) return [];
  const denialsOf = (account: ActiveLine): Problem[] =>
    policyDenials({ registry, mode: 'folder' }, policy, plan.environment, [account]);
  return plan.lines
    .filter((line) => opOf({ registry }, line).command?.of(line.params).migrations !== undefined)
    .map((line) => {
      const found = copyAccountsOf(registry, plan, line);
      const accounts = found.filter((account) => denialsOf(account).length === 0);
      return { line: line.id, accounts, denials: found.flatMap(denialsOf) };
    });
}

const path = ['commands', 'rehearse'];

/** For each line that no account can rehearse. */
export function rehearsalWarnings(ports: Registry, policy: Policy, plan: ActivePlan): GuardWarning[] {
  const blocks = allOps(ports.registry).flatMap(({ adapter, copies }) => (copies ? [`providers.${adapter}`] : []));
  return plannedRehearsals(ports, policy, plan)
    .filter(({ accounts }) => accounts.length === 0)
    .map(({ line, denials: [denial] }) => {
      const start = `line ${quoted(line)} cannot be rehearsed in ${plan.environment}`;
      return denial
        ? {
            path,
            message: `${start}, because the policy denies the copy for ${denial.message}`,
            hint: 'Allow that, or remove `rehearse`.',
          }
        : {
            path,
            message: `${start}: the plan names no project that can copy its database`,
            hint: `Name the database’s project in ${listed(blocks, 'or')}, or remove \`rehearse\`.`,
          };
    });
}

/** For an environment in which no plan has a line with `migrations`. */
export const nothingToRehearse = (environment: string): GuardWarning => ({
  path,
  message: `\`rehearse\` has no effect: no line has \`migrations\` in ${environment}`,
  hint: 'Name the folder of the migrations in the `migrations` of the line that runs them.',
});
