import type { Harness } from '../../support/harness/harness.ts';

/** An injected crash has the call's name as its message. */
const injectedCrash = /^\w+\.\w+$/;

/** Jobs that failed with an internal error that the test did not inject. */
export function unexpectedErrors({ logged }: Pick<Harness, 'logged'>): string[] {
  const reasons = logged.flatMap(({ message, fields }) =>
    message.startsWith('a job failed') && fields?.['code'] === 'INTERNAL' ? [String(fields['why'])] : [],
  );
  return [...new Set(reasons.filter((why) => !injectedCrash.test(why)))].map((why) => `thrown: job failed: ${why}`);
}
