/** Decides whether a provider block names a production environment. */
import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { Params } from '../../model/config/plan.ts';
import type { OpCall } from '../../model/op/call.ts';
import { get, path } from '../http/requests.ts';

export const provider = z.strictObject({
  project: z.string().min(1).describe('Project key.'),
  environment: z.string().min(1).describe('Environment key.'),
  production: z
    .boolean()
    .optional()
    .describe(
      'Whether writes count as production and need its approval. Default: true if the key contains `prod`. Always true for `prod` and `production`.',
    ),
});

/** A pull request can edit the block, so `production: false` exempts only keys such as `preprod`. */
export function isProduction({ environment, production }: Params): boolean {
  const key = String(environment);
  return /^prod(uction)?$/i.test(key) || production === true || (production !== false && /prod/i.test(key));
}

/** @throws LockkeeperError POLICY_DENIED for an environment that LaunchDarkly marks critical and the plan does not treat as production. */
export async function checkCritical(call: OpCall): Promise<void> {
  if (isProduction(call.provider) || call.context.environment === 'production') return;
  const { project = '', environment = '' } = call.identity;
  const answer = z.object({ critical: z.boolean().optional() });
  const found = await orAbsent(get(call, path`/projects/${project}/environments/${environment}`, answer));
  if (!found?.critical) return;
  throw new LockkeeperError({
    code: 'POLICY_DENIED',
    message: `LaunchDarkly marks environment ${environment} as critical, so changing its targets requires approval.`,
    hint: 'Set `production: true` under `providers.launchdarkly`, or use another environment.',
  });
}
