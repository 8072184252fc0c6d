import { afterAll, beforeEach, expect, it } from 'vitest';
import { authHeaders } from '../../../shared/adapters/http-api/auth.ts';
import { registry } from '../../../shared/adapters/registry.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { bindLine, startRecorder } from './lifecycle.ts';

const { sim } = await startRecorder();
afterAll(() => sim.stop());
beforeEach(() => void sim.control.reset());

function editFirstObject(fields: object) {
  const state = sim.state();
  Object.assign(state.rest.objects[0]?.body ?? {}, fields);
  sim.control.reset(state);
}

it('treats a sealed Railway variable as existing, unreadable and impossible to restore', async () => {
  const { op, call, params, apply } = await bindLine(sim, 'railway.variable', 1);
  await apply('create');
  editFirstObject({ PR_1: null });
  const { reading, resource } = await apply('update');
  expect(op.diff(params, reading, call.context)).toMatchObject([
    { unreadable: true, fields: [{ before: { state: 'sensitive' } }] },
  ]);
  expect(op.capture?.(resource.key, reading, params)).toBeUndefined();
  expect(await op.lookup(resource, call)).toMatchObject({ opaque: true });
});

it('reports a Fly app of another organization as a taken name', async () => {
  const { op, call, params, apply } = await bindLine(sim, 'fly_machines.app', 1);
  await apply('create');
  editFirstObject({ foreign: true });
  await expect(op.read(params, call)).rejects.toMatchObject({ code: 'PROVIDER_CONFLICT' });
});

it('completes an Upstash endpoint only if it is a slug', async () => {
  const { apply } = await bindLine(sim, 'upstash.redis_database', 1);
  expect((await apply('create')).outputs['endpoint']).toBe('redis-1.upstash.io');
  editFirstObject({ endpoint: 'eu1-cache.upstash.example' });
  expect((await apply('unchanged')).outputs['endpoint']).toBe('eu1-cache.upstash.example');
});

it.each([
  ['FlyV1 fm2_a,fm2_b', 'FlyV1 fm2_a,fm2_b'],
  ['fm2_a', 'FlyV1 fm2_a'],
  ['fo1_a', 'Bearer fo1_a'],
])('sends the token %s as %s', (token, authorization) => {
  expect(authHeaders({ bearer_env: 'FLY_API_TOKEN' }, () => token)).toEqual({ authorization });
});

it.each([
  'recipe: render.env_var, service_id: s, key',
  'recipe: heroku.config_var, app: a, key',
  'recipe: railway.variable, project_id: p, environment_id: e, name',
  'recipe: fly.secret, app: a, name',
])('refuses a literal under a secret name in { %s }', (line) => {
  const codes = (pair: string) =>
    readPlan(`version: 1\nchanges:\n  - { id: a, ${line}: ${pair} }`, 'plan', registry).problems.map(
      ({ code }) => code,
    );
  expect(codes('PAY_SECRET_KEY, value: abc')).toEqual(['SECRET_LITERAL']);
  expect(codes('PAY_SECRET_KEY, value: { secret: env://PAY }')).toEqual([]);
  expect(codes('NEXT_PUBLIC_PAY_KEY, value: abc')).toEqual([]);
});
