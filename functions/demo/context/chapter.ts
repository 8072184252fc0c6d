import { isDeepStrictEqual } from 'node:util';
import type { Run } from '../../../shared/model/run/run.ts';
import type { DemoContext } from './context.ts';

/** Collects a chapter's output. */
export interface Page {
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

/** @throws DemoFailed with the expectation and the actual value. */
export function check(holds: boolean, sentence: string, instead?: unknown): asserts holds {
  if (holds) return;
  const found = typeof instead === 'string' ? instead : JSON.stringify(instead);
  throw new DemoFailed(instead === undefined ? sentence : `${sentence}; instead: ${found}`);
}

export function checkEqual<T>(actual: T, expected: NoInfer<T>, sentence: string): void {
  check(isDeepStrictEqual(actual, expected), sentence, actual);
}
