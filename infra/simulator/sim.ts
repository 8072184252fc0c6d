/**
 * Simulates the providers in `registry/providers.ts` on 127.0.0.1. It shares no code with the clients, so a misreading
 * of an API is not copied into both. Each provider's `routes.ts` lists its assumptions.
 */
import { Cloud, type CloudOptions } from './cloud.ts';
import { controlOf } from './control.ts';
import { controlServer, type SimAccess } from './control-endpoint.ts';
import { type Provider, providers } from './registry/providers.ts';
import type { SimState } from './registry/state.ts';
import { type LogQuery, select, writesOf } from './wire/log.ts';
import { listen, serve, type WireRequest, type WireResponse } from './wire/server.ts';

export interface SimOptions extends CloudOptions {
  /** Fixed ports; any free one where none is given. */
  readonly ports?: Partial<Record<Provider | 'control', number>>;
}

export interface Sim extends SimAccess {
  /** Base URL of the control endpoint: `http://127.0.0.1:<port>/_control`. */
  readonly controlUrl: string;
  /** A copy of one part of that, which is much cheaper. */
  stateOf<Part extends keyof SimState>(part: Part): SimState[Part];
  /** Answers a request without a socket. Undefined, with nothing done, for an unknown address or while a fault rule is set. */
  answer(request: WireRequest): Promise<WireResponse | undefined>;
  stop(): Promise<void>;
}

/** Starts the simulator. Rejects if a port is in use or the state file is invalid. */
export async function startSim(options: SimOptions = {}): Promise<Sim> {
  const cloud = new Cloud(options);
  const { ports = {} } = options;
  const servers = await Promise.all(providers.map((provider) => serve(cloud.backend(provider), ports[provider] ?? 0)));
  for (const [index, provider] of providers.entries()) cloud.urls[provider] = servers[index]?.url ?? '';
  const control = controlOf(cloud);
  const sim = {
    urls: cloud.urls,
    control,
    state: () => structuredClone(cloud.state),
    writes: (query: LogQuery = {}) => writesOf(cloud.log, query),
    requests: (query: LogQuery = {}) => select(cloud.log, query).map((entry) => ({ ...entry })),
  };
  const controls = controlServer({ ...sim, rules: () => cloud.book.rules });
  const endpoint = await listen(controls, ports.control ?? 0, '/_control');
  const stop = async (): Promise<void> => {
    cloud.close();
    await Promise.all([...servers, endpoint].map((server) => server.stop()));
  };
  const stateOf: Sim['stateOf'] = (part) => structuredClone(cloud.state[part]);
  const byOrigin = new Map(servers.map((server) => [new URL(server.url).origin, server]));
  const answer: Sim['answer'] = async (request) =>
    cloud.book.rules.length === 0 ? byOrigin.get(request.url.origin)?.answer(request) : undefined;
  return { ...sim, controlUrl: endpoint.url, stateOf, answer, stop };
}
