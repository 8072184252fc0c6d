import type { Problem } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { namePattern, recipePath } from '../../plan/recipes/schema.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import { builtinOps, opMistake } from '../../policy/read/plan-rules.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';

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
