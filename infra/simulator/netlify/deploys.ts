import { iso } from '../kit/context.ts';
import { alphanumeric } from '../kit/ids.ts';
import { created, numberOf, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { netlifyError, notFound } from './errors.ts';
import type { Context, NetlifyDeploy, NetlifySite } from './state.ts';

export function addDeploy(
  ctx: Context,
  site: NetlifySite,
  source: Pick<NetlifyDeploy, 'sha' | 'branch' | 'review' | 'title'>,
): NetlifyDeploy {
  const { outcome, outcomeMs } = ctx.state.settings;
  const ids = { id: alphanumeric(ctx.source, 24), createdAt: ctx.moment() };
  const deploy = { ...source, ...ids, endsAt: ctx.now + outcomeMs, outcome };
  site.deploys.unshift(deploy);
  return deploy;
}

function contextOf(site: NetlifySite, { review, branch }: NetlifyDeploy): string {
  if (review !== null) return 'deploy-preview';
  return branch === site.productionBranch ? 'production' : 'branch-deploy';
}

const cancellations: Readonly<Record<string, string>> = {
  skipped: 'Canceled build due to no content change',
  canceled: 'Canceled build',
};

function deployShape(site: NetlifySite, deploy: NetlifyDeploy, now: number): unknown {
  const state = now < deploy.endsAt ? 'building' : deploy.outcome;
  return {
    id: deploy.id,
    site_id: site.id,
    name: site.name,
    state: cancellations[state] ? 'error' : state,
    error_message: cancellations[state] ?? null,
    context: contextOf(site, deploy),
    branch: deploy.branch,
    commit_ref: deploy.sha,
    review_id: deploy.review,
    title: deploy.title,
    created_at: iso(deploy.createdAt),
  };
}

/** The first query on behalf of a commit stands in for its push. */
export function listDeploys(site: NetlifySite, { query, headers }: SimRequest, ctx: Context): SimResponse {
  const production = query.get('production') === 'true';
  const branch = production ? site.productionBranch : query.get('branch');
  const [sha, pull] = headers['x-simulated-push']?.split('#') ?? [];
  if (sha && branch && !site.deploys.some((one) => one.sha === sha && one.branch === branch))
    addDeploy(ctx, site, { sha, branch, review: pull && !production ? Number(pull) : null, title: 'Push' });
  const matching = site.deploys.filter(
    (one) => (branch === null || one.branch === branch) && (!production || one.review === null),
  );
  const size = numberOf(query, 'per_page', 100, 1, 100);
  const start = (numberOf(query, 'page', 1, 1, Number.MAX_SAFE_INTEGER) - 1) * size;
  return ok(matching.slice(start, start + size).map((one) => deployShape(site, one, ctx.now)));
}

export function startBuild(site: NetlifySite, { query }: SimRequest, ctx: Context): SimResponse {
  const branch = query.get('branch') ?? site.productionBranch;
  const sha = query.get('commit_sha') ?? site.deploys.find((one) => one.branch === branch)?.sha;
  if (sha === undefined) return netlifyError(422, 'The branch has no commit');
  const review = Number(query.get('review_id')) || null;
  const deploy = addDeploy(ctx, site, { sha, branch, review, title: query.get('title') ?? '' });
  if (ctx.state.settings.ignoreCommand) deploy.outcome = 'skipped';
  return ok({ id: alphanumeric(ctx.source, 24), deploy_id: deploy.id, sha, done: false });
}

export function cancelDeploy({ params }: SimRequest, ctx: Context): SimResponse {
  const site = ctx.state.sites.find(({ deploys }) => deploys.some(({ id }) => id === params['id']));
  const deploy = site?.deploys.find(({ id }) => id === params['id']);
  if (!site || !deploy) return notFound;
  if (ctx.now >= deploy.endsAt && deploy.outcome !== 'building') return netlifyError(400, 'The deploy has ended');
  Object.assign(deploy, { outcome: 'canceled', endsAt: ctx.now });
  return created(deployShape(site, deploy, ctx.now));
}
