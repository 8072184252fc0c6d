/** The Pages deployment of a commit. Lockkeeper starts none. */
import { z } from 'zod';
import { codedError } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Outputs } from '../../model/op/resource.ts';
import { get, path } from '../http/requests.ts';

const deployment = z.object({
  id: z.string(),
  url: z.string(),
  created_on: z.string(),
  aliases: z.array(z.string()).nullish(),
  is_skipped: z.boolean().nullish(),
  latest_stage: z.object({ name: z.string(), status: z.string() }),
  deployment_trigger: z.object({
    metadata: z.object({ branch: z.string().nullish(), commit_hash: z.string().nullish() }).nullish(),
  }),
});
const listing = z.object({ success: z.literal(true), result: z.array(deployment) });

/**
 * The outputs of the commit's newest deployment, once it is ready. The list has no filter for a commit, so only the
 * environment's latest page is searched.
 * @throws LockkeeperError EXTERNAL_FAILED for a failed build, BUILD_SKIPPED for a skipped one.
 */
export async function deploymentOutputs(target: string, call: OpCall): Promise<Outputs | undefined> {
  const { account = '', project = '' } = call.identity;
  const { sha, branch } = call.context;
  const where = path`/accounts/${account}/pages/projects/${project}/deployments`;
  const { result } = await get(call, where, listing, { env: target });
  const own = result
    .filter(({ deployment_trigger: { metadata } }) => metadata?.commit_hash === sha && metadata.branch === branch)
    .sort((a, b) => Date.parse(b.created_on) - Date.parse(a.created_on));
  // No build of an earlier commit is coming, so a rollback must not wait for one.
  if (own.length === 0 && call.rollsBack)
    throw codedError('BUILD_SKIPPED', `Cloudflare Pages has no recent deployment of ${sha.slice(0, 7)}.`);
  if (own.length === 0) return undefined;
  const current = own.find(({ is_skipped }) => !is_skipped);
  if (!current) throw codedError('BUILD_SKIPPED', `Cloudflare Pages skipped the build of ${sha.slice(0, 7)}.`);
  const { id, url, aliases, latest_stage: stage } = current;
  if (stage.status === 'failure' || stage.status === 'canceled')
    throw codedError(
      'EXTERNAL_FAILED',
      `Cloudflare Pages deployment ${id} ended as ${stage.status}. Retry it at Cloudflare, or push again.`,
    );
  // Each earlier stage also ends in `success`.
  if (stage.name !== 'deploy' || stage.status !== 'success') return undefined;
  return { deployment_id: id, preview_url: url, branch_url: aliases?.[0] ?? url };
}
