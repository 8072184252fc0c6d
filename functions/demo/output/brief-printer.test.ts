import { expect, test } from 'vitest';
import { briefPrinter } from './brief-printer.ts';
import { prices } from './prices.ts';
import { sum } from './requests.ts';
import type { DemoResult } from './result.ts';
import { clearLine } from './screen.ts';

const measures = { providerWrites: 0, aws: sum([]), seconds: 2 };

/** Prints two chapters, and the end of a run in which the second one, or a final check, may have failed. */
function printed({ failsIn, live = false }: { failsIn?: 'chapter' | 'final check'; live?: boolean }): string {
  let text = '';
  const printer = briefPrinter({ print: (more) => (text += more), live, colour: false, columns: 40 }, ['  Next']);
  printer.chapter(1, 2, 'Opening', 'Previews');
  printer.step('first event', 'first response');
  printer.summary('A preview gets a database and three variables.', ['[ Approve ]']);
  printer.chapter(2, 2, 'Closing');
  printer.step('second event', 'second response');
  printer.show('Slack', ['the card']);
  if (failsIn !== 'chapter') printer.summary('It is deleted.');
  const chapter = { ...measures, title: '', steps: [], runs: [], log: [0, 0] } as const;
  const result: DemoResult = {
    format: 1,
    ok: failsIn === undefined,
    chapters: [
      { ...chapter, name: 'opening', ok: true },
      { ...chapter, name: 'closing', ok: failsIn !== 'chapter' },
    ],
    untold: [],
    proven: [],
    total: { ...measures, checks: 7 },
    cost: { dollars: 0, prices },
  };
  printer.end(result);
  return text;
}

test('prints only the summaries, within the screen’s width, and then counts the checks', () => {
  expect(printed({}).split('\n')).toEqual([
    '',
    'Previews',
    '✓ A preview gets a database and three',
    '  variables.',
    '    │ [ Approve ]',
    '✓ It is deleted.',
    '',
    'All 7 checks passed in 2 chapters (2 s).',
    '  Next',
    '',
  ]);
});

test('a terminal shows the running chapter, and erases that line again', () => {
  const text = printed({ live: true });
  expect(text).toContain('2/2 Closing…');
  expect(text.split('\n').map((line) => line.split(clearLine).at(-1))).toEqual(printed({}).split('\n'));
});

test('prints the steps of a failed chapter, and claims no success', () => {
  const text = printed({ failsIn: 'chapter' });
  expect(text).toMatch(/2\/2 {2}Closing.+second event.+second response.+the card.+✗ closing/s);
  expect(text).not.toMatch(/first event|passed|Next/);
});

test('blames no chapter for a failed final check', () => {
  const text = printed({ failsIn: 'final check' });
  expect(text).toContain('✓ closing');
  expect(text).not.toMatch(/second event|passed|Next/);
});
