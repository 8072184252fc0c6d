import type { SimRequest, SimResponse } from '../kit/message.ts';
import type { Provider } from '../registry/providers.ts';

/** A request and its response. Held, dropped and deliberately corrupted requests have no response. */
export interface Exchange {
  readonly provider: Provider;
  readonly request: SimRequest;
  answer?: SimResponse;
}
