import { isDeepStrictEqual } from 'node:util';
import type { Run } from '../../../shared/model/run/run.ts';
import type { DemoContext } from './context.ts';

/** Collects a chapter's output. `step` and `show` are printed with `--verbose`, or if the chapter fails. */
export interface Page {
  /** Says in a line what happened, for the default output. Call it only after the checks that prove it. */
  summary(text: string, excerpt?: readonly string[]): void;
  /** Reports an external event and Lockkeeper's response. */
  step(outside: string, lockkeeper: string): void;
  /** Shows what a person sees elsewhere, such as a Slack card. */
  show(title: string, lines: readonly string[]): void;
  /** Adds a run to the summary table. */
  run(run: Run, note?: string): void;
}

export interface Chapter {
  readonly name: string;
  readonly title: string;
  /** The heading above this chapter and the following ones in the default output. */
  readonly section?: string;
  /** Chapters that must run first. */
  readonly after: readonly string[];
  /** Returns a reason to skip the chapter on this machine, if there is one. */
  needs?(): Promise<string | undefined>;
  /** Runs the chapter and checks its result. @throws DemoFailed */
  run(context: DemoContext, page: Page): Promise<void>;
}

/** A check in the demo failed. */
export class DemoFailed extends Error {
  override readonly name = 'DemoFailed';
}

const passed = new Set<string>();

/** Counts the checks that passed since the last call. One that is repeated, as in a polling loop, counts once. */
export function takeCheckCount(): number {
  const { size } = passed;
  passed.clear();
  return size;
}

/** @throws DemoFailed with the expectation and the actual value. */
export function check(holds: boolean, sentence: string, instead?: unknown): asserts holds {
  if (holds) {
    passed.add(sentence);
    return;
  }
  const found = typeof instead === 'string' ? instead : JSON.stringify(instead);
  throw new DemoFailed(instead === undefined ? sentence : `${sentence}; instead: ${found}`);
}

export function checkEqual<T>(actual: T, expected: NoInfer<T>, sentence: string): void {
  check(isDeepStrictEqual(actual, expected), sentence, actual);
}
