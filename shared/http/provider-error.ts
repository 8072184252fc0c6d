import { LockkeeperError, type Problem } from '../errors/error.ts';

/** A request that the HTTP client gave up on. */
export class ProviderError extends LockkeeperError {
  /** The provider's own words, redacted, for refusals that have no error code. */
  readonly providerText: string;

  constructor(problem: Problem, providerText: string) {
    super(problem);
    this.providerText = providerText;
  }
}
