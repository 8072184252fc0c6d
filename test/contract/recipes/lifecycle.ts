import assert from 'node:assert/strict';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import type { Exchange } from '../../../infra/simulator/wire/exchange.ts';
import { opBinder } from '../../../shared/adapters/bind.ts';
import { registry } from '../../../shared/adapters/registry.ts';
import type { Params, ProviderBlock } from '../../../shared/model/config/plan.ts';
import { declaredOutputs } from '../../../shared/model/op/op.ts';
import { activateLines } from '../../../shared/plan/activate.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { builtinRecipes } from '../../../shared/plan/recipes/builtin/index.ts';
import { exampleLine, exampleProviders } from '../../../shared/plan/recipes/example.ts';
import { resolveParams } from '../../../shared/plan/resolve.ts';
import { cases } from './cases.ts';

const canary = 'whsec_Y2FuYXJ5Y2FuYXJ5Y2FuYXJ5Y2FuYXJ5';

/** One op's resource key and its distinct requests and responses. */
export interface Recording {
  readonly key: string;
  readonly exchanges: readonly Required<Exchange>[];
}

export interface Recorder {
  readonly sim: Sim;
  readonly exchanges: Exchange[];
}

export async function startRecorder(): Promise<Recorder> {
  const exchanges: Exchange[] = [];
  return { sim: await startSim({ watch: (exchange) => exchanges.push(exchange) }), exchanges };
}

/** Binds a recipe's example line for one pull request. */
export async function bindLine(sim: Sim, name: string, pullRequest: number, changes?: Params) {
  const [provider = '', opName = ''] = name.split('.');
  const recipe = builtinRecipes.get(provider);
  assert(recipe?.ops[opName]);
  const written = { ...exampleLine(provider, opName, recipe.ops[opName]), ...cases[name]?.params, ...changes };
  const { plan, problems } = readPlan(
    JSON.stringify({ version: 1, ...exampleProviders(provider, recipe), changes: [written] }),
    name,
    registry,
  );
  assert(plan, problems[0]?.message);
  const context = {
    environment: 'preview',
    scope: `pr-${pullRequest}`,
    branch: 'feature',
    sha: 'a'.repeat(40),
    pullRequest,
  };
  const [line] = activateLines(plan, context, registry);
  const op = line && registry.find(line.adapter, line.op);
  assert(line && op);
  const bind = opBinder({
    baseUrls: {},
    simulatedApis: sim.urls.rest,
    redact: (text) => text,
    clock: { now: () => 0, sleep: async () => {} },
  });
  const credentials = Object.fromEntries(
    line.credentials?.map((variable) => [variable, cases[name]?.credential ?? 'credential']) ?? [],
  );
  const bound = bind(op, {
    line: line.id,
    credentials,
    provider: line.provider as ProviderBlock,
    context,
    guard: { beforeWrite: () => {} },
  });
  const recorded = new Map<string, string>();
  const call = { ...bound, identity: await op.identity(bound), recorded };
  const params = resolveParams(line.params, {
    output: () => ({ value: undefined, sensitive: false }),
    secret: () => canary,
  });
  return {
    op,
    call,
    params,
    outputs: Object.keys(declaredOutputs(op, line.params)),
    /** Plans, checks the kind of change, and applies it. */
    async apply(expected: string) {
      const reading = await op.read(params, call);
      const planned = op.diff(params, reading, context);
      assert.deepEqual(
        planned.map(({ kind }) => kind),
        [expected],
        name,
      );
      const applied = await op.apply(params, reading, planned, call);
      assert(applied.done && applied.resources[0]);
      recorded.set(applied.resources[0].key, applied.resources[0].id);
      assert(!JSON.stringify([planned, applied.resources]).includes(canary), `${name} shows a secret`);
      return { reading, resource: applied.resources[0], outputs: applied.outputs };
    },
  };
}

