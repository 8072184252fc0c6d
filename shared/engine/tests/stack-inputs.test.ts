import { expect, test } from 'vitest';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import {
  createStackHarness,
  type StackHarness,
  stackLine,
  stacksPolicy,
} from '../../../test/support/harness/stacks.ts';
import { variableValues } from '../../iac/terraform/commands/variables.ts';
import { root } from '../../iac/terraform/op.ts';
import { outputValue } from '../../iac/values/output-value.ts';
import { parseJson } from '../../json/parse-json.ts';
import type { Params } from '../../model/config/plan.ts';
import type { ToolOutcome, ToolWork } from '../../model/iac/tool-work.ts';
import { resolveParams } from '../../plan/resolve.ts';

const lastWork = ({ runner }: StackHarness): ToolWork | undefined => runner.began.at(-1)?.work;
const applied = (more: object): ToolOutcome => ({
  format: 1,
  toolOutput: '',
  did: 'applied',
  changes: [],
  differs: [],
  outputs: {},
  resources: [],
  ...more,
});
const lineOf = (params: Params, secret = 'CANARY') =>
  root.stack?.of(
    resolveParams(
      { path: 'infra', ...params },
      { secret: () => secret, output: () => ({ value: 'x', sensitive: false }) },
    ),
  );

test('a list output stays a list in another stack, alone or nested, up to its destroy; a string of JSON stays a string', async () => {
  const self = createStackHarness();
  const outputs = {
    ids: { value: '["a"]', structured: true, sensitive: false },
    policy: { value: '{}', sensitive: false },
    key: { value: 'CANARY-output', sensitive: true },
  };
  self.instead = (work) => (work.root.path === 'infra/net' ? applied({ outputs }) : undefined);
  const [ids, policy, key] = Object.keys(outputs).map((name) => ({ from: `net.${name}` }));
  await self.harness.release(7, 'one', [
    stackLine('net', {}, { outputs: Object.keys(outputs) }),
    stackLine('app', { ids, policy, all: { ids, policy, key, n: [1] } }),
  ]);
  expect(JSON.stringify(self.harness.memory.items())).not.toContain('CANARY');
  await self.harness.close(7, 'one');
  const jobs = self.runner.began.map(({ work }) => work).filter((work) => work.root.path === 'infra/app');
  expect(jobs).toHaveLength(2);
  for (const { variables, structured, mask } of jobs) {
    expect(variables).toEqual({
      ids: '["a"]',
      policy: '{}',
      all: '{"ids":["a"],"policy":"{}","key":"CANARY-output","n":[1]}',
    });
    expect(structured).toEqual({ ids: { secrets: [] }, all: { secrets: ['CANARY-output'] } });
    expect(mask).toEqual(['CANARY-output']);
  }
});

test('only settings that select the state are part of the identity', () => {
  const idOf = (backend_config: Params[string], secret?: string): string | undefined =>
    lineOf({ backend_config }, secret)?.root.backend;
  expect(idOf({ bucket: 'b', key: 'k' })).toBe('db37af652436');
  expect(idOf([{ key: 'k', use_lockfile: true }, { bucket: 'b' }])).toBe(idOf({ bucket: 'b', key: 'k' }));
  expect(idOf('./a.hcl')).toBe(idOf(['a.hcl']));
  expect(idOf('a.hcl')).not.toBe(idOf('b.hcl'));
  expect(idOf({ conn_str: { secret: 'env://PG' } }, 'old')).toBe(idOf({ conn_str: { secret: 'env://PG' } }, 'new'));
  const line = lineOf({ backend_config: { password: { secret: 'env://P' } } });
  expect(line?.root).toEqual({ path: 'infra', varFiles: [] });
  expect(line?.backend).toEqual({ config: [{ password: 'CANARY' }], secrets: ['CANARY'] });
});

test.each<Params>([
  { backend_config: { key: { from: 'a.b' } } },
  { backend_config: { secret: 'env://A' } },
  { variables: { a: [{ keep: true }] } },
])('%j is refused', (params) =>
  expect(() => lineOf(params)).toThrow(expect.objectContaining({ code: 'PARAM_INVALID' })),
);

test('pull requests share a root only if their backend_config differs, and a destroy uses the applied one', async () => {
  const self = createStackHarness();
  const release = async (pr: number, key: string) =>
    (await self.harness.release(pr, `c${pr}`, [stackLine('net', { a: pr }, { backend_config: { key } })])).outcome;
  expect([await release(7, '${ctx.scope}'), await release(8, '${ctx.scope}'), await release(9, 'pr-7')]).toEqual([
    'complete',
    'complete',
    'failed',
  ]);
  await self.harness.close(7, 'c7');
  expect(lastWork(self)).toMatchObject({ destroys: true, backendConfig: [{ key: 'pr-7' }] });
});

