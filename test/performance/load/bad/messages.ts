/** Malformed queue messages. An unreadable message must be logged and dead-lettered, never acknowledged. */
import type { Context, SQSEvent, SQSRecord } from 'aws-lambda';
import { deadLetterJob } from '../../../../functions/dead-letter/job.ts';
import { lineJob } from '../../../../functions/line-worker/job.ts';
import { controlJob } from '../../../../functions/run-controller/job.ts';
import { createHarness } from '../../../support/harness/harness.ts';
import { recordOf } from '../../../support/harness/poller.ts';
import { canaryIn, planted } from './canaries.ts';
import { damagedText, damagedValue } from './damage.ts';
import type { EntryPoint } from './entry-point.ts';
import { messageSamples } from './events.ts';

const harness = createHarness('installation');
const requeued: number[] = [];
const requeue = async (_record: SQSRecord, seconds: number): Promise<void> => void requeued.push(seconds);
const log = () => harness.log;
const jobs = {
  control: controlJob(async () => harness.world(), requeue, log),
  lines: lineJob(async () => harness.world(), requeue, log),
  dead: deadLetterJob(() => harness.world(), requeue, log),
};

export const messages: EntryPoint = {
  name: 'queue message',
  count: 1_200,
  async send(random) {
    const { value } = random.one(messageSamples);
    const text = JSON.stringify(planted(damagedValue(value, random), random)) ?? '';
    const body = random.chance(0.2) ? damagedText(text, random).toString() : text;
    const queue = random.one(['control', 'lines', 'dead'] as const);
    const record: SQSRecord = {
      ...recordOf({ queue: 'control', message: { format: 1, run: 'r', group: 'g' }, at: 0 }, 1, 'm-1'),
      body,
    };
    const [written, said] = [harness.memory.writes.length, harness.logged.length];
    requeued.length = 0;
    const { batchItemFailures } = await jobs[queue]({ Records: [record] } as SQSEvent, {} as Context);
    // A command for an unknown repository may be processed. Other messages must change nothing.
    const changed = harness.memory.writes
      .slice(written)
      .filter(({ applied, key }) => applied && !key.pk.startsWith('SCHEDULE'));
    const newLogLines = harness.logged.slice(said);
    harness.queues.sent.length = 0;
    for (let mail = harness.queues.take(); mail; mail = harness.queues.take());
    const leaked = canaryIn(newLogLines);
    if (leaked) return { answer: 'told', wrong: leaked };
    if (batchItemFailures.length === 0) return { answer: 'nothing to do' };
    if (changed.length > 0)
      return { answer: 'not acknowledged', wrong: `not acknowledged, and it wrote ${JSON.stringify(changed[0]?.key)}` };
    if (requeued.length > 0) return { answer: 'handed back' };
    const why = newLogLines.find(({ level, fields }) => level === 'error' && fields?.['code'] !== undefined)?.fields;
    if (!why) return { answer: 'not acknowledged', wrong: 'it is not acknowledged, and the log does not say why' };
    const code = String(why['code']);
    return {
      answer: `not acknowledged: ${code}`,
      ...(code === 'INTERNAL' ? { wrong: `INTERNAL: ${why['why']}` } : {}),
    };
  },
};
