import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { context } from '../../../infra/adapter-testing/contract/op-contract.ts';
import { opBinder } from '../../../shared/adapters/bind.ts';
import { registry } from '../../../shared/adapters/registry.ts';
import type { ActiveLine, ProviderBlock } from '../../../shared/model/config/plan.ts';
import type { Op } from '../../../shared/model/op/op.ts';
import type { LiveResource } from '../../../shared/model/op/resource.ts';
import { activateLines } from '../../../shared/plan/activate.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { resolveParams } from '../../../shared/plan/resolve.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';

/** An API that runs in this process. No request reaches the network. */
export type Api = (request: Request) => Response | Promise<Response>;

const guide = readFileSync(new URL('../../../docs/reference/extensions.md', import.meta.url), 'utf8');
export const guidePlans = [...guide.matchAll(/```yaml\n(.*?)```/gs)].map(
  ([, text = '']) => parse(text) as { changes: object[] },
);

export const thing = { read: { path: '/things/a' }, create: { path: '/things' }, update: {}, fields: { size: 2 } };

/** Validates and activates a plan with one line. @throws the validation messages. */
export function activate(line: object, block: object = {}, variables: Record<string, string> = {}): ActiveLine {
  const providers = { http: { tracker: { base_url: 'https://api.example/v1', ...block } } };
  const text = JSON.stringify({
    version: 1,
    providers,
    changes: [{ id: 'one', adapter: 'http', op: 'resource', api: 'tracker', ...line }],
  });
  const { plan, problems } = readPlan(text, 'release.plan.yaml', registry);
  if (!plan) throw new Error(problems.map(({ message }) => message).join('\n'));
  return activateLines(plan, context, registry, (name) => variables[name])[0] as ActiveLine;
}

/** Binds a line to `api` through the real client. */
export function connect(api: Api, written: object, block: object = {}, credentials: Record<string, string> = {}) {
  const line = activate(written, block);
  const op = registry.find('http', line.op) as Op;
  const redactor = createRedactor();
  const state = { now: 0, writes: 0, requests: [] as string[] };
  const bound = opBinder({
    baseUrls: {},
    redact: redactor.mask,
    registerSecret: redactor.register,
    clock: { now: () => state.now, sleep: async () => {} },
    fetch: async (url, init) => {
      state.requests.push(`${init?.method} ${String(url).replace('https://api.example/v1/', '/')}`);
      return api(new Request(url, init));
    },
  })(op, {
    line: line.id,
    credentials,
    provider: line.provider as ProviderBlock,
    context,
    guard: { beforeWrite: () => void state.writes++ },
  });
  const call = { ...bound, identity: {} };
  const params = resolveParams(line.params, {
    output: () => ({ value: undefined, sensitive: false }),
    secret: () => undefined,
  });
  const read = () => op.read(params, call);
  const apply = async () => {
    const reading = await read();
    return op.apply(params, reading, op.diff(params, reading, context), call);
  };
  const live = async () => (await read()).resources[0] as LiveResource;
  const planned = () => op.diff(params, { resources: [], outputs: {}, live: op.nothingLive }, context)[0];
  return { op, call, params, state, read, apply, live, planned };
}
