import { beforeEach, describe, expect, it } from 'vitest';
import { say } from '../../../../shared/advice/sentences.ts';
import type { Decision } from '../../../../shared/model/approval/decision.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../../../shared/model/run/run-approval.ts';
import { markDecisionIgnored, recordDecision } from '../../../../shared/store/approvals/decision.ts';
import { runKey } from '../../../../shared/table/keys.ts';
import { stackAs } from '../../../../test/support/harness/cli-api.ts';
import { createHarness, type Harness } from '../../../../test/support/harness/harness.ts';
import { Interrupted } from '../../../queries/interrupted.ts';
import { waitUntilEvaluated } from './decisions.ts';
import { installationReader } from './remedies.ts';

const principal = 'arn:aws:iam::111122223333:user/ada';
const decision: Decision = {
  verdict: 'approve',
  person: { name: 'ada', through: 'aws', principal },
  at: '2026-01-05T09:00:00.000Z',
};

let harness: Harness;
let run: Run;
let question: { run: string; q: number; digest: string };
beforeEach(async () => {
  harness = createHarness();
  harness.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await harness.quiet();
  run = await harness.run(id);
  const { q, digest } = run.approval.request as RequestedApproval;
  question = { run: id, q, digest };
  await recordDecision(harness.world(), question, decision);
});

const polling = (signal = new AbortController().signal) => ({
  progress: { show: () => undefined, clear: () => undefined },
  signal,
  everyMs: 1,
});
const evaluated = (signal?: AbortSignal, ignored?: string) =>
  waitUntilEvaluated(
    { ...stackAs(harness.world(), principal), name: 'Lockkeeper' },
    question,
    { ...decision, ignored },
    polling(signal),
  );
const resumeRun = () => harness.memory.table.write(runKey(run.id), { set: { phase: 'guarding' } }, { is: 'always' });

describe('waiting for a remote decision', () => {
  it('returns when the run resumes', async () => {
    const waiting = evaluated();
    await resumeRun();
    await waiting;
  });

  it('reports why the decision does not count', async () => {
    const waiting = evaluated();
    await markDecisionIgnored(harness.world(), question, decision, 'ada started the run.');
    await expect(waiting).rejects.toMatchObject({
      code: 'NOT_AN_APPROVER',
      message: expect.stringContaining('ada started the run.'),
    });
  });

  it('reports an earlier refusal only if it persists', async () => {
    const why = 'ada is none of the approvers: grace.';
    await markDecisionIgnored(harness.world(), question, decision, why);
    const waiting = evaluated(undefined, why);
    await resumeRun();
    await waiting;
    await harness.memory.table.write(runKey(run.id), { set: { phase: 'awaiting' } }, { is: 'always' });
    const again = evaluated(undefined, why);
    harness.clock.advance(60_000);
    await expect(again).rejects.toMatchObject({ code: 'NOT_AN_APPROVER' });
  });

  it('keeps the decision and suggests the log command if interrupted', async () => {
    const leaving = new AbortController();
    leaving.abort();
    const left = await evaluated(leaving.signal).catch((error: unknown) => error);
    expect(left).toBeInstanceOf(Interrupted);
    expect(say(installationReader('Lockkeeper'), ...(left as Interrupted).advice)).toContain(
      `lockkeeper run log ${run.id.slice(0, 12)} --installation Lockkeeper`,
    );
  });
});
