import { describe, expect, test } from 'vitest';
import type { RunComment } from '../../../../events/comments/comment-commands.ts';
import {
  answer,
  principalOf,
  putPolicy,
  runAwaitingApproval,
  throughAws,
} from '../../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../../test/support/harness/harness.ts';
import { givenBefore, submitDecision } from '../../../approvals/decisions/submit-decision.ts';
import type { Run } from '../../../model/run/run.ts';
import type { RequestedApproval } from '../../../model/run/run-approval.ts';

/** A production run that requires two approvals and has ada's. */
async function partlyApproved(): Promise<{
  harness: Harness;
  run: Run;
  decision: () => Record<string, unknown> | undefined;
}> {
  const harness = createHarness('installation');
  const approvers = ['ada', 'kim'].map((github) => ({ github, aws: principalOf(github) }));
  putPolicy(harness, JSON.stringify({ version: 1, environments: { production: { required: 2, approvers } } }));
  for (const login of ['ada', 'kim']) harness.code.people.set(login, 'write');
  const run = await runAwaitingApproval(harness, [{ id: 'a', things: { x: '1' } }]);
  expect(await answer(harness, run, 'approve', throughAws('ada'))).toMatchObject({ phase: 'awaiting' });
  return { harness, run, decision: () => harness.memory.items().find(({ sk }) => sk.startsWith('DECISION#')) };
}

async function postCommand(
  harness: Harness,
  runCommand: RunComment,
  written?: { login: string; body: string; at?: string },
): Promise<void> {
  harness.code.written.set(
    1,
    written ?? { login: 'ada', body: `/lockkeeper ${runCommand.verb} ${runCommand.of}\nwhatever` },
  );
  const sender = { login: 'ada', type: 'User' };
  await harness.happens({
    format: 5,
    event: 'issue_comment',
    action: 'created',
    repository,
    sender,
    comment: { pullRequest: 7, id: 1, runCommand },
  });
  await harness.quiet();
}

describe.each(['withdraw', 'cancel'] as const)('%s in a comment (P6)', (verb) => {
  const of = ({ id, approval }: Run): RunComment => ({
    verb,
    of: (verb === 'withdraw' ? approval.request?.digest : id)?.slice(0, 12) as string,
  });
  const stands = async (harness: Harness, run: Run, decision: Record<string, unknown> | undefined) => [
    (await harness.run(run.id)).phase,
    decision,
  ];

  test('is attributed to the author', async () => {
    const { harness, run, decision } = await partlyApproved();
    const before = await stands(harness, run, decision());
    await postCommand(harness, of(run));
    expect(await stands(harness, run, decision())).not.toEqual(before);
  });

  test.each([
    ['its author differs', { login: 'eve', body: '/lockkeeper $verb $of' }],
    ['its text has changed', { login: 'ada', body: 'never mind' }],
    ['its target has changed', { login: 'ada', body: '/lockkeeper $verb ffffffffffff' }],
  ])('is ignored if %s [SEC-83]', async (_, { login, body }) => {
    const { harness, run, decision } = await partlyApproved();
    const before = await stands(harness, run, decision());
    await postCommand(harness, of(run), { login, body: body.replace('$verb', verb).replace('$of', of(run).of) });
    expect(await stands(harness, run, decision())).toEqual(before);
    expect([...harness.code.comments].filter(([key]) => key.includes('answer to'))).toEqual([]);
  });
});

describe('a withdrawal comment delivered late', () => {
  const seconds = (harness: Harness, count: number) =>
    new Date(Math.floor(harness.clock.now() / 1000 + count) * 1000).toISOString();
  const withdraw = ({ approval }: Run): RunComment => ({
    verb: 'withdraw',
    of: approval.request?.digest.slice(0, 12) as string,
  });
  const replies = (harness: Harness) =>
    [...harness.code.comments].filter(([key]) => key.includes('answer to')).map(([, body]) => body);

  test('does not withdraw a newer decision, and gets a reply (P7)', async () => {
    const { harness, run, decision } = await partlyApproved();
    harness.clock.advance(60_000);
    const written = seconds(harness, 0);
    await postCommand(harness, withdraw(run));
    expect(decision()).toHaveProperty('withdrawn');
    harness.clock.advance(3_600_000);
    await answer(harness, run, 'approve', throughAws('ada'));
    await postCommand(harness, withdraw(run), {
      login: 'ada',
      body: `/lockkeeper withdraw ${withdraw(run).of}`,
      at: written,
    });
    expect(decision()).not.toHaveProperty('withdrawn');
    expect(replies(harness)).toEqual([expect.stringMatching(/TOO_LATE.*newer than this withdrawal/s)]);
  });

  test('does not affect a newer decision that is delivered even later (P7)', async () => {
    const { harness, run, decision } = await partlyApproved();
    harness.clock.advance(60_000);
    const written = seconds(harness, 0);
    harness.clock.advance(60_000);
    const given = new Date(harness.clock.now()).toISOString();
    harness.clock.advance(3_600_000);
    await postCommand(harness, withdraw(run), {
      login: 'ada',
      body: `/lockkeeper withdraw ${withdraw(run).of}`,
      at: written,
    });
    expect(decision()).toHaveProperty('withdrawn');
    const person = throughAws('ada');
    await submitDecision(harness.world(), run, run.approval.request as RequestedApproval, {
      verdict: 'approve',
      person,
      eventId: 'a message',
      at: given,
    });
    expect(decision()).toMatchObject({ verdict: 'approve', at: given });
    expect(decision()).not.toHaveProperty('withdrawn');
  });

  test('withdraws an approval given in the same second (P7)', async () => {
    const { harness, run, decision } = await partlyApproved();
    const written = new Date(Date.parse(String(decision()?.['at'])) - 999).toISOString();
    await postCommand(harness, withdraw(run), {
      login: 'ada',
      body: `/lockkeeper withdraw ${withdraw(run).of}`,
      at: written,
    });
    expect(decision()).toHaveProperty('withdrawn');
    expect(replies(harness)).toEqual([]);
  });

  test('errs toward not applying within 30 seconds of clock skew', () => {
    const at = '2026-01-01T00:01:00.000Z';
    expect(givenBefore(Date.parse(at), { skew: 30_000 })).toEqual({
      approve: '2026-01-01T00:01:31.000Z',
      reject: '2026-01-01T00:00:30.000Z',
    });
  });
});
