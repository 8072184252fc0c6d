import { atLeast, atMost, type Row, withoutBudget } from '../bench/row.ts';
import { type CheckedInput, entryPoints, sendAll } from './bad/bad.ts';
import type { Part } from './part.ts';

/** Allowed heap growth after the first (warm-up) pass, MB. */
const mostGrowth = 20;

/** Retained heap in MB. Undefined without `--expose-gc`. */
function held(): number | undefined {
  if (!globalThis.gc) return undefined;
  globalThis.gc();
  return process.memoryUsage().heapUsed / 2 ** 20;
}

/** Every bad input must produce an HTTP status, a coded error or a dead letter. */
export const badInput: Part = {
  about: 'thousands of malformed webhooks, clicks, files, command lines, messages and stored items',
  async measure(tell) {
    const unhandled: unknown[] = [];
    const note = (error: unknown): void => void unhandled.push(error);
    process.on('unhandledRejection', note);
    const checkedInputs: CheckedInput[] = [];
    const heap: (number | undefined)[] = [];
    const ends: (number | undefined)[] = [];
    const all = entryPoints.reduce((sum, { count }) => sum + count, 0);
    for (const _time of ['first', 'again']) {
      await sendAll(1, (one) => {
        checkedInputs.push(one);
        if (checkedInputs.length % Math.ceil(all / 3) === 0) heap.push(held());
        if (checkedInputs.length % 5_000 === 0) tell(`${checkedInputs.length} of ${2 * all}`);
      });
      ends.push(held());
    }
    process.off('unhandledRejection', note);
    const wrong = [...new Map(checkedInputs.filter((one) => one.wrong).map((one) => [one.id, one])).values()];
    return [
      atLeast('distinct bad inputs', 5_000, {
        value: all,
        details: entryPoints.map((door) => `${door.name}: ${answersOf(door.name, checkedInputs.slice(0, all))}`),
      }),
      atMost('unclear errors or inconsistent states', 0, {
        value: wrong.length,
        details: wrong.slice(0, 20).map(({ id, wrong: why }) => `${id}: ${why}`),
      }),
      atMost('unhandled rejections', 0, { value: unhandled.length, details: unhandled.slice(0, 5).map(String) }),
      growthOf(
        ends.filter((one) => one !== undefined),
        heap.filter((one) => one !== undefined),
      ),
    ];
  },
};

function growthOf([first, last]: readonly number[], heap: readonly number[]): Row {
  const details = [`heap after each third, MB: ${heap.map((one) => one.toFixed(0)).join(', ')}`];
  if (first === undefined || last === undefined)
    return withoutBudget('heap, not measured: start with --expose-gc', { value: 0 });
  return atMost('growth of the heap', mostGrowth, { value: last - first, unit: ' MB', details });
}

function answersOf(name: string, checkedInputs: readonly CheckedInput[]): string {
  const counts = new Map<string, number>();
  for (const { id, answer } of checkedInputs)
    if (id.startsWith(`${name}/`)) counts.set(answer, (counts.get(answer) ?? 0) + 1);
  return [...counts].map(([answer, count]) => `${answer} ${count}`).join(', ');
}
