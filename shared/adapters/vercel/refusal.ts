import { ProviderError } from '../../http/provider-error.ts';

/** Vercel gives these reasons only as text. One refusal can have several. */
interface Reasons {
  /** A team can require sensitive variables (V20). */
  readonly needsSensitive: boolean;
  readonly refusesBranch: boolean;
  readonly isAlreadyLive: boolean;
}

export const reasonsIn = (text: string): Reasons => ({
  needsSensitive: /\bsensitive\b/i.test(text),
  refusesBranch: /production branch|branch.*not.found/i.test(text),
  isAlreadyLive: /already the current production/i.test(text),
});

export const reasonsOf = (thrown: unknown): Reasons =>
  reasonsIn(thrown instanceof ProviderError ? thrown.providerText : '');
