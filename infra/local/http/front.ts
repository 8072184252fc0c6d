import { listenOnLoopback } from '../../../shared/platform/loopback.ts';
import type { FunctionHost } from '../lambda/function-host.ts';
import type { LocalLog } from '../process/log.ts';
import type { Endpoints } from '../template/endpoints.ts';
import type { Template } from '../template/template.ts';
import { createGateway } from './gateway.ts';
import { createRoutes, type Routes } from './routes.ts';

export interface Front {
  readonly urls: Pick<Endpoints, 'http' | 'apis'>;
  routesOf(apiId?: string): Routes;
  close(): Promise<void>;
}

/**
 * Gives each HTTP API a port. All but the first are named `localhost`: cookies ignore ports, so a browser would
 * otherwise take the console and the simulated GitHub for one site.
 */
export async function startFront({ Resources }: Template, functions: FunctionHost, log: LocalLog): Promise<Front> {
  const listen = async (id?: string) => {
    const routes = createRoutes();
    return { id, routes, ...(await listenOnLoopback(createGateway(routes, functions, log))) };
  };
  const ids = Object.keys(Resources).filter((id) => Resources[id]?.Type === 'AWS::ApiGatewayV2::Api');
  const first = await listen();
  const others = await Promise.all(ids.slice(1).map(listen));
  const apis = Object.fromEntries(others.map(({ id, port }) => [id, `http://localhost:${port}`]));
  return {
    urls: { http: first.url, apis },
    routesOf: (apiId) => (others.find(({ id }) => id === apiId) ?? first).routes,
    close: async () => void (await Promise.all([first, ...others].map(({ close }) => close()))),
  };
}
