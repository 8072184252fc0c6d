import type { Answer, Incoming } from './answer.ts';
import type { Provider } from './rule.ts';

/** A request and its response. Held, dropped and deliberately corrupted requests have no response. */
export interface Exchange {
  readonly provider: Provider;
  readonly request: Incoming;
  answer?: Answer;
}