/** Creates, updates, restores and destroys a resource. Two other resources push it to a list's second page, and must survive. */
async function runLifecycle({ sim, exchanges }: Recorder, name: string): Promise<Recording> {
  sim.control.reset();
  const [first, second, line] = [
    await bindLine(sim, name, 1),
    await bindLine(sim, name, 2),
    await bindLine(sim, name, 3),
  ];
  await first.apply('create');
  await second.apply('create');
  exchanges.length = 0;
  const { op, call } = line;
  const { resource, outputs } = await line.apply('create');
  assert.deepEqual(Object.keys(outputs).sort(), line.outputs.sort());
  assert.equal((await line.apply('unchanged')).resource.id, resource.id);
  assert.equal((await op.lookup(resource, call))?.hash, resource.hash);
  // After a lost create response, the engine has the key but no id.
  const { id: _id, ...intent } = resource;
  assert.equal((await op.lookup(intent, call))?.id, resource.id);

  const { update, remains = false } = cases[name] ?? {};
  if (update) {
    const changed = await bindLine(sim, name, 3, update);
    const updated = await changed.apply('update');
    assert.equal(updated.resource.key, resource.key);
    const previous = op.capture?.(resource.key, updated.reading, changed.params);
    assert(previous);
    await op.restore?.(updated.resource, previous, call);
    await line.apply('unchanged');
  }
  await op.destroy(resource, call);
  await op.destroy(resource, call);
  assert.equal((await op.lookup(resource, call)) !== undefined, remains);
  const answered = (exchanges as Required<Exchange>[]).filter(({ answer }) => answer.status < 400);
  await first.apply('unchanged');
  await second.apply('unchanged');
  return { key: resource.key, exchanges: [...Map.groupBy(answered, requestLine).values()].map(fullest) };
}

/** Sends an action twice, as after a lost response. */
async function runAction({ sim, exchanges }: Recorder, name: string): Promise<Recording> {
  sim.control.reset();
  exchanges.length = 0;
  const { op, call, params, outputs } = await bindLine(sim, name, 3);
  const [change] = op.diff(params, { resources: [], outputs: {}, live: op.nothingLive }, call.context);
  assert(change && op.action);
  for (const _ of [1, 2]) assert.deepEqual(Object.keys((await op.action.send(params, call, 'key')) ?? {}), outputs);
  return { key: change.key, exchanges: [...exchanges] as Required<Exchange>[] };
}

/** Creates a resource, deletes everything on its host, and looks it up by id and by key. */
export async function lookUpAfterParentDeleted({ sim }: Recorder, name: string): Promise<unknown[]> {
  sim.control.reset();
  const { op, call, apply } = await bindLine(sim, name, 1);
  const { resource } = await apply('create');
  const [, host] = sim.requests().at(-1)?.path.split('/') ?? [];
  const state = sim.state();
  sim.control.reset({ ...state, rest: { ...state.rest, deletedParents: [`/${host}`] } });
  await op.destroy(resource, call);
  const { id: _id, ...intent } = resource;
  return [await op.lookup(resource, call), await op.lookup(intent, call)];
}

/** Of the responses to one request, the longest has the most to validate. */
const fullest = (same: readonly Required<Exchange>[]): Required<Exchange> =>
  same.reduce((best, next) => (JSON.stringify(next.answer).length > JSON.stringify(best.answer).length ? next : best));

const requestLine = ({ request: { method, path, query, text } }: Exchange): string =>
  `${method} https:/${path}${query.size > 0 ? `?${query}` : ''} ${text}`.trim();

export const recordingFile = (provider: string): URL => new URL(`recorded/${provider}.txt`, import.meta.url);

/** Runs every op of a provider. `text` is the content of its file in `recorded/`. */
export async function recordProvider(
  recorder: Recorder,
  provider: string,
): Promise<Pick<Recording, 'exchanges'> & { text: string }> {
  const lines: string[] = [];
  const all: Required<Exchange>[] = [];
  for (const [op, { kind }] of Object.entries(builtinRecipes.get(provider)?.ops ?? {})) {
    const { key, exchanges } = await (kind === 'action' ? runAction : runLifecycle)(recorder, `${provider}.${op}`);
    lines.push(`# ${provider}.${op} ${key}`);
    for (const exchange of exchanges)
      lines.push(
        requestLine(exchange),
        `  ${exchange.answer.status} ${JSON.stringify(exchange.answer.body) ?? ''}`.trimEnd(),
      );
    all.push(...exchanges);
  }
  return { exchanges: all, text: `${lines.join('\n')}\n` };
}
