import { apiRoutes, refuseApi } from './apis/router.ts';
import { clerkError } from './clerk/errors.ts';
import { clerkRoutes } from './clerk/routes.ts';
import { cloudflareError, cloudflareRoutes } from './cloudflare/routes.ts';
import { refuseGitHub } from './github/auth.ts';
import { githubError } from './github/errors.ts';
import { withLimits } from './github/limits.ts';
import { restPathsOf } from './github/prefetch-query.ts';
import { githubRoutes } from './github/routes.ts';
import { launchDarklyError, launchDarklyRoutes, refuseLaunchDarkly } from './launchdarkly/routes.ts';
import { neonError } from './neon/errors.ts';
import { neonRoutes } from './neon/routes.ts';
import { netlifyError } from './netlify/errors.ts';
import { netlifyRoutes } from './netlify/routes.ts';
import { planetScaleError, planetScaleRoutes, refusePlanetScale } from './planetscale/routes.ts';
import { restError } from './rest/routes.ts';
import { refuseSlack, slackRefusal, slackRoutes } from './slack/routes.ts';
import type { SimContext } from './state/world.ts';
import { supabaseError, supabaseRoutes } from './supabase/routes.ts';
import { vercelError } from './vercel/errors.ts';
import { vercelRoutes } from './vercel/routes.ts';
import type { SimRequest, SimResponse } from './wire/message.ts';
import type { Routes } from './wire/router.ts';
import type { Provider } from './wire/rule.ts';

export interface ProviderDefinition {
  /** Base path, stripped before rules, logs and routing. */
  readonly prefix: string;
  readonly routes: Routes<SimContext>;
  /** The provider's error shape. */
  error(status: number, message: string, code?: string): SimResponse;
  /** Returns an authentication error, if any. */
  refuse(request: SimRequest, scene: SimContext): SimResponse | undefined;
  /** The `GET` paths that a GraphQL query stands for in fault rules. */
  readsOf?(request: SimRequest): readonly string[];
}

export const providerDefinitions: Readonly<Record<Provider, ProviderDefinition>> = {
  neon: {
    prefix: '/api/v2',
    routes: neonRoutes,
    error: (status, message, code = '') => neonError(status, code, message),
    refuse: unlessBearer(() => neonError(401, '', 'the credentials are not accepted')),
  },
  vercel: {
    prefix: '',
    routes: vercelRoutes,
    error: (status, message, code = 'internal_server_error') => vercelError(status, code, message),
    refuse: unlessBearer(() =>
      vercelError(401, 'forbidden', 'The request has no authentication token', { missingToken: true }),
    ),
  },
  clerk: {
    prefix: '/v1',
    routes: clerkRoutes,
    error: (status, message, code = 'internal_clerk_error') => clerkError(status, code, message),
    refuse: unlessBearer(() => clerkError(401, 'authentication_invalid', 'Unable to authenticate the request')),
  },
  netlify: {
    prefix: '/api/v1',
    routes: netlifyRoutes,
    error: netlifyError,
    refuse: unlessBearer(() => netlifyError(401, 'Access Denied')),
  },
  cloudflare: {
    prefix: '/client/v4',
    routes: cloudflareRoutes,
    error: (status, message) => cloudflareError(status, message),
    refuse: unlessBearer(() => cloudflareError(403, 'Authentication error', 10_000)),
  },
  launchdarkly: { prefix: '/api/v2', routes: launchDarklyRoutes, error: launchDarklyError, refuse: refuseLaunchDarkly },
  supabase: {
    prefix: '/v1',
    routes: supabaseRoutes,
    error: supabaseError,
    refuse: unlessBearer(() => supabaseError(401, 'Unauthorized')),
  },
  planetscale: { prefix: '/v1', routes: planetScaleRoutes, error: planetScaleError, refuse: refusePlanetScale },
  github: {
    prefix: '',
    routes: withLimits(githubRoutes),
    readsOf: restPathsOf,
    error: (status, message) => githubError(status, message),
    refuse: refuseGitHub,
  },
  rest: {
    prefix: '',
    routes: apiRoutes,
    error: restError,
    refuse: refuseApi,
  },
  slack: {
    prefix: '/api',
    routes: slackRoutes,
    error: (status, _message, code = 'internal_error') => ({ ...slackRefusal(code), status }),
    refuse: refuseSlack,
  },
};

/** Accepts any non-empty bearer token. */
function unlessBearer(refusal: () => SimResponse) {
  return (request: SimRequest): SimResponse | undefined =>
    /^bearer \S+$/i.test(request.headers['authorization'] ?? '') ? undefined : refusal();
}
