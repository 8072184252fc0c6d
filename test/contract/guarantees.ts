/** Known contract violations of an implementation, each with a reason and its own test. */
import { test } from 'vitest';

/** The actual behavior, by guarantee. */
export type Unkept<Promised extends string> = Readonly<Partial<Record<Promised, string>>>;

/** Tests a guarantee, or the known deviation from it. If an implementation is fixed, the test fails until its entry is removed. */
export function testGuarantee<Promised extends string>(
  unkept: Unkept<Promised>,
  promise: Promised,
  { kept, instead }: { readonly kept: () => Promise<void>; readonly instead: () => Promise<void> },
): void {
  const what = unkept[promise];
  if (what === undefined) test(promise, kept);
  else test(`NOT KEPT: ${promise}: ${what}`, instead);
}

/** Formats the known deviations for test output. */
export function sayUnkept(name: string, contract: string, unkept: Unkept<string>): void {
  for (const [promise, what] of Object.entries(unkept))
    process.stdout.write(`${name} does not keep of the ${contract}: ${promise}: ${what}\n`);
}
