import type { Workbench } from '../../support/ports/workbench.ts';

/** An injected crash has the call's name as its message. */
const died = /^\w+\.\w+$/;

/** Jobs that failed with an internal error that the test did not inject. */
export function fellOver({ logged }: Pick<Workbench, 'logged'>): string[] {
  const reasons = logged.flatMap(({ message, fields }) => (message.startsWith('job failed') && fields?.['code'] === 'INTERNAL' ? [String(fields['why'])] : []));
  return [...new Set(reasons.filter((why) => !died.test(why)))].map((why) => `thrown: job failed: ${why}`);
}
