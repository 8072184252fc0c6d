/** Formats the summary of a crash test run. */
import { styleText } from 'node:util';
import { coverageLabels, invariants } from './coverage.ts';
import { faults } from './enumerate.ts';
import type { Verdict } from './replay.ts';
import { kinds } from './run-any.ts';
import { scenarios } from './scenarios/all.ts';

/** Passed out of total, excluding runs where the fault was not injected. */
function heldOf(verdicts: readonly Verdict[]): string {
  const tried = verdicts.filter(({ befell, broken }) => befell || broken.length > 0);
  const held = tried.filter(({ broken }) => broken.length === 0).length;
  const text = `${held}/${tried.length}`.padStart(11);
  return held < tried.length && process.stdout.isTTY ? styleText('red', text) : text;
}

/** One row per scenario and one column per fault, followed by pairs, cases and seeds. */
export function tableOf(verdicts: readonly Verdict[]): string {
  const widest = Math.max(...scenarios.map(({ name }) => name.length));
  const played = scenarios.filter(({ name }) => verdicts.some(({ id }) => id.startsWith(`${name}/`)));
  const cell = (story: string, fault: string): string =>
    heldOf(verdicts.filter(({ id }) => id.startsWith(`${story}/`) && id.endsWith(`/${fault}`)));
  const beside = Object.entries(kinds).flatMap(([kind, isOf]) => {
    const own = verdicts.filter(({ id }) => isOf(id));
    return own.length === 0 ? [] : [`${kind.padEnd(widest)} ${heldOf(own)}`];
  });
  return [
    `${'held / tried'.padEnd(widest)} ${faults.map((fault) => fault.padStart(11)).join(' ')}`,
    ...played.map(({ name }) => `${name.padEnd(widest)} ${faults.map((fault) => cell(name, fault)).join(' ')}`),
    ...beside,
    '',
  ].join('\n');
}

export function coverageText(verdicts: readonly Pick<Verdict, 'judged'>[]): string {
  const rows = invariants.map((invariant) => {
    const counts = verdicts.map(({ judged }) => judged[invariant]);
    const had = counts.filter((count) => count > 0).length;
    const all = counts.reduce((sum, count) => sum + count, 0);
    return `${invariant.padEnd(4)} ${String(had).padStart(7)} ${String(all).padStart(9)} ${coverageLabels[invariant]}`;
  });
  return [`invariant coverage in ${verdicts.length} runs:`, ...rows].join('\n');
}
