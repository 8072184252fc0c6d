import { linesOf, openDomain } from '../bench/domain/runs.ts';
import { atLeast, atMost, type Row, withoutBudget } from '../bench/row.ts';
import type { Part } from './part.ts';

const sizes = [1_000, 10_000] as const;

/** DynamoDB item and SQS message size limits, in bytes. */
const limits = { item: 400 * 1024, message: 256 * 1024 } as const;

const bytes = (value: unknown): number =>
  Buffer.byteLength(JSON.stringify(value, (_key, field: unknown) => (field instanceof Set ? [...field] : field)) ?? '');
const largest = (all: readonly number[]): number => all.reduce((one, other) => Math.max(one, other), 0);

/** Very large plans must be prepared in several steps and stay within the size limits. */
export const largePlans: Part = {
  about: 'plans of 1,000 and 10,000 lines, made, applied again and destroyed',
  async measure(tell) {
    const rows: Row[] = [];
    for (const lines of sizes) {
      // Table latency makes steps reach their time limit.
      const { workbench, run } = openDomain({ storeLatency: 10 });
      const ended: string[] = [];
      const steps: number[] = [];
      for (const intent of ['plan', 'apply', 'apply', 'destroy'] as const) {
        const wrote = workbench.memory.writes.length;
        const { run: now } = await run(linesOf('large', lines), { intent, name: 'large' });
        ended.push(now.outcome ?? now.phase);
        steps.push(
          workbench.memory.writes
            .slice(wrote)
            .filter(({ applied, change }) => applied && 'set' in change && 'cursor' in (change.set ?? {})).length,
        );
        tell(`${lines} lines, ${intent}: ${ended.at(-1)}, ${steps.at(-1)} steps resumed after their time limit`);
      }
      const items = workbench.memory.items();
      const item = largest(items.map(bytes));
      const message = largest(workbench.queues.sent.map(({ message: sent }) => bytes(sent)));
      rows.push(
        atMost(`${lines} lines: runs that did not end complete`, 0, {
          value: ended.filter((one) => one !== 'complete').length,
          details: [ended.join(', ')],
        }),
        atLeast(`${lines} lines: steps resumed after their time limit`, lines > 1_000 ? 4 : 0, {
          value: steps.reduce((sum, one) => sum + one, 0),
          details: [`plan, create, unchanged, destroy: ${steps.join(', ')}`],
        }),
        atMost(`${lines} lines: largest item`, limits.item, { value: item, unit: ' B' }),
        atMost(`${lines} lines: largest message`, limits.message, { value: message, unit: ' B' }),
        withoutBudget(`${lines} lines: memory of the process`, {
          value: process.memoryUsage().rss / 2 ** 20,
          unit: ' MB',
        }),
      );
    }
    return rows;
  },
};
