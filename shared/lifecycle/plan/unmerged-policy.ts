import type { PlanLocation } from '../../engine/plan-file/plan-lines.ts';
import { lineOfProblem } from '../../errors/details.ts';
import { type Problem, withAdvice } from '../../errors/error.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { modeOf } from '../../model/run/mode.ts';
import { policyDenials } from '../../policy/authorize/denials.ts';
import { policyPath } from '../../policy/policy.ts';
import { readPolicy } from '../../policy/read/read.ts';
import type { Ports } from '../../runtime/ports.ts';
import { quoted } from '../../text/quoted.ts';
import { isSameFile } from './policy-changed.ts';

/** Where an unmerged change to the policy already allows a denied line, advises to merge it instead of making it. */
export async function withMergeAdvice(
  ports: Pick<Ports, 'codeHost' | 'registry' | 'mode' | 'workingPolicy'>,
  { repository, commit, environment }: PlanLocation,
  lines: readonly ActiveLine[],
  denied: readonly Problem[],
): Promise<readonly Problem[]> {
  const { codeHost } = ports;
  const proposed = ports.workingPolicy?.() ?? (await codeHost.file(repository, policyPath, commit));
  const { policy } = proposed instanceof Uint8Array ? readPolicy(proposed, policyPath) : { policy: undefined };
  if (!policy) return denied;
  const stillDenied = new Set(policyDenials(ports, policy, environment, lines).map(lineOfProblem));
  if (denied.every((problem) => stillDenied.has(lineOfProblem(problem)))) return denied;
  const tip = await codeHost.defaultTip(repository);
  const base = tip && ((await codeHost.mergeBase(repository, commit, tip)) ?? tip);
  // An older policy may allow what the default branch has withdrawn since.
  if (base && isSameFile(proposed, await codeHost.file(repository, policyPath, base))) return denied;
  const branch = repository.defaultBranch;
  const steps = modeOf(ports).readsCheckout ? `Commit it, merge it into ${branch} and push` : `Merge it into ${branch}`;
  const advice = `Your ${policyPath} already allows this, but runs read the one on ${branch}. ${steps}, then run again.`;
  return [...Map.groupBy(denied, lineOfProblem)].flatMap(([line, problems]) => {
    if (line === undefined || stillDenied.has(line)) return problems;
    const message = `line ${quoted(line)}: the policy on ${branch} does not allow it in ${quoted(environment)}`;
    return withAdvice({ ...(problems[0] as Problem), message }, advice);
  });
}
