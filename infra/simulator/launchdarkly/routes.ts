/**
 * LaunchDarkly's API for individual flag targets, based on the API description in its official client:
 *
 * - L1 A semantic patch needs its media type, and applies whole or not at all. Verified.
 * - L2 Targeting a key in two variations is an error. Removing a key that is not targeted does nothing. Verified.
 * - L3 An environment that requires approvals returns 405. Environments have a `critical` field. Verified.
 * - L4 Users are in `targets` and other kinds in `contextTargets`. Verified; the empty `user` rows in the latter are not.
 * - L5 Rate limits reset every ten seconds, at `X-Ratelimit-Reset` in epoch ms. Verified; their size is not published.
 * - L6 An unknown `env` is left out of the response, and a deleted flag or project returns 404, as its Terraform provider expects. Verified.
 */

import { z } from 'zod';
import { numeric } from '../kit/ids.ts';
import { ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { rateLimited } from '../kit/rate-limit.ts';
import { type Context, type FeatureFlag, type FlagTarget, newFlag } from './state.ts';

export const launchDarklyError = (status: number, message: string, code = 'invalid_request'): SimResponse => ({
  status,
  body: { code, message },
});

/** The token is the whole header, without a scheme. */
export const refuseLaunchDarkly = ({ headers }: SimRequest): SimResponse | undefined =>
  /^\S+$/.test(headers['authorization'] ?? '')
    ? undefined
    : launchDarklyError(401, 'Invalid access token', 'unauthorized');

const instruction = z.strictObject({
  kind: z.enum(['addTargets', 'removeTargets']),
  contextKind: z.string().default('user'),
  values: z.array(z.string()),
  variationId: z.string(),
});
const semanticPatch = z.strictObject({
  environmentKey: z.string(),
  comment: z.string().optional(),
  instructions: z.array(instruction).min(1),
});

export const launchDarklyRoutes = rateLimited<Context>(
  {
    'GET /flags/:project/:flag': get,
    'PATCH /flags/:project/:flag': patch,
    'GET /projects/:project/environments/:key': ({ params: { key = '' } }, { state }) =>
      ok({ key, critical: state.settings.critical.includes(key) }),
  },
  {
    requests: 300,
    windowMs: 10_000,
    refuse: (resetAt) => ({
      ...launchDarklyError(429, 'Rate limit exceeded', 'rate_limited'),
      headers: { 'x-ratelimit-reset': String(resetAt) },
    }),
  },
);

const notFound = launchDarklyError(404, 'Unknown resource', 'not_found');

const findFlag = ({ params }: SimRequest, { state }: Context): FeatureFlag | undefined =>
  state.flags.find(({ project, key }) => project === params['project'] && key === params['flag']);

function get(request: SimRequest, ctx: Context): SimResponse {
  if (ctx.state.settings.unknownProjects === 'make') invent(request, ctx);
  const flag = findFlag(request, ctx);
  return flag ? show(flag, request.query.get('env')) : notFound;
}

/** Creates the flag, environment and variation that a simulated plan expects. */
function invent(request: SimRequest, ctx: Context): void {
  const { state, source } = ctx;
  const flag = findFlag(request, ctx) ?? newFlag(request.params['project'] ?? '', request.params['flag'] ?? '');
  if (!state.flags.includes(flag)) state.flags.push(flag);
  flag.environments[request.query.get('env') ?? 'test'] ??= { on: true, targets: [] };
  const wanted = decodeURIComponent(request.headers['x-simulated-variation'] ?? 'true');
  if (flag.variations.some(({ name, value }) => [name, value, JSON.stringify(value)].includes(wanted))) return;
  flag.variations.push({ _id: `${flag.key}-variation-${numeric(source, 100)}`, name: wanted, value: wanted });
}

function show({ key, variations, environments }: FeatureFlag, only: string | null): SimResponse {
  const shown = Object.entries(environments).flatMap(([name, { on, targets }]) =>
    only === null || only === name ? [[name, { on, ...targetShapes(targets) }]] : [],
  );
  return ok({ key, name: key, variations, environments: Object.fromEntries(shown) });
}

function targetShapes(targets: readonly FlagTarget[]): object {
  const groups = [...Map.groupBy(targets, ({ kind, variation }) => `${kind} ${variation}`).values()];
  const rows = groups.map((group) => ({
    contextKind: group[0]?.kind,
    variation: group[0]?.variation,
    values: group.map(({ key }) => key),
  }));
  return {
    targets: rows.filter((row) => row.contextKind === 'user'),
    contextTargets: rows.map((row) => (row.contextKind === 'user' ? { ...row, values: [] } : row)),
  };
}

function patch(request: SimRequest, ctx: Context): SimResponse {
  const { data } = semanticPatch.safeParse(request.body);
  if (!data || !request.headers['content-type']?.includes('domain-model=launchdarkly.semanticpatch'))
    return launchDarklyError(400, 'Invalid patch');
  const flag = findFlag(request, ctx);
  const config = flag?.environments[data.environmentKey];
  if (!flag || !config) return notFound;
  if (ctx.state.settings.requireApproval.includes(data.environmentKey))
    return launchDarklyError(405, 'Approval is required', 'method_not_allowed');
  let { targets } = config;
  for (const { kind, contextKind, values, variationId } of data.instructions) {
    const variation = flag.variations.findIndex(({ _id }) => _id === variationId);
    if (variation < 0) return launchDarklyError(400, 'Unknown variation');
    const isNamed = (target: FlagTarget): boolean => target.kind === contextKind && values.includes(target.key);
    targets = targets.filter((target) => !isNamed(target) || target.variation !== variation);
    if (kind === 'removeTargets') continue;
    if (targets.some(isNamed)) return launchDarklyError(400, 'A key cannot be targeted in several variations');
    targets.push(...values.map((key) => ({ kind: contextKind, key, variation })));
  }
  config.targets = targets;
  return show(flag, null);
}
