import { describe, expect, test } from 'vitest';
import { answer, putPolicy, writeDecision } from '../../../test/support/harness/approvals.ts';
import { commandLine } from '../../../test/support/harness/commands.ts';
import { createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { approvedRun, nextRun } from '../../../test/support/harness/rounds.ts';
import { stackLine } from '../../../test/support/harness/stacks.ts';
import { things } from '../../../test/support/ports/example-op.ts';
import { fakeCommands } from '../../../test/support/ports/fake-commands.ts';
import { fakeStacks } from '../../../test/support/ports/fake-stacks.ts';
import { run as command } from '../../adapters/command/run.ts';
import { action } from '../../adapters/http-api/action/action.ts';
import { step } from '../../adapters/manual/step.ts';
import { createRegistry } from '../../adapters/registry.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { ProviderHttp } from '../../http/request.ts';
import { root } from '../../iac/terraform/op.ts';
import { effectOn, onMain, showRow, submitRequest } from '../../intake/dashboard/dashboard.fixture.ts';
import type { Op } from '../../model/op/op.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';

const registry = createRegistry([things as Op, action as Op, step as Op, command, root]);
const production = { environment: 'production', scope: 'main' };

async function started(harness: Harness, more: Parameters<Harness['command']>[0]): Promise<Run> {
  const id = await harness.command({ ...production, ...more });
  await harness.quiet();
  return harness.run(id);
}

describe('a one-time line in a protected environment', () => {
  const api = { base_url: 'https://chat.example', auth: { bearer_env: 'EXAMPLE_TOKEN' } };
  const providers = { http: { chat: api }, manual: { chat: api } };
  const hook = (name: string) => ({
    id: 'once',
    adapter: 'http',
    op: 'action',
    api: 'chat',
    path: '/hooks',
    body: { name },
    undo: { method: 'DELETE', path: `/hooks/${name}` },
  });
  const invite = {
    id: 'once',
    adapter: 'manual',
    op: 'step',
    title: 'Invite the bot',
    instructions: 'Press Invite.',
    verify: { api: 'chat', path: '/members/bot', match: { '/joined': true } },
  };

  function open() {
    const chat = { joined: false, writes: [] as string[] };
    const provider: ProviderHttp = {
      async send({ method, path, answer: schema }) {
        if (method !== 'GET') chat.writes.push(`${method} ${path}`);
        return schema.parse(path === 'things' ? [] : { joined: chat.joined });
      },
    };
    const harness = createHarness('installation', { registry, provider });
    putPolicy(harness, JSON.stringify({ version: 1, environments: { production: { http_hosts: ['chat.example'] } } }));
    function ask(commit: string, lines: readonly object[]): Promise<Run> {
      harness.pull(7, commit, lines, { providers });
      return started(harness, { commit });
    }
    return { harness, chat, ask };
  }

  test.each([
    ['an action', hook('a'), ['POST /hooks']],
    ['a manual step', invite, []],
  ])('counts as done if %s is in the ledger, but its job failed to save the result', async (_kind, line, writes) => {
    const { harness, chat, ask } = open();
    const asked = await ask('one', [line]);
    chat.joined = true;
    harness.memory.faults.fail(
      (call) =>
        call.op === 'write' &&
        call.key.sk === 'LINE#once' &&
        JSON.stringify(call.change).includes('"status":"applied"'),
      new LockkeeperError({ code: 'STORE_UNREACHABLE', message: 'no answer' }),
    );
    expect((await answer(harness, asked)).outcome).toBe('complete');
    expect([(await harness.lines(asked.id))['once']?.attempt, chat.writes]).toEqual([2, writes]);
  });

  test('shows approvers every undo request that its removal sends', async () => {
    const { harness, chat, ask } = open();
    for (const name of ['a', 'b']) await answer(harness, await ask(name, [hook(name)]));
    const asked = await started(harness, { commit: 'b', intent: 'destroy' });
    expect((await harness.report(asked.id)).lines[0]?.changes[0]?.fields).toMatchObject([
      { path: 'undo 1', after: { value: 'DELETE /hooks/b' } },
      { path: 'undo 2', after: { value: 'DELETE /hooks/a' } },
    ]);
    await answer(harness, asked);
    expect(chat.writes.slice(2)).toEqual(['DELETE /hooks/b', 'DELETE /hooks/a']);
  });

  test('shows approvers a list in which one item is still unknown', async () => {
    const { harness, ask } = open();
    const line = { ...hook('a'), body: { ids: ['first', { from: 'db.id' }] } };
    const { lines } = await harness.report((await ask('one', [{ id: 'db', things: { db: '1' } }, line])).id);
    expect(lines[1]?.changes[0]?.fields.slice(1).map(({ after }) => after)).toMatchObject([
      { state: 'literal', value: 'first' },
      { state: 'pending' },
    ]);
  });
});

test('a dashboard request that needs approval runs no other line, and uses the recorded output of a command', async () => {
  const harness = createHarness('installation', { registry });
  const stacks = fakeStacks(harness.bucket, harness.runner);
  const commands = fakeCommands(harness.runner);
  const policy = {
    events: { push: ['production'] },
    environments: {
      production: { approvers: [{ github: 'kim' }, { github: 'robin' }], required: 2, stacks: {}, commands: {} },
    },
  };
  const seed = commandLine('seed', { outputs: ['id'] });
  const app = { id: 'app', things: { x: { from: 'seed.id' } } };
  onMain(harness, 'one', [seed, app], policy);
  const first = await started(harness, { commit: 'one', branch: 'main' });
  await writeDecision(harness, first, 'approve', { name: 'robin', through: 'github' });
  expect((await answer(harness, first)).outcome).toBe('complete');
  const manual = {
    id: 'invite',
    adapter: 'manual',
    op: 'step',
    title: 'Invite the bot',
    instructions: 'Press Invite.',
  };
  const unselected = [
    manual,
    stackLine('net', { a: '1' }, { outputs: ['a'] }),
    commandLine('warm', { env: { A: { from: 'net.a' } } }),
    stackLine('web', { a: { from: 'net.a' } }),
  ];
  onMain(harness, 'two', [seed, ...unselected, { ...app, depends_on: ['invite', 'warm', 'web'] }], policy);
  harness.provider.edit('x', 'by hand');
  const shown = await showRow(
    harness,
    { drift: [{ id: 'app', effects: [effectOn('x', 'id-value-1', 'by hand')] }] },
    'production',
  );
  await submitRequest(harness, shown.repair, { login: 'robin' });
  await harness.quiet();
  const [request = expect.fail()] = harness.memory
    .items((item) => item['item'] === 'run' && item.pk !== `RUN#${first.id}`)
    .map(decodeRun);
  const { outcome } = await answer(harness, request);
  expect([outcome, harness.provider.names()]).toEqual(['complete', ['x=id-value-1']]);
  expect([commands.ran(), stacks.state().live.size, stacks.states.has('infra/web')]).toEqual([['./seed'], 0, false]);
});

test('a line whose changes are too large to keep for the apply is blocked before anyone is asked', async () => {
  const harness = createHarness();
  const many = Object.fromEntries(Array.from({ length: 400 }, (_, at) => [`${at}`.padEnd(200, 'x'), '1']));
  const { id, approval } = await nextRun(harness, 'one', [{ id: 'app', things: many }]);
  expect((await harness.report(id)).lines).toMatchObject([
    { status: 'blocked', problem: { code: 'LINE_TOO_LARGE', message: expect.stringContaining('The planned changes') } },
  ]);
  expect([approval.request, harness.provider.writes]).toEqual([undefined, []]);
});

test('a plan of unmerged code gets no one-time output, and plans the line that needs it after the merge', async () => {
  const harness = createHarness();
  const settings = { plan_on_pull_request: true, read_credentials: { EXAMPLE_TOKEN: 'READ_TOKEN' } };
  putPolicy(harness, JSON.stringify({ version: 1, environments: { production: settings } }));
  harness.secrets.set('READ_TOKEN', 'token-that-only-reads');
  const db = { id: 'db', things: { db: '1' } };
  await approvedRun(harness, 'one', [db]);
  harness.pull(7, 'two', [db, { id: 'app', things: { password: { from: 'db.once' } } }]);
  const { id } = await started(harness, { commit: 'two', intent: 'plan', purpose: { name: 'merge-preview' } });
  expect((await harness.report(id)).lines).toMatchObject([
    { status: 'unchanged' },
    { status: 'pending', notes: { 'planned after merge': 'it needs a one-time output' } },
  ]);
});
