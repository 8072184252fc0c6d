import { z } from 'zod';
import type { OpCall } from '../../model/op/call.ts';
import { get, path } from '../http/requests.ts';

export const provider = z.strictObject({
  site: z.string().min(1).describe('Project ID, or a domain such as `shop.netlify.app`.'),
  account: z.string().min(1).optional().describe("Team ID or slug. Default: the site's team."),
});

const siteResponse = z.object({
  id: z.string().min(1),
  account_id: z.string().nullish(),
  account_slug: z.string().nullish(),
  build_settings: z.object({ repo_branch: z.string().nullish() }).nullish(),
});

export interface Site {
  readonly id: string;
  readonly account: string;
  /** Undefined if no repository is linked. */
  readonly productionBranch: string | undefined;
}

/** The team is looked up each time and is no part of the identity, so a site can move to another one. */
export async function readSite(call: Omit<OpCall, 'identity'> & Partial<OpCall>): Promise<Site> {
  const site = await get(call, path`/sites/${call.identity?.['site'] ?? String(call.provider['site'])}`, siteResponse);
  return {
    id: site.id,
    account: String(call.provider['account'] ?? site.account_id ?? site.account_slug ?? ''),
    productionBranch: site.build_settings?.repo_branch ?? undefined,
  };
}
