/** Reads what a command printed, as its user would. */
import { expect } from 'vitest';
import { named } from '../../../events/command-spelling.ts';
import type { Live } from './row.ts';

export interface Outcome {
  readonly exit: number | null;
  /** Its standard output and error. */
  readonly text: string;
}

/** A suggested command is in backticks, where it may wrap, or else ends its line. */
const suggestion = /`lockkeeper\s([^`]+)`|(?<!`)\blockkeeper (.+)$/gm;

/** The arguments of each suggested command with one of these verbs, in their order and each once. */
export function adviceIn(outcomes: readonly Outcome[], ...verbs: string[]): string[][] {
  const commands = outcomes
    .flatMap(({ text }) => [...text.matchAll(suggestion)])
    .map(([, quoted, plain]) => (quoted ?? plain ?? '').replace(/\s+/g, ' '));
  return [...new Set(commands)]
    .filter((command) => verbs.includes(named(command).split(' ')[0] ?? ''))
    .map((command) => command.split(' '));
}

const claimsNoChange = /^(Nothing to (change|remove)|Waiting for approval: \d)|no changes made/m;

/** Compares a command's report with what it did to the target. */
export function checkReport({ text }: Outcome, before: readonly Live[], after: readonly Live[]): void {
  const [claim] = claimsNoChange.exec(text) ?? [];
  if (claim) expect(after, `the target after "${claim}"`).toEqual(before);
}
