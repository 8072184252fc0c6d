import pc from 'picocolors';
import { count } from '../../../shared/render/text/labels.ts';
import { type Printer, textPrinter } from './printer.ts';
import { progressBar } from './progress-bar.ts';
import type { DemoResult } from './result.ts';
import { clearLine, type Screen } from './screen.ts';
import { wrap } from './wrap.ts';

const maxColumns = 100;

/**
 * The default output: each chapter's summary, as it happens. A failed chapter is printed as with `--verbose`.
 * @param closing lines that follow a successful run.
 */
export function briefPrinter(screen: Screen, closing: readonly string[]): Printer {
  const paint = pc.createColors(screen.colour);
  const width = Math.min(screen.columns, maxColumns);
  let held = '';
  const detail = textPrinter({ ...screen, live: false, print: (text) => (held += text) });
  let current = { title: '', position: '' };

  const clearProgress = (): void => {
    if (screen.live) screen.print(clearLine);
  };
  /** Has no line break and never wraps, so that the next line can replace it. */
  const showProgress = (): void => {
    if (screen.live) screen.print(clearLine + paint.dim(`  ${current.position} ${current.title}…`.slice(0, width - 1)));
  };
  const line = (text = ''): void => screen.print(`${text}\n`);
  const item = (mark: string, text: string): void => {
    clearProgress();
    for (const [at, row] of wrap(text, width - 2).entries()) line(`${at === 0 ? mark : ' '} ${row}`);
  };
  return {
    chapter(number, of, title, section) {
      held = '';
      detail.chapter(number, of, title);
      current = { title, position: `${number}/${of}` };
      clearProgress();
      if (section !== undefined) line(`\n${paint.bold(section)}`);
      showProgress();
    },
    skipped(why) {
      item(paint.yellow('–'), `Skipped “${current.title}”: ${why}.`);
    },
    summary(text, excerpt = []) {
      item(paint.green('✓'), text);
      for (const row of excerpt.flatMap((one) => wrap(one, width - 6))) line(`    ${paint.dim('│')} ${row}`);
      showProgress();
    },
    step: detail.step,
    show: detail.show,
    wait: (what, expectedMs, coming) => (screen.live ? progressBar(screen, what, expectedMs, coming) : coming),
    end(result) {
      clearProgress();
      if (result.ok) return line(['', paint.bold(verdictOf(result)), ...closing].join('\n'));
      // If only a final check failed, the last chapter's steps would mislead.
      if (result.chapters.every(({ ok }) => ok)) held = '';
      detail.end(result);
      screen.print(held);
    },
  };
}

const verdictOf = ({ total, chapters }: DemoResult): string =>
  `All ${count(total.checks, 'check')} passed in ${count(chapters.length, 'chapter')} (${Math.round(total.seconds)} s).`;
