/** Routes a request to the fake of a recipe's provider, or to the generic API. docs/reference/providers.md says how each was verified. */
import { refuseRest, restError, restRoutes } from '../rest/routes.ts';
import type { SimContext } from '../state/world.ts';
import type { SimRequest, SimResponse } from '../wire/message.ts';
import { type Routes, route } from '../wire/router.ts';
import * as databases from './databases.ts';
import * as flags from './flags.ts';
import * as hosting from './hosting.ts';
import * as identity from './identity.ts';
import * as messaging from './messaging.ts';
import * as monitoring from './monitoring.ts';
import * as stripe from './stripe.ts';

const apis = Object.values({ ...identity, ...stripe, ...monitoring, ...databases, ...hosting, ...flags, ...messaging });

function findRoute({ method, path }: SimRequest) {
  const [, host = ''] = path.split('/');
  for (const api of apis) {
    const found = api.host.test(host) ? route(api.routes, method, path.slice(host.length + 1)) : undefined;
    if (found) return { ...found, parentGone: api.parentGone, headers: api.headers ?? { authorization: /^Bearer \S/ } };
  }
  return undefined;
}

export const apiRoutes: Routes<SimContext> = Object.fromEntries(
  Object.entries(restRoutes).map(([pattern, generic]) => [
    pattern,
    (request: SimRequest, context: SimContext) => {
      const found = findRoute(request);
      const { deletedParents = [], settings } = context.world.rest;
      if (deletedParents.some((parent) => `${request.path}/`.startsWith(`${parent}/`)))
        return found?.parentGone ?? restError(settings.goneStatus, 'it is gone', 'gone');
      return found ? found.handler({ ...request, params: found.params }, context) : generic(request, context);
    },
  ]),
);

export function refuseApi(request: SimRequest): SimResponse | undefined {
  const found = findRoute(request);
  if (!found) return refuseRest(request);
  const wrong = Object.entries(found.headers).find(([name, pattern]) => !pattern.test(request.headers[name] ?? ''));
  return wrong && restError(401, `the header ${wrong[0]} is missing or invalid`, 'unauthorized');
}
