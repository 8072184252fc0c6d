import { withHint } from '../../errors/error.ts';
import { ProviderError } from '../../http/provider-error.ts';
import { listed } from '../../text/quoted.ts';
import { valueAt } from './pointer.ts';
import { statusOf } from './status-errors.ts';

const columnLength = 255;
const limitedFields = ['clientId', 'name', 'description', 'redirectUris', 'webOrigins'];

/** Keycloak leaves these lengths to its database, and then answers 500 without a reason. */
export function explainOverlong(thrown: unknown, body: unknown): unknown {
  if (!(thrown instanceof ProviderError) || statusOf(thrown) !== 500 || !thrown.providerText.includes('unknown_error'))
    return thrown;
  const overlong = limitedFields.filter((field) =>
    [valueAt(body, field)].flat().some((value) => typeof value === 'string' && value.length > columnLength),
  );
  if (overlong.length === 0) return thrown;
  const hint = `Keycloak stores at most ${columnLength} characters for each value of ${listed(overlong, 'and')}.`;
  return withHint(thrown, hint, { verb: 'apply', first: 'shorten it' });
}
