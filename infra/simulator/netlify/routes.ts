/**
 * Netlify's API for a site's variables and deploys on the free plan, checked against its OpenAPI spec:
 *
 * - T1 Variables are one unpaginated list, with a value per context. Deploys are paginated and filtered by branch. Verified.
 * - T2 A build takes `review_id` and `commit_sha`, and goes to production without a branch. Verified.
 * - T3 A secret's values are readable only in context `dev`. Verified; the form of the mask is not.
 * - T4 Custom `scopes` return 403 (netlify/terraform-provider-netlify#57), and a duplicate key 422. Reported by users, not verified.
 * - T5 An ignored build ends in state `error`. Reported by users, not verified.
 * - T6 The limits are 500 requests and three builds a minute, with `X-RateLimit-Reset` in epoch seconds and no `Retry-After`. Not verified.
 * - T7 Every write gives a value a new id. Deploys are listed newest first, with their build's `title`. Not verified.
 * - T8 A deleted site returns 404, and an invalid token 401 (netlify/cli#6736). Reported by users, not verified.
 * - T9 The documented `git diff` ignore command cancels a rebuild of the same commit. Verified for the dashboard; not for the API.
 * - T10 A secret needs explicit contexts and stays secret. On the free plan its scopes must be builds, functions and runtime. Verified against
 *   the documentation and Netlify's Terraform provider; some users report a 403 even then.
 * - T11 A canceled deploy ends in state `error`, and canceling an ended one returns 400. The route is verified; the results are not.
 */

import { ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { type RateLimit, rateLimited } from '../kit/rate-limit.ts';
import type { Handler } from '../kit/router.ts';
import { cancelDeploy, listDeploys, startBuild } from './deploys.ts';
import { netlifyError, notFound } from './errors.ts';
import { type Context, demoSite, type NetlifySite } from './state.ts';
import {
  createVariables,
  deleteValue,
  deleteVariable,
  patchValue,
  replaceVariable,
  variableShape,
} from './variables.ts';

const accountId = '64b0f1c2a9d8e7001f3c5a7e';

const perMinute = (requests: number): RateLimit => ({
  requests,
  windowMs: 60_000,
  refuse: (resetAt) => ({
    ...netlifyError(429, 'Rate limit exceeded'),
    headers: { 'x-ratelimit-reset': String(Math.ceil(resetAt / 1000)) },
  }),
});

export const netlifyRoutes = rateLimited<Context>(
  {
    'GET /sites/:site': onSite(({ id, name, productionBranch }) =>
      ok({
        id,
        name,
        account_id: accountId,
        account_slug: demoSite.account,
        build_settings: { repo_branch: productionBranch },
      }),
    ),
    'GET /sites/:site/deploys': onSite(listDeploys),
    ...rateLimited({ 'POST /sites/:site/builds': onSite(startBuild) }, perMinute(3)),
    'POST /deploys/:id/cancel': cancelDeploy,
    'GET /accounts/:account/env': onSite(({ variables }) => ok(variables.map(variableShape))),
    'POST /accounts/:account/env': onSite(createVariables),
    'PUT /accounts/:account/env/:key': onSite(replaceVariable),
    'PATCH /accounts/:account/env/:key': onSite(patchValue),
    'DELETE /accounts/:account/env/:key': onSite(deleteVariable),
    'DELETE /accounts/:account/env/:key/value/:id': onSite(deleteValue),
  },
  perMinute(500),
);

function onSite(handle: (site: NetlifySite, request: SimRequest, ctx: Context) => SimResponse): Handler<Context> {
  return (request, ctx) => {
    const { sites, settings } = ctx.state;
    const { site: id = request.query.get('site_id'), account = accountId } = request.params;
    const invents = settings.unknownProjects === 'make';
    const find = () => sites.find((one) => one.id === id || `${one.name}.netlify.app` === id);
    // No git branch has this name, so a plan can be tried from any branch.
    if (id && invents && !find())
      sites.push({ id, name: id.replace(/\..*/, ''), productionBranch: '~production', variables: [], deploys: [] });
    const site = find();
    return site && (invents || account === accountId || account === demoSite.account)
      ? handle(site, request, ctx)
      : notFound;
  };
}
