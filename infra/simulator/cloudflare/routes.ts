/**
 * Cloudflare's API for Pages projects, based on its official SDK and users' reports:
 *
 * - F1 Variables are under `deployment_configs.<environment>.env_vars`. Verified.
 * - F2 A PATCH merges by name, and null deletes. An untouched `env_vars` is null. Reported by users, not verified.
 * - F3 A secret's value is never returned (cloudflare/terraform-provider-cloudflare#2083). Not verified.
 * - F4 A PATCH without `wrangler_config_hash` clears it. Field verified; the effect is reported by a user and not verified.
 * - F5 The limit is 1,200 requests in five minutes. Verified; error codes and `Retry-After` are not.
 * - F6 A deleted project returns 404 with code 8000007, and a token without access code 10000. Reported by users, not verified.
 * - F7 Deployments are listed by `env`, with `latest_stage`, `is_skipped`, the commit and `aliases`, which may be null.
 *   Verified. That the newest come first, 25 to a page, and that only a branch's newest has its alias, is not.
 */

import { z } from 'zod';
import { isoTime, secondsUntil } from '../../../shared/time/timestamps.ts';
import { ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { rateLimited } from '../kit/rate-limit.ts';
import { type Context, newProject, type PagesConfig, type PagesProject } from './state.ts';

export const cloudflareError = (status: number, message: string, code = 8_000_000): SimResponse => ({
  status,
  body: { success: false, errors: [{ code, message }], messages: [], result: null },
});

const variable = z.object({ type: z.enum(['plain_text', 'secret_text']).default('plain_text'), value: z.string() });
const configPatch = z.object({
  env_vars: z.record(z.string(), variable.nullable()).default({}),
  wrangler_config_hash: z.string().optional(),
});
const projectPatch = z.object({
  deployment_configs: z.strictObject({ preview: configPatch.optional(), production: configPatch.optional() }),
});

export const cloudflareRoutes = rateLimited<Context>(
  {
    'GET /accounts/:account/pages/projects/:name': onProject(show),
    'PATCH /accounts/:account/pages/projects/:name': onProject(patch),
    'GET /accounts/:account/pages/projects/:name/deployments': onProject(listDeployments),
  },
  {
    requests: 1_200,
    windowMs: 300_000,
    refuse: (resetAt, now) => ({
      ...cloudflareError(429, 'Too many requests', 971),
      headers: { 'retry-after': String(secondsUntil(resetAt, now)) },
    }),
  },
);

function onProject(handle: (project: PagesProject, request: SimRequest) => SimResponse) {
  return (request: SimRequest, { state }: Context): SimResponse => {
    const { account = '', name = '' } = request.params;
    const find = () => state.projects.find((one) => one.account === account && one.name === name);
    if (!find() && state.settings.unknownProjects === 'make') state.projects.push(newProject(account, name));
    const project = find();
    return project ? handle(project, request) : cloudflareError(404, 'Project not found.', 8_000_007);
  };
}

function show({ name, configs }: PagesProject): SimResponse {
  const deployment_configs = { preview: configShape(configs.preview), production: configShape(configs.production) };
  return ok({
    success: true,
    errors: [],
    messages: [],
    result: { name, subdomain: `${name}.pages.dev`, production_branch: 'main', deployment_configs },
  });
}

const stages = {
  building: { name: 'build', status: 'active' },
  built: { name: 'build', status: 'success' },
  ready: { name: 'deploy', status: 'success' },
  failed: { name: 'build', status: 'failure' },
  skipped: { name: 'queued', status: 'idle' },
} as const;

function listDeployments({ name, deployments = [] }: PagesProject, { query }: SimRequest): SimResponse {
  const all = deployments.map((one, at) => {
    const id = `d${String(at + 1).padStart(7, '0')}`;
    const hasAlias = one === deployments.findLast(({ branch, state }) => branch === one.branch && state === 'ready');
    const alias = `https://${one.branch.toLowerCase().replace(/[^a-z0-9]/g, '-')}.${name}.pages.dev`;
    return {
      id,
      url: `https://${id}.${name}.pages.dev`,
      environment: one.target,
      created_on: isoTime(one.createdAt),
      aliases: hasAlias && one.target === 'preview' ? [alias] : null,
      is_skipped: one.state === 'skipped',
      latest_stage: stages[one.state],
      deployment_trigger: { type: 'github:push', metadata: { branch: one.branch, commit_hash: one.sha } },
    };
  });
  const result = all.filter(({ environment }) => environment === (query.get('env') ?? environment)).reverse();
  return ok({ success: true, errors: [], messages: [], result: result.slice(0, 25) });
}

function configShape(config: PagesConfig): unknown {
  const shown = Object.entries(config.env_vars).map(([name, { type, value }]) => [
    name,
    { type, value: type === 'secret_text' ? '' : value },
  ]);
  return { ...config, env_vars: shown.length === 0 ? null : Object.fromEntries(shown), fail_open: true };
}

function patch(project: PagesProject, request: SimRequest): SimResponse {
  const { data } = projectPatch.safeParse(request.body);
  if (!data) return cloudflareError(400, 'The request body is invalid.', 8_000_006);
  for (const target of ['preview', 'production'] as const) {
    const given = data.deployment_configs[target];
    if (!given) continue;
    const merged = Object.entries({ ...project.configs[target].env_vars, ...given.env_vars });
    project.configs[target] = {
      ...given,
      env_vars: Object.fromEntries(merged.flatMap(([name, stored]) => (stored ? [[name, stored]] : []))),
    };
  }
  return show(project);
}
