import type { Sim } from '../../infra/simulator/sim.ts';
import type { EmulatorHarnessOptions } from '../e2e/harness/harness.ts';

const host = 'api.hooks.example';

/** Allows the plans below in the repository's policy, and points the stack at the fake REST API. */
export function simulatedApis(sim: Sim): EmulatorHarnessOptions {
  sim.control.edit('github.push', {
    branch: 'main',
    files: { 'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { preview: { http_hosts: [host] } } }) },
  });
  return { sim, environment: { SECRETS_SOURCE: 'simulated', SIMULATED_APIS_URL: sim.urls.rest } };
}

/** Where the fake keeps the object of line number `at`. */
export const collection = (name: string, at: number): string => `/${host}/v1/${name}${at}s`;

/** A plan of `http.resource` lines `l0`, `l1` and so on, each with its own collection. */
export function resourcePlan(name: string, lines: number, more: (at: number) => object = () => ({})): string {
  const changes = Array.from({ length: lines }, (_, at) => {
    const path = `/${name}${at}s`;
    const requests = {
      find: { path, list_path: '/items', match: { name: 'main' } },
      read: { path: `${path}/{id}` },
      create: { method: 'POST', path },
    };
    return { id: `l${at}`, adapter: 'http', op: 'resource', api: 'hooks', ...requests, ...more(at) };
  });
  return JSON.stringify({
    version: 1,
    providers: { http: { hooks: { base_url: `https://${host}/v1`, auth: { bearer_env: 'HOOKS_TOKEN' } } } },
    changes,
  });
}
