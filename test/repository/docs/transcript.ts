/** Compares the `console` examples of a page with real output. With `UPDATE_DOCS=1`, rewrites them instead. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { fencesOf, root, textOf } from './fences.ts';

/** The first example of a page that has this text after its opening backticks. */
export const exampleOf = (page: string, info: string): string =>
  fencesOf(page).find((fence) => fence.info === info)?.body ?? '';

/** The commands of each `console` example, without the prompt. */
export const commandsOf = (page: string): string[][] =>
  fencesOf(page)
    .filter(({ info }) => info === 'console')
    .map(({ body }) => [...body.matchAll(/^\$ (.*)/gm)].map(([, command = '']) => command));

/** Replaces what varies between runs: times, ids, digests, line breaks, and whether a simulated build had started. */
export const normalize = (text: string): string =>
  text
    .replaceAll(/\d{4}-\d\d-\d\d[ T]\d\d:\d\d(:[\d.]+Z)?/g, 'TIME')
    .replaceAll(/\b([0-9a-f]{7,64}|[A-Za-z0-9]{16})\b/g, 'ID')
    .replaceAll('redeployed: true', '')
    .replaceAll(/\s+/g, ' ');

/** @param transcripts the real text of each example, in the page's order. */
export function expectTranscripts(page: string, transcripts: readonly string[]): void {
  if (process.env['UPDATE_DOCS']) {
    const remaining = [...transcripts];
    const text = textOf(page).replaceAll(/(?<=^```console\n)[\s\S]*?(?=^```$)/gm, () => remaining.shift() ?? '');
    writeFileSync(join(root, page), text);
  }
  const shown = fencesOf(page).filter(({ info }) => info === 'console');
  expect(
    shown.map(({ body }) => normalize(body)),
    `To refresh ${page}, run this test with UPDATE_DOCS=1`,
  ).toEqual(transcripts.map(normalize));
}
