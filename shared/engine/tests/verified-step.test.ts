import { expect, test } from 'vitest';
import { createHarness, type Harness, scopeOf } from '../../../test/support/harness/harness.ts';
import { step } from '../../adapters/manual/step.ts';
import { createRegistry } from '../../adapters/registry.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { ProviderHttp } from '../../http/request.ts';
import { confirmStep, findStep } from '../../intake/requests/confirm-line.ts';
import type { Op } from '../../model/op/op.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';

/** An API that shows whether the bot was invited. */
function api() {
  const shown = { state: 'absent' as string, asked: [] as string[] };
  const http: ProviderHttp = {
    async send(request) {
      shown.asked.push(`${request.method} ${request.path}`);
      if (shown.state === 'absent')
        throw new LockkeeperError({ code: 'PROVIDER_NOT_FOUND', message: 'no such member', details: { status: 404 } });
      if (shown.state === 'broken') throw new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'no' });
      return request.answer.parse({ member: { state: shown.state } });
    },
  };
  return { shown, harness: createHarness('installation', { registry: createRegistry([step as Op]), provider: http }) };
}

const providers = { manual: { chat: { base_url: 'https://chat.example' } } };
const policy = 'version: 1\nenvironments: { preview: { http_hosts: [chat.example] } }\n';
const invite = {
  id: 'invite',
  adapter: 'manual',
  op: 'step',
  title: 'Invite {who}',
  instructions: 'Invite {who}.',
  vars: { who: 'the bot' },
  verify: { api: 'chat', path: '/members/{who}', match: { '/member/state': 'joined' } },
};

async function release(harness: Harness, commit: string, line: object = invite) {
  harness.code.tips.set('main', commit.padEnd(40, '0'));
  harness.code.commit(commit.padEnd(40, '0'), 'lockkeeper.yaml', policy);
  return harness.release(7, commit, [line], { providers });
}

const entriesOf = async (harness: Harness) =>
  (await readLedgerLine(harness.memory.table, scopeOf(7), 'invite'))?.entries ?? [];

test('a step verified by the API needs no confirmation and is checked on every run', async () => {
  const { shown, harness } = api();
  shown.state = 'joined';
  const run = await release(harness, 'a1');
  expect(await harness.statuses(run.id)).toEqual({ invite: 'applied' });
  expect(shown.asked).toEqual(['GET /members/the%20bot']);
  expect(await entriesOf(harness)).toMatchObject([{ key: 'step:Invite the bot', record: { how: 'verified' } }]);
  const again = await release(harness, 'a2');
  expect(await harness.statuses(again.id)).toEqual({ invite: 'unchanged' });
  expect(shown.asked).toHaveLength(2);
});

test.each(['absent', 'invited'])('a step with status %s is pending and observable', async (state) => {
  const { shown, harness } = api();
  shown.state = state;
  const run = await release(harness, 'b1');
  expect((await harness.report(run.id)).lines).toMatchObject([{ status: 'waiting', manual: { observable: true } }]);
});

test('a step that no longer verifies must be done again', async () => {
  const { shown, harness } = api();
  shown.state = 'joined';
  await release(harness, 'c1');
  shown.state = 'absent';
  const run = await release(harness, 'c2');
  const report = await harness.report(run.id);
  expect(report.lines).toMatchObject([{ status: 'waiting', problem: { code: 'MANUAL_STEP_PENDING' } }]);
  expect(report.drift).toMatchObject([{ kind: 'missing', line: 'invite' }]);
});

test('a confirmation overrides a failing check', async () => {
  const { shown, harness } = api();
  const run = await release(harness, 'd1');
  const found = await findStep(harness.world(), scopeOf(7), 'invite');
  if ('done' in found) throw new Error('it was done before');
  await confirmStep(harness.world(), scopeOf(7), found, {
    by: { name: 'kim', through: 'github' },
    start: 'one',
    at: '2026-01-01T00:00:00.000Z',
  });
  await harness.quiet();
  expect(await harness.statuses(run.id)).toEqual({ invite: 'applied' });
  const asked = shown.asked.length;
  expect(await harness.statuses((await release(harness, 'd2')).id)).toEqual({ invite: 'unchanged' });
  expect(shown.asked).toHaveLength(asked);
});

test('a host that policy does not list is not called', async () => {
  const { shown, harness } = api();
  const run = await harness.release(7, 'e1', [invite], { providers });
  expect((await harness.report(run.id)).problem?.code).toBe('POLICY_DENIED');
  expect(shown.asked).toEqual([]);
});

test('an unavailable API fails the line', async () => {
  const { shown, harness } = api();
  shown.state = 'broken';
  const run = await release(harness, 'f1');
  expect(run.outcome).toBe('failed');
  expect((await harness.report(run.id)).lines).toMatchObject([
    { status: 'failed', problem: { code: 'PROVIDER_INVALID' } },
  ]);
  expect(await entriesOf(harness)).toEqual([]);
});