test.each([true, false])(
  'a prune destroys nothing after the same backend has moved into backend_config (applied first: %s)',
  async (appliesFirst) => {
    const self = createStackHarness();
    await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
    self.states.set(`infra/net@${lineOf({ backend_config: 'a.hcl' })?.root.backend}`, self.state());
    const lines = [stackLine('net', { a: '1' }, { backend_config: 'a.hcl' })];
    if (appliesFirst) await self.harness.release(7, 'two', lines);
    else self.harness.pull(7, 'two', lines);
    await self.harness.command({
      commit: 'two',
      scope: 'pr-7',
      branch: 'feat-7',
      intent: 'prune',
      options: { busy: 'fail', confirmed: true },
    });
    await self.harness.quiet();
    expect(self.state().live.size).toBe(1);
    await self.harness.close(7, 'two');
    expect(self.state().live.size).toBe(0);
  },
);

test('backends chosen by TF_CLI_ARGS_init are separate stacks, and the existing one keeps its identity', async () => {
  const self = createStackHarness();
  const { harness } = self;
  const lines = (a: string) => [stackLine('net', { a })];
  const using = (file: string) => ({ env: { TF_CLI_ARGS_init: `-backend-config=${file}` } });
  await harness.release(7, 'one', lines('1'));
  putPolicy(harness, stacksPolicy(using('preview.hcl'), { stacks: using('production.hcl') }));
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await harness.quiet();
  expect((await answer(harness, await harness.run(id))).outcome).toBe('complete');
  expect(lastWork(self)?.root.backend).toMatch(/^[0-9a-f]{12}$/);
  expect((await harness.release(7, 'two', lines('2'))).outcome).toBe('complete');
  expect((await harness.release(8, 'three', lines('3'))).outcome).toBe('failed');
  expect([...self.state('infra/net').live.values()]).toEqual(['2']);
});

test('warnings of a job reach the report, and a workspace that stays is listed after a destroy', async () => {
  const self = createStackHarness();
  self.instead = ({ destroys }) =>
    applied({ warnings: [{ code: destroys ? 'WORKSPACE_KEPT' : 'STATE_NOT_LOCKED', message: 'Text.' }] });
  const run = await self.harness.release(7, 'one', [stackLine('net', {})]);
  expect((await self.harness.report(run.id)).warnings).toMatchObject([
    { code: 'STATE_NOT_LOCKED', message: 'Line net: Text.' },
  ]);
  expect((await self.harness.report((await self.harness.close(7, 'one')).id)).kept).toEqual(['Text.']);
});

test('a null output fails its line only if another line uses it', async () => {
  const self = createStackHarness();
  const net = stackLine('net', { a: '1' }, { outputs: ['a', 'opt'] });
  expect((await self.harness.release(7, 'one', [net, stackLine('app', { b: { from: 'net.a' } })])).outcome).toBe(
    'complete',
  );
  const run = await self.harness.release(7, 'two', [net, stackLine('app', { b: { from: 'net.opt' } })]);
  expect(lastWork(self)?.outputs).toEqual({ named: ['a', 'opt'], used: ['opt'] });
  expect((await self.harness.report(run.id)).lines[0]?.problem?.message).toContain(
    '`opt`, which the stack leaves null',
  );
});

test('a 20-digit number inside an output reaches another root as that number', () => {
  const text = '{"big":[12345678901234567890],"text":"12345678901234567890"}';
  const value = String(outputValue(parseJson(Buffer.from(text))).value);
  const params = resolveParams(
    { variables: { a: [{ from: 'net.o' }] } },
    { secret: () => '', output: () => ({ value, sensitive: false, structured: true }) },
  );
  const line = root.stack?.of(params) ?? expect.fail();
  expect(JSON.stringify(variableValues(line, { variables: new Map(), decoded: new Set() }))).toBe(`{"a":[${text}]}`);
});

test('an invalid workspace is quoted, with the variable to use instead', async () => {
  const run = await createStackHarness().harness.release(7, 'one', [
    stackLine('net', {}, { workspace: 'a/${ctx.scope}' }),
  ]);
  expect(run.progress.problem?.message).toMatch(/`a\/pr-7` is not valid.*ctx\.slug/);
});
