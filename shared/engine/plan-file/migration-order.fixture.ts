import { registry } from '../../adapters/registry.ts';
import { combinedError } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import { activateLines } from '../../plan/activate.ts';
import { readPlan } from '../../plan/read/read.ts';
import { migrationOrderWarnings } from './migration-order.ts';

/** The warnings for all environments of a plan file. Throws unless the plan is valid in each. */
export function orderWarningsOf(text: string): Problem[] {
  const { plan, problems } = readPlan(text, 'release.plan.yaml', registry);
  if (!plan) throw combinedError(problems);
  const environments = plan.environments.map((environment) => {
    const context = {
      environment,
      scope: 'pr-1',
      branch: 'feat',
      sha: 'a'.repeat(40),
      pullRequest: 1,
      baseBranch: 'main',
    };
    return { context, lines: activateLines(plan, context, registry) };
  });
  return migrationOrderWarnings({ registry }, plan, environments);
}
