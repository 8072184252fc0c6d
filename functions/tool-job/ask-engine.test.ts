import { expect, test } from 'vitest';
import { answerWaitMs, readStateReport, sendAnswer } from '../../shared/iac/jobs/state-report.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { memoryObjects } from '../../test/support/ports/memory-objects.ts';
import { askEngine } from './run-job.ts';

const mailbox = { purpose: 'apply', token: 't' } as const;
const found = { location: 'a1b2c3d4e5f6', resources: [], providers: [] };

function open(meanwhile: () => unknown = () => undefined) {
  const bucket = memoryObjects();
  const ending = new AbortController();
  let now = 0;
  async function sleep(ms: number) {
    now += ms;
    await meanwhile();
  }
  const clock = { ...systemClock, now: () => now, sleep };
  return { bucket, ending, clock, ask: () => askEngine(bucket.objects, mailbox, clock, ending.signal)(found) };
}

test('the job gets the answer, also after a failed read', async () => {
  const { bucket, ask } = open(() => sendAnswer(bucket.objects, mailbox, { expects: 'x', deletable: [] }));
  bucket.faults.fail(({ op }) => op === 'get', new Error('unavailable'), 2);
  expect(await ask()).toEqual({ expects: 'x', deletable: [] });
  expect(await readStateReport(bucket.objects, mailbox)).toEqual(found);
});

test('without an answer the job gives up, and at once if it is stopped', async () => {
  const waiting = open();
  expect([await waiting.ask(), waiting.clock.now() >= answerWaitMs]).toEqual([undefined, true]);
  const stopped = open(() => stopped.ending.abort());
  expect([await stopped.ask(), stopped.clock.now() < 100]).toEqual([undefined, true]);
});
