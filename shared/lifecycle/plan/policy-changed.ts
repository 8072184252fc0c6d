import type { PlanLocation } from '../../engine/plan-file/plan-lines.ts';
import type { Problem } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { namePattern, recipePath } from '../../plan/recipes/schema.ts';
import { environmentPolicy, policyPath } from '../../policy/policy.ts';
import { builtinOps, opMistake } from '../../policy/read/plan-rules.ts';
import { readPolicy } from '../../policy/read/read.ts';
import type { FileContent, Repository } from '../../ports/code-host.ts';
import { count } from '../../render/text/labels.ts';
import type { Ports } from '../../runtime/ports.ts';

/** Warns reviewers that a pull request changes the policy, and of any errors in it. The change takes effect only after the merge. */
export async function policyChangeWarnings(
  ports: Pick<Ports, 'codeHost' | 'registry'>,
  run: PlanLocation,
): Promise<Problem[]> {
  const { codeHost } = ports;
  const { repository, commit, pullRequest } = run;
  if (pullRequest === undefined) return [];
  const tip = await codeHost.defaultTip(repository);
  if (tip === undefined) return [];
  const [proposed, current] = await Promise.all([
    codeHost.file(repository, policyPath, commit),
    codeHost.file(repository, policyPath, tip),
  ]);
  if (isSameFile(proposed, current)) return [];
  // The files also differ if only the default branch changed the policy.
  const mergeBase = await codeHost.mergeBase(repository, commit, tip);
  if (
    mergeBase !== undefined &&
    mergeBase !== tip &&
    isSameFile(proposed, await codeHost.file(repository, policyPath, mergeBase))
  )
    return [];
  return [
    {
      code: 'POLICY_CHANGED',
      message:
        `This pull request ${changeVerb(proposed, current)} ${policyPath}. ${await describeErrors(ports, run, proposed)}`.trim(),
    },
  ];
}

function changeVerb(proposed: FileContent, current: FileContent): string {
  if (proposed === undefined) return 'removes';
  return current === undefined ? 'adds' : 'changes';
}

async function describeErrors(
  ports: Pick<Ports, 'codeHost' | 'registry'>,
  run: PlanLocation,
  proposed: FileContent,
): Promise<string> {
  if (proposed === undefined) return '';
  if (proposed === 'not-a-file') return 'It is not a regular file, so merging would make every run fail.';
  const { policy, problems } = readPolicy(proposed, policyPath);
  const unknownOp =
    policy && (await unknownRuleOp(ports, run.repository, policy, Object.keys(policy.environments), run.commit));
  if (unknownOp) return `Merging would make releases fail: ${unknownOp.message}.`;
  const [first] = problems;
  if (first === undefined) return '';
  const place = first.at ? `${first.at.line}:${first.at.column} ` : '';
  return `It has ${count(problems.length, 'error')}, so merging would make every run fail: ${place}${first.message}.`;
}

export const isSameFile = (a: FileContent, b: FileContent): boolean =>
  a === b || (a instanceof Uint8Array && b instanceof Uint8Array && Buffer.compare(a, b) === 0);

/**
 * Finds a rule that names an op which no line can have. Any op of a provider with a recipe file in the repository passes.
 * @param commit where to look for recipes. Default: the tip of the default branch.
 */
export async function unknownRuleOp(
  { codeHost, registry }: Pick<Ports, 'codeHost' | 'registry'>,
  repository: Repository,
  policy: Policy,
  environments: readonly string[],
  commit?: string,
): Promise<Problem | undefined> {
  const rules = environments.flatMap((environment) => environmentPolicy(policy, environment).rules ?? []);
  const known = rules.length > 0 ? builtinOps(registry) : [];
  for (const { name, op } of rules.flatMap((rule) => (rule.match.op ?? []).map((op) => ({ ...rule, op })))) {
    const [mistake, provider = ''] = [opMistake(op, known), ...op.split('.', 1)];
    if (mistake === undefined || provider.includes('*')) continue;
    const at = namePattern.test(provider) ? (commit ?? (await codeHost.defaultTip(repository))) : undefined;
    if (at === undefined || !(await codeHost.file(repository, recipePath(provider), at)))
      return { code: 'POLICY_INVALID', message: `rule "${name}": ${mistake}` };
  }
  return undefined;
}
