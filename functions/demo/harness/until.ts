/** Waits for emulator states without depending on machine speed. */

import { setTimeout } from 'node:timers/promises';
import type { Emulator } from '../../../infra/local/emulator.ts';
import { assertNoneDenied } from '../../../infra/local/iam/roles.ts';
import { skipTo } from '../../../infra/local/idle.ts';

/** Real milliseconds after which a wait counts as hung. */
const hangMs = 300_000;

type Awaiting = string | (() => string);
type Found<T> = Promise<T | undefined> | T | undefined;

/** Polls until `find` returns something. Leaves the clock alone. @throws Error naming what was awaited. */
export async function until<T>(what: Awaiting, find: () => Found<T>, withinMs = hangMs): Promise<T> {
  const end = performance.now() + withinMs;
  for (;;) {
    const found = await find();
    if (found !== undefined) return found;
    if (performance.now() > end)
      throw new Error(`Gave up after ${withinMs / 1000} s waiting for ${typeof what === 'string' ? what : what()}`);
    await setTimeout(25);
  }
}

/**
 * Like `until`, but advances the clock whenever the emulator is only waiting for a delayed message. `find` runs before each advance, so no
 * idle state is skipped. Its argument is true while the emulator is busy.
 */
export function advanceUntil<T>(
  emulator: Emulator,
  what: Awaiting,
  find: (working: boolean) => Found<T>,
  withinMs?: number,
): Promise<T> {
  const step = async (): Promise<T | undefined> => {
    assertNoneDenied(emulator.judged());
    const due = await emulator.nextDue();
    const found = await find(emulator.skipsWaits && due === undefined);
    if (found === undefined) skipTo(due);
    return found;
  };
  return until(what, step, withinMs);
}

/** Resolves when the emulator can do no more without time passing. */
export async function untilWaiting(emulator: Emulator): Promise<void> {
  await until('running invocations to end', () => emulator.nextDue());
}
