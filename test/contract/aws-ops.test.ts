/** The `aws` ops beyond the op contract, on a fake that resets whatever it is not sent. */
import { expect, it, onTestFinished } from 'vitest';
import { context, resolve } from '../../infra/adapter-testing/contract/op-contract.ts';
import { demoAws } from '../../infra/simulator/aws/state.ts';
import { registry } from '../../shared/adapters/registry.ts';
import { problemOf } from '../../shared/errors/error.ts';
import type { Params } from '../../shared/model/config/plan.ts';
import type { Op } from '../../shared/model/op/op.ts';
import { simWorld } from './sim-world.ts';

const { account, pool, client, bucket } = demoAws;

async function open(name: string) {
  const op = registry.find('aws', name) as Op;
  const { sim, call: bound } = await simWorld(op, { account, region: 'eu-west-1' });
  onTestFinished(() => sim.stop());
  const call = { ...bound, identity: await op.identity(bound) };
  async function apply(line: Params) {
    const params = resolve(op.defaults(line, context), { 'env://KEY': 'CANARY' });
    const reading = await op.read(params, call);
    const changes = op.diff(params, reading, context);
    const applied = await op.apply(params, reading, changes, call);
    const made = (applied.done && applied.resources[0]) || expect.unreachable();
    return {
      fields: changes.flatMap(({ fields }) => fields),
      warnings: reading.warnings,
      destroy: () => op.destroy(made, call),
      restore: () => op.restore?.(made, op.capture?.(made.key, reading, params) ?? expect.unreachable(), call),
    };
  }
  return { apply, control: sim.control, state: () => structuredClone(sim.state().aws) };
}

it('an update and a restore keep a parameter’s other settings, and never offer its decrypted value', async () => {
  const { apply, control, state } = await open('ssm_parameter');
  const Policies = '[{"Type":"Expiration"}]';
  const set = {
    Type: 'SecureString',
    Value: 'old',
    KeyId: 'k',
    Tier: 'Advanced',
    Description: 'd',
    AllowedPattern: '.+',
    Policies,
  };
  control.edit('aws.parameter', { name: 'a', set });
  control.rule({ drop: true });

  const { fields } = await apply({ name: '/a', value: 'new' });
  await (await apply({ name: 'a', value: 'plain', type: 'String', description: 'e' })).restore();

  expect(fields.map(({ path, live }) => [path, live])).toEqual([['value', undefined]]);
  expect(Object.values(state().parameters)).toMatchObject([{ ...set, Value: 'new' }]);
});

it('a create waits 30 seconds for a deleted name, but not for a parameter that exists', async () => {
  const { apply, control } = await open('ssm_parameter');
  control.set({ aws: { strictParameters: true } });
  await (await apply({ name: '/shop/a', value: 'v' })).destroy();
  await expect(apply({ name: '/shop/a', value: 'v' })).rejects.toMatchObject({ code: 'PROVIDER_AGAIN' });

  control.edit('aws.parameter', { name: '/shop/b', set: { Value: 'theirs' } });
  control.rule({ on: 'GET /GetParameter', fail: { status: 400, code: 'ParameterNotFound' }, times: 1 });
  await expect(apply({ name: '/shop/b', value: 'v' })).rejects.toMatchObject({
    problem: { code: 'PROVIDER_CONFLICT', details: { exists: true } },
  });
});

it('a secret is encrypted unless the line says otherwise, which gets a warning', async () => {
  const { apply, state } = await open('ssm_parameter');
  const value = { secret: 'env://KEY' };
  await apply({ name: '/a', value });
  expect((await apply({ name: '/b', value, type: 'String' })).warnings).toMatchObject([{ code: 'SECRET_READABLE' }]);
  expect(Object.values(state().parameters)).toMatchObject([{ Type: 'SecureString' }, { Type: 'String' }]);
});

it('refuses parameters that it cannot or must not write', async () => {
  const { apply, state } = await open('ssm_parameter');
  const lines = [
    { name: '/lockkeeper/production/KEY' },
    { name: '/a:1' },
    { value: '' },
    { value: { keep: true } },
    { type: 'String', key_id: 'k' },
  ];
  for (const line of lines)
    await expect(apply({ name: '/a', value: 'v', ...line })).rejects.toMatchObject({ code: 'PARAM_INVALID' });
  expect(state().parameters).toEqual({});
});

it('an app client keeps every other setting, and its default redirect URL is not removed', async () => {
  const { apply, control, state } = await open('cognito_callback_url');
  control.edit('aws.client', { set: { AddedLater: { On: true }, LogoutURLs: [] } });
  const [before, line] = [state(), { user_pool: pool, client, url: 'myapp://in' }];
  for (const made of [await apply(line), await apply({ ...line, type: 'logout' })]) await made.destroy();
  expect(state()).toEqual(before);

  const made = await apply(line);
  control.edit('aws.client', { set: { DefaultRedirectURI: line.url } });
  await expect(made.destroy()).rejects.toThrow('default redirect URL');
});

const rule = (name: string): Params => ({ bucket, name, origins: ['*'], methods: ['GET', 'PUT'] });
const anyGet = '<AllowedMethod>GET</AllowedMethod><AllowedOrigin>*</AllowedOrigin>';

it('a CORS rule keeps its place, its other elements and its neighbours, and its lists are sets', async () => {
  const { apply, control, state } = await open('s3_cors_rule');
  const rules = [`<ID>007</ID>${anyGet}<MaxAgeSeconds>5</MaxAgeSeconds>`, `${anyGet}<Later>a&amp;b</Later>`];
  control.edit('aws.cors', { rules });

  const updated = await apply(rule('007'));

  expect(state().buckets[bucket]?.rules).toEqual([expect.stringMatching(/PUT.*>5</), rules[1]]);
  expect((await apply({ ...rule('007'), methods: ['PUT', 'GET'] })).fields).toEqual([]);
  await updated.restore();
  expect(state().buckets[bucket]?.rules).toEqual(rules);
  control.edit('aws.cors', { rules: [...rules, ...rules] });
  await expect(updated.destroy()).rejects.toThrow('2 CORS rules');
});

it('the next writer loses no rule although S3’s reads lag, and a write that never shows fails', async () => {
  const { apply, control, state } = await open('s3_cors_rule');
  control.set({ aws: { staleReads: 3 } });
  for (const name of ['a', 'b']) await apply(rule(name));
  expect(state().buckets[bucket]?.rules).toHaveLength(2);

  control.rule({ times: 3, fail: { status: 409, code: 'OperationAborted' } });
  await expect(apply(rule('c'))).rejects.toThrow('after 3 writes');
});

it.each([
  ['s3_cors_rule', 'bucket', rule('a')],
  ['cognito_callback_url', 'client', { user_pool: pool, url: 'myapp://in' }],
])('%s points at a misspelled %s', async (op, key, line) => {
  const { apply } = await open(op);
  const problem = await apply({ ...line, [key]: 'other' }).catch(problemOf);
  expect(problem).toMatchObject({ code: 'PROVIDER_NOT_FOUND', hint: expect.stringContaining(key) });
});
