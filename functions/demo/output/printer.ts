import pc from 'picocolors';
import { progressBar } from './progress-bar.ts';
import type { DemoResult } from './result.ts';
import type { Screen } from './screen.ts';
import { summaryTable } from './summary-table.ts';
import { wrap } from './wrap.ts';

/** Prints the demo's progress. */
export interface Printer {
  chapter(number: number, of: number, title: string, section?: string): void;
  skipped(why: string): void;
  summary(text: string, excerpt?: readonly string[]): void;
  step(outside: string, lockkeeper: string): void;
  show(title: string, lines: readonly string[]): void;
  wait<T>(what: string, expectedMs: number, coming: Promise<T>): Promise<T>;
  end(result: DemoResult): void;
}

/** Used for `--json`. */
export const silent: Printer = {
  chapter() {},
  skipped() {},
  summary() {},
  step() {},
  show() {},
  wait: (_what, _expectedMs, coming) => coming,
  end() {},
};

/** Prints every step, and a table of runs and AWS requests. Used for `--verbose`. */
export function textPrinter(screen: Screen): Printer {
  const paint = pc.createColors(screen.colour);
  const line = (text = '') => screen.print(`${text}\n`);
  const wrapped = (first: string, text: string, colour: (text: string) => string) => {
    const [head = '', ...more] = wrap(text, Math.min(screen.columns, 110) - 6);
    line(`${first} ${colour(head)}`);
    for (const rest of more) line(`      ${colour(rest)}`);
  };
  return {
    chapter(number, of, title) {
      line();
      line(`${paint.bold(`${number}/${of}  ${title}`)}`);
    },
    skipped(why) {
      wrapped(`    ${paint.yellow('–')}`, `skipped: ${why}`, paint.yellow);
    },
    summary() {},
    step(outside, lockkeeper) {
      wrapped(`    ${paint.dim('•')}`, outside, paint.dim);
      wrapped(`    ${paint.cyan('→')}`, lockkeeper, (text) => text);
    },
    show(title, lines) {
      line(`      ${paint.dim(`┌ ${title}`)}`);
      for (const row of lines.flatMap((text) => wrap(text, Math.min(screen.columns, 110) - 8)))
        line(`      ${paint.dim('│')} ${row}`);
      line(`      ${paint.dim('└')}`);
    },
    wait: (what, expectedMs, coming) => progressBar(screen, what, expectedMs, coming),
    end(result) {
      line();
      for (const row of summaryTable(result, paint)) line(row);
    },
  };
}
