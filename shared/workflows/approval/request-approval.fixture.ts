import { createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import type { Run } from '../../model/run/run.ts';

export const gated = [
  { id: 'a', things: { x: { secret: 'env://DSN' } }, environment: 'production' },
  { id: 'b', things: { y: 'clear' } },
];

export function harness(): Harness {
  const opened = createHarness();
  opened.secrets.set('DSN', 'canary-dsn-9d1c');
  return opened;
}

export const comments = (on: Harness): string[] =>
  [...on.code.comments.values()].map((comment) => JSON.stringify(comment));
export const digestOf = (run: Run): string => run.approval.request?.digest ?? 'no question';
