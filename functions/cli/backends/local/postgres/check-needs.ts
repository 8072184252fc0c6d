/** What the last check of a soak takes from the job that runs it. */

import { advised } from '../../../../../shared/errors/advice.ts';
import { type Problem, problemOf } from '../../../../../shared/errors/error.ts';
import { policySecretsFor } from '../../../../../shared/lifecycle/kinds/controller-kinds.ts';
import { endsTheRun, loadPlan } from '../../../../../shared/lifecycle/plan/load-plan.ts';
import { selectLines } from '../../../../../shared/lifecycle/plan/select-lines.ts';
import { signingRoles } from '../../../../../shared/lifecycle/prepare/signing-roles.ts';
import { credentialVariables } from '../../../../../shared/lifecycle/prepare/store-secrets.ts';
import type { ActiveLine } from '../../../../../shared/model/config/plan.ts';
import type { Policy } from '../../../../../shared/model/config/policy.ts';
import type { LedgerLine } from '../../../../../shared/model/ledger/entry.ts';
import { stepScope } from '../../../../../shared/model/run/advice/run-steps.ts';
import { selectionOf } from '../../../../../shared/model/run/purpose/purpose.ts';
import { type Run, runScope } from '../../../../../shared/model/run/run.ts';
import { environmentPolicy } from '../../../../../shared/policy/policy.ts';
import type { Ports } from '../../../../../shared/runtime/ports.ts';
import { parseReference } from '../../../../../shared/secrets/reference.ts';
import { readLedger } from '../../../../../shared/store/ledger/ledger-line.ts';
import { listed } from '../../../../../shared/text/quoted.ts';

export interface CheckPlan {
  readonly policy: Policy;
  /** The `verify` lines, and all that they depend on. */
  readonly lines: readonly ActiveLine[];
  readonly leftOut: readonly ActiveLine[];
}

/** Returns the error's message if the plan cannot be loaded here, as when this job lacks a variable. */
export async function loadCheck(ports: Ports, check: Run): Promise<CheckPlan | string> {
  try {
    const loaded = await loadPlan(ports, check);
    return { policy: loaded.policy, ...selectLines(ports, check, selectionOf(check) ?? { only: [] }, loaded) };
  } catch (error) {
    const problem = problemOf(error);
    if (!endsTheRun(problem)) throw error;
    return ports.redactor.mask(problem.message);
  }
}

/** The variables that the check reads and this job lacks. Without them it would fail, and hold the next environment. */
export function missingVariables(ports: Ports, check: Run, { policy, lines }: CheckPlan): string[] {
  const ofStacks = policySecretsFor(ports, policy, check, lines);
  const ofSecrets = [...lines.flatMap(({ secrets }) => secrets), ...ofStacks]
    .map(parseReference)
    .flatMap((reference) => (reference?.scheme === 'env' ? reference.name : []));
  return [...new Set([...credentialVariables(ports, lines), ...ofSecrets])].filter((name) => !ports.variable?.(name));
}

/**
 * Names something that only a job of the check's own environment may supply, as in "line smoke reads `TOKEN`". Without
 * such a thing, the check gets no credential and does the same in any job.
 */
export async function ownJobReason(ports: Ports, check: Run, plan: CheckPlan): Promise<string | undefined> {
  for (const line of plan.lines) {
    const need = needOf(ports, check, plan.policy, line);
    // mutation-point: runner.check-needs
    if (need) return `line ${line.id} ${need}`;
  }
  if (environmentPolicy(plan.policy, check.environment).privateHosts?.length)
    return `${check.environment} has \`private_hosts\``;
  const isRead = ({ line, entries }: LedgerLine): boolean =>
    !plan.leftOut.some(({ id }) => id === line) && credentialVariables(ports, entries).length > 0;
  const earlier = (await readLedger(ports.table, runScope(check))).find(isRead);
  return earlier && `line ${earlier.line} still has resources at a provider`;
}

function needOf(ports: Ports, check: Run, policy: Policy, line: ActiveLine): string | undefined {
  const read = [...line.secrets, ...credentialVariables(ports, [line]), ...(line.variables ?? [])];
  if (read.length > 0) return `reads ${listed(read)}`;
  if (line.adapter === 'command')
    return environmentPolicy(policy, check.environment).commands?.role && 'assumes a role in AWS';
  if (line.adapter === 'http') return signingRoles(policy, check, [line]).awsRoles && 'assumes a role in AWS';
  return `is a \`${line.adapter}.${line.op}\` line`;
}

/** A warning if the check would fail only because this job lacks something. */
export async function lackOf(ports: Ports, check: Run): Promise<Problem | undefined> {
  const plan = await loadCheck(ports, check);
  const missing = typeof plan === 'string' ? [] : missingVariables(ports, check, plan);
  if (typeof plan !== 'string' && missing.length === 0) return undefined;
  const why = typeof plan === 'string' ? plan : `This job lacks ${listed(missing)}.`;
  return {
    code: 'PROMOTION_PENDING',
    message: `The last check of commit ${check.commit.slice(0, 7)} in ${check.environment} was not run. ${why}`,
    ...advised({ verb: 'retry', run: check.id, scope: stepScope(check), first: 'correct that' }),
  };
}
