/** The bundled MCP server, over stdio. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { createInterface } from 'node:readline';
import { afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { demo } from '../../infra/simulator/seed.ts';
import { type Sim, startSim } from '../../infra/simulator/sim.ts';
import { type Caller, caller, generousTiming } from './cli-caller.ts';
import { type CliPackage, packCli } from './cli-package.ts';
import { type Agent, connectAgent } from './mcp-agent.ts';
import { type Asked, planOf, variables } from './production.ts';

const canary = 'canary-mcp-7d41c0ffee92';
const planWith = (...lines: string[]): string =>
  `version: 1\nproviders: { neon: { project: ${demo.neonProject} }, vercel: { project: ${demo.vercelProjectName} } }\nchanges: [${lines.join(', ')}]\n`;
const database = '{ id: db, adapter: neon, op: branch }';
const callback = `{ id: callback, adapter: clerk, op: redirect_allow, depends_on: [db], url: "https://\${ctx.scope}.example.test/callback" }`;
const complete = { ok: true, receipt: { status: 'complete' } };

let cli: CliPackage;
let sim: Sim;
let me: Caller;
beforeAll(async () => {
  cli = await packCli(generousTiming);
});
beforeEach(async () => {
  sim = await startSim();
  me = caller(cli.launcher);
  me.plan(planWith(database, callback));
  const credentials = { NEON_API_KEY: canary, VERCEL_TOKEN: 'a-vercel-token', CLERK_SECRET_KEY: 'a-clerk-key' };
  Object.assign(me.environment, {
    NEON_API_URL: sim.urls.neon,
    VERCEL_API_URL: sim.urls.vercel,
    CLERK_API_URL: sim.urls.clerk,
    ...credentials,
  });
});
afterEach(async () => {
  me.remove();
  await sim.stop();
});

async function connect(...flags: string[]): Promise<Agent> {
  const agent = await connectAgent({
    command: process.execPath,
    args: [cli.launcher, 'mcp', ...flags],
    cwd: me.folder,
    env: me.environment,
  });
  onTestFinished(() => agent.client.close());
  return agent;
}

/** Runs the first command that a text suggests, as a person would. */
const follow = async (text = ''): Promise<unknown> =>
  (await me.json(...(/lockkeeper ([^`]+)/.exec(text)?.[1] ?? '').split(' '))).document;
const holdCreate = (): number => sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
const creates = (): number =>
  sim.requests({ provider: 'neon' }).filter(({ method, path }) => method === 'POST' && path.endsWith('/branches'))
    .length;

describe('an agent', () => {
  it('releases a preview, with progress and the same JSON as the CLI', async () => {
    const { call } = await connect();
    expect(await call('receipt', { pr: 7 })).toEqual((await me.json('receipt', '--pr', '7')).document);
    expect(await call('plan', { pr: 7 })).toMatchObject({
      ok: true,
      scope: 'pr-7',
      lines: [{ status: 'create' }, { id: 'callback' }],
    });
    expect(creates()).toBe(0);
    const progress: number[] = [];
    expect(await call('apply', { pr: 7 }, { onprogress: (update) => progress.push(update.progress) })).toMatchObject(
      complete,
    );
    expect(progress[0]).toBe(1);
    expect(await call('drift', { pr: 7, env: 'preview' })).toMatchObject({ ok: true, counts: { 'in-sync': 2 } });
    for (const tool of ['validate', 'show', 'receipt'])
      expect(await call(tool, { pr: 7 })).toEqual((await me.json(tool, '--pr', '7')).document);
    for (const tool of ['runs', 'status']) expect(await call(tool)).toEqual((await me.json(tool)).document);
  });

  it('[SEC-170] leaves approval and confirmation to a person, whose commands work while the server runs', async () => {
    Object.assign(me.environment, { LOCKKEEPER_APPROVED_BY: 'ada', LOCKKEEPER_CONFIRM: 'dns' });
    me.plan(planOf('live'));
    const { call, output } = await connect('--sim');
    const { digest, run, commands, error } = await call<Asked>('apply', { env: 'production', wait: true });
    expect(error?.code).toBe('ENV_NOT_APPROVED');
    expect(output()).toContain('This needs a person.');
    for (const tool of ['approve', 'confirm', 'reconcile', 'adopt', 'constructor'])
      await expect(call(tool, { digest })).rejects.toThrow('Unknown tool');
    expect(await call('show', { digest })).toMatchObject({ questions: [{ state: 'open' }] });
    expect(variables(me)).toEqual([]);
    expect(await follow(commands.approve)).toMatchObject(complete);
    expect(await call('receipt', { run })).toMatchObject(complete);

    me.plan(planWith('{ id: dns, adapter: manual, op: step, title: DNS, instructions: Add the record. }'));
    const waiting = await call<{ manual: { confirm: string }[] }>('apply', { pr: 2, wait: true });
    expect(waiting.error?.code).toBe('MANUAL_STEP_PENDING');
    expect(await follow(waiting.manual[0]?.confirm)).toMatchObject(complete);
  });

  it('[SEC-171] leaves overwriting an unmanaged or drifted resource to a person', async () => {
    me.plan(planWith('{ id: vars, adapter: vercel, op: env, values: { MODE: planned } }'));
    const variable = { key: 'MODE', branch: 'feat/checkout' };
    const { call } = await connect('--state-dir', 'state');
    for (const [edit, code] of [
      ['vercel.add', 'ADOPT_REQUIRED'],
      ['vercel.set', 'DRIFT_CHANGED'],
    ] as const) {
      sim.control.edit(edit, { ...variable, value: 'by-hand' });
      expect(await call('apply', { pr: 3, reconcile: true })).toMatchObject({ error: { code: 'USAGE' } });
      const { error } = await call('apply', { pr: 3 });
      expect(error).toMatchObject({ code });
      expect(JSON.stringify(sim.state().vercel)).toContain('by-hand');
      expect(await follow(error?.hint)).toMatchObject(complete);
    }
  });

  it('[SEC-174] finds no secret in results, errors or the debug log', async () => {
    me.environment['LOCKKEEPER_DEBUG'] = '1';
    const { call, output } = await connect();
    sim.control.rule({ provider: 'neon', fail: { status: 400, message: `bad key ${canary}` } });
    const results = [
      await call('apply'),
      await call('receipt'),
      await call('plan', { [canary]: 1 }),
      await call('plan', { plan: `${canary}.yaml` }),
    ];
    for (const result of results) expect(JSON.stringify(result)).toContain('[REDACTED]');
    expect(output()).toContain('plan failed');
    expect(output()).not.toContain(canary);
  });

  it('reads a large result in pages, over the 2026 protocol, from a server started in another folder', async () => {
    const ids = Array.from({ length: 60 }, (_, index) => `step-${index}`);
    me.plan(
      planWith(
        ...ids.map(
          (id) => `{ id: ${id}, adapter: manual, op: step, title: Step, instructions: ${'word '.repeat(40)} }`,
        ),
      ),
    );
    const server = { command: process.execPath, args: [cli.launcher, 'mcp', me.folder, '--sim'], cwd: tmpdir() };
    const { call, client } = await connectAgent(server, { versionNegotiation: { mode: { pin: '2026-07-28' } } });
    onTestFinished(() => client.close());
    type Paged = Record<'lines' | 'value', { id: string }[]> & { truncated: { cursor: string }[] };
    const { lines, truncated } = await call<Paged>('plan');
    expect(truncated[0]).toMatchObject({ path: ['lines'], total: 60, statuses: { todo: 60 } });
    const { value } = await call<Paged>('show', { cursor: truncated[0]?.cursor });
    expect([...lines, ...value].map(({ id }) => id)).toEqual(ids);
  });
});

describe('an apply in progress', () => {
  it('blocks only its own scope, and not a person’s approval', async () => {
    const { call } = await connect();
    const { commands } = await call<Asked>('apply', { env: 'production' });
    holdCreate();
    const held = call('apply', { pr: 1 });
    await sim.control.untilHeld();
    const others = await Promise.all([
      call('apply', { pr: 1 }),
      call('apply', { pr: 2 }),
      call('show', { pr: 1 }),
      follow(commands.approve),
    ]);
    expect(others).toMatchObject([
      { error: { code: 'LOCK_HELD' } },
      complete,
      { lock: { holder: expect.any(String) } },
      complete,
    ]);
    sim.control.release();
    expect(await held).toMatchObject(complete);
  });

  it('is resumed by the next call after a cancellation', async () => {
    const { call, client } = await connect();
    const cancel = new AbortController();
    holdCreate();
    const cancelled = call('apply', { pr: 1 }, { signal: cancel.signal });
    await sim.control.untilHeld();
    cancel.abort();
    await expect(cancelled).rejects.toThrow();
    await client.ping();
    sim.control.release();
    expect(await call('apply', { pr: 1, wait: true })).toMatchObject(complete);
    expect(creates()).toBe(1);
  });

  it('writes only protocol to stdout, and records its provider request when the client dies', async () => {
    const env = { PATH: process.env['PATH'], LOCKKEEPER_DEBUG: '1', ...me.environment };
    const server = spawn(process.execPath, [cli.launcher, 'mcp'], { cwd: me.folder, env });
    onTestFinished(() => void server.kill('SIGKILL'));
    const lines: string[] = [];
    const stdout = createInterface(server.stdout).on('line', (line) => lines.push(line));
    const send = (message: object): boolean =>
      server.stdin.write(`${JSON.stringify({ jsonrpc: '2.0', ...message })}\n`);
    holdCreate();
    send({
      id: 1,
      method: 'initialize',
      params: { protocolVersion: '2025-06-18', capabilities: {}, clientInfo: { name: 'raw', version: '1' } },
    });
    send({ method: 'notifications/initialized' });
    server.stdin.write('not JSON\n');
    send({ id: 2, method: 'tools/call', params: { name: 'apply', _meta: { progressToken: 0 } } });
    while (!lines.some((line) => line.includes('Applying'))) await once(stdout, 'line');
    await sim.control.untilHeld();
    for (const stream of server.stdio) stream?.destroy();
    sim.control.release();
    expect(await once(server, 'exit')).toEqual([0, null]);
    for (const line of lines) expect(JSON.parse(line)).toMatchObject({ jsonrpc: '2.0' });
    expect((await me.json('show')).document['managed']).toContainEqual(
      expect.objectContaining({ line: 'db', origin: 'created' }),
    );
    expect((await me.json('apply')).document).toMatchObject(complete);
    expect(creates()).toBe(1);
  });
});

it.each([['--sim', '--installation', 'Lockkeeper'], ['missing-folder']])(
  'refuses to start with %s',
  async (...flags) => {
    expect(await me.run('mcp', ...flags)).toMatchObject({
      exit: 2,
      stdout: '',
      stderr: expect.stringContaining('USAGE'),
    });
  },
);
