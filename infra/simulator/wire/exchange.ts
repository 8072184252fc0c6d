import type { SimRequest, SimResponse } from './message.ts';
import type { Provider } from './rule.ts';

/** A request and its response. Held, dropped and deliberately corrupted requests have no response. */
export interface Exchange {
  readonly provider: Provider;
  readonly request: SimRequest;
  answer?: SimResponse;
}
