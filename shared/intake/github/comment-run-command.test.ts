import { describe, expect, test } from 'vitest';
import type { RunComment } from '../../../events/comment-commands.ts';
import { answer, askedRun, principalOf, putPolicy, throughAws } from '../../../test/support/ports/people.ts';
import { openWorkbench, repository, type Workbench } from '../../../test/support/ports/workbench.ts';
import { submitDecision } from '../../approvals/submit-decision.ts';
import { givenBefore } from '../../approvals/withdraw-decision.ts';
import type { Run } from '../../model/run/run.ts';

/** A production run that requires two approvals and has ada's. */
async function partlyApproved(): Promise<{ bench: Workbench; run: Run; decision: () => Record<string, unknown> | undefined }> {
  const bench = openWorkbench('deployed');
  const approvers = ['ada', 'kim'].map((github) => ({ github, aws: principalOf(github) }));
  putPolicy(bench, JSON.stringify({ version: 1, environments: { production: { required: 2, approvers } } }));
  for (const login of ['ada', 'kim']) bench.code.people.set(login, 'write');
  const run = await askedRun(bench, [{ id: 'a', things: { x: '1' } }]);
  expect(await answer(bench, run, 'approve', throughAws('ada'))).toMatchObject({ phase: 'awaiting' });
  return { bench, run, decision: () => bench.memory.items().find(({ sk }) => sk.startsWith('DECISION#')) };
}

async function postCommand(bench: Workbench, wished: RunComment, written?: { login: string; body: string; at?: string }): Promise<void> {
  bench.code.written.set(1, written ?? { login: 'ada', body: `/lockkeeper ${wished.verb} ${wished.of}\nwhatever` });
  const sender = { login: 'ada', type: 'User' };
  await bench.happens({ format: 5, event: 'issue_comment', action: 'created', repository, sender, comment: { pullRequest: 7, id: 1, wished } });
  await bench.quiet();
}

describe.each(['withdraw', 'cancel'] as const)('%s in a comment (P6)', (verb) => {
  const of = ({ id, question }: Run): RunComment => ({ verb, of: (verb === 'withdraw' ? question?.digest : id)?.slice(0, 12) as string });
  const stands = async (bench: Workbench, run: Run, decision: Record<string, unknown> | undefined) => [(await bench.run(run.id)).phase, decision];

  test('is attributed to the author', async () => {
    const { bench, run, decision } = await partlyApproved();
    const before = await stands(bench, run, decision());
    await postCommand(bench, of(run));
    expect(await stands(bench, run, decision())).not.toEqual(before);
  });

  test.each([
    ['its author differs', { login: 'eve', body: '/lockkeeper $verb $of' }],
    ['its text has changed', { login: 'ada', body: 'never mind' }],
    ['its target has changed', { login: 'ada', body: '/lockkeeper $verb ffffffffffff' }],
  ])('is ignored if %s [SEC-83]', async (_, { login, body }) => {
    const { bench, run, decision } = await partlyApproved();
    const before = await stands(bench, run, decision());
    await postCommand(bench, of(run), { login, body: body.replace('$verb', verb).replace('$of', of(run).of) });
    expect(await stands(bench, run, decision())).toEqual(before);
    expect([...bench.code.comments].filter(([key]) => key.includes('answer to'))).toEqual([]);
  });
});

describe('a withdrawal comment delivered late', () => {
  const seconds = (bench: Workbench, count: number) => new Date(Math.floor(bench.clock.now() / 1000 + count) * 1000).toISOString();
  const withdraw = ({ question }: Run): RunComment => ({ verb: 'withdraw', of: question?.digest.slice(0, 12) as string });
  const told = (bench: Workbench) => [...bench.code.comments].filter(([key]) => key.includes('answer to')).map(([, body]) => body);

  test('does not withdraw a newer decision, and gets a reply (P7)', async () => {
    const { bench, run, decision } = await partlyApproved();
    bench.clock.advance(60_000);
    const written = seconds(bench, 0);
    await postCommand(bench, withdraw(run));
    expect(decision()).toHaveProperty('withdrawn');
    bench.clock.advance(3_600_000);
    await answer(bench, run, 'approve', throughAws('ada'));
    await postCommand(bench, withdraw(run), { login: 'ada', body: `/lockkeeper withdraw ${withdraw(run).of}`, at: written });
    expect(decision()).not.toHaveProperty('withdrawn');
    expect(told(bench)).toEqual([expect.stringMatching(/TOO_LATE.*newer than this withdrawal/s)]);
  });

  test('does not affect a newer decision that is delivered even later (P7)', async () => {
    const { bench, run, decision } = await partlyApproved();
    bench.clock.advance(60_000);
    const written = seconds(bench, 0);
    bench.clock.advance(60_000);
    const given = new Date(bench.clock.now()).toISOString();
    bench.clock.advance(3_600_000);
    await postCommand(bench, withdraw(run), { login: 'ada', body: `/lockkeeper withdraw ${withdraw(run).of}`, at: written });
    expect(decision()).toHaveProperty('withdrawn');
    const person = throughAws('ada');
    await submitDecision(bench.world(), run, run.question as NonNullable<Run['question']>, { verdict: 'approve', person, told: 'a message', at: given });
    expect(decision()).toMatchObject({ verdict: 'approve', at: given });
    expect(decision()).not.toHaveProperty('withdrawn');
  });

  test('withdraws an approval given in the same second (P7)', async () => {
    const { bench, run, decision } = await partlyApproved();
    const written = new Date(Date.parse(String(decision()?.['at'])) - 999).toISOString();
    await postCommand(bench, withdraw(run), { login: 'ada', body: `/lockkeeper withdraw ${withdraw(run).of}`, at: written });
    expect(decision()).toHaveProperty('withdrawn');
    expect(told(bench)).toEqual([]);
  });

  test('errs toward not applying within 30 seconds of clock skew', () => {
    const at = '2026-01-01T00:01:00.000Z';
    expect(givenBefore(Date.parse(at), { skew: 30_000 })).toEqual({ approve: '2026-01-01T00:01:31.000Z', reject: '2026-01-01T00:00:30.000Z' });
  });
});
