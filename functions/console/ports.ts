import type { GithubTransport } from '../../shared/platform/github/client/send.ts';
import type { OauthClient } from '../../shared/platform/github/client/signed-in-user.ts';
import type { Redactor } from '../../shared/redact/redactor.ts';
import type { HintFlags, Store } from '../queries/reader.ts';
import type { AllowList } from '../runtime/allow-list.ts';
import type { SummaryCache } from '../web-app/views/summary-cache.ts';
import type { Asset } from './assets.ts';
import type { Expiring } from './expiring.ts';

export interface SignInSecrets extends OauthClient {
  /** Encrypts the cookies, and nothing else. */
  readonly sessionKey: Uint8Array;
}

/** The function's dependencies. It has neither the App's private key nor the installation's keys, and asks GitHub only as the user. */
export interface ConsolePorts extends Store {
  readonly redactor: Redactor;
  /** Ends with a slash. */
  readonly url: string;
  /** Completes suggested commands. */
  readonly flags: HintFlags;
  readonly serves: AllowList;
  readonly github: GithubTransport;
  /** Undefined until an operator has stored the App's client id and secret. */
  secrets(): Promise<SignInSecrets | undefined>;
  /** By file name. */
  assets(): Promise<ReadonlyMap<string, Asset>>;
  /** These two outlive a request, in one process. */
  readonly memory: Expiring;
  readonly summaries: SummaryCache;
}
