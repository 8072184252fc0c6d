import { failedRequest } from '../../errors/details.ts';
import { codedError, withHint } from '../../errors/error.ts';
import { valueAt } from '../../json/pointer.ts';
import { listed } from '../../text/quoted.ts';
import type { ObjectUpdate, ServerProfile } from './profile.ts';

const columnLength = 255;
const limitedFields = ['clientId', 'name', 'description', 'redirectUris', 'webOrigins'];

/** Some updates of a Keycloak client delete what no restore can bring back, whichever fields are sent with them. */
export const keycloak: ServerProfile = {
  beforeUpdate: requireRestorable,
  beforeWrite: requireAuthorizationKept,

  /** Keycloak leaves the length of values to its database, and then answers 500 without a reason. */
  explain(error, request) {
    const isUnexplained = failedRequest(error).status === 500 && error.providerText.includes('unknown_error');
    if (request.kind !== 'write' || !isUnexplained) return undefined;
    const overlong = limitedFields.filter((field) =>
      [valueAt(request.body, field)].flat().some((value) => typeof value === 'string' && value.length > columnLength),
    );
    if (overlong.length === 0) return undefined;
    const hint = `Keycloak stores at most ${columnLength} characters for each value of ${listed(overlong, 'and')}.`;
    return withHint(error, hint, { verb: 'apply', first: 'shorten it' });
  },
};

const turns = ({ live, own }: ObjectUpdate, field: string, to: boolean): boolean =>
  valueAt(live, 'clientId') !== undefined && valueAt(live, field) === !to && valueAt(own, field) === to;

/** @throws LockkeeperError PARAM_INVALID unless the line itself turns authorization services off. */
function requireAuthorizationKept(update: ObjectUpdate): void {
  const field = 'authorizationServicesEnabled';
  if (valueAt(update.live, field) !== true || turns(update, field, false)) return;
  if (losesSecret(update) || turns(update, 'serviceAccountsEnabled', false))
    throw codedError(
      'PARAM_INVALID',
      'Lockkeeper will not update this Keycloak client: its authorization policies need a confidential client with a service account.',
      'Keep those settings in the line, or turn off Authorization in Keycloak first, which deletes the policies.',
    );
}

const losesSecret = (update: ObjectUpdate): boolean =>
  turns(update, 'publicClient', true) || turns(update, 'bearerOnly', true);

function changesProtocol({ live, own }: ObjectUpdate): boolean {
  const [before, after] = [valueAt(live, 'protocol'), valueAt(own, 'protocol')];
  return valueAt(live, 'publicClient') !== undefined && Boolean(before && after) && before !== after;
}

/** @throws LockkeeperError PARAM_INVALID */
function requireRestorable(update: ObjectUpdate): void {
  if (losesSecret(update) && valueAt(update.live, 'secret') !== undefined)
    throw codedError(
      'PARAM_INVALID',
      'Lockkeeper will not update this Keycloak client: Keycloak would delete its secret, which cannot be restored.',
      'Keep the client confidential, as `keycloak.client` does.',
      { verb: 'apply', when: 'If nothing uses the secret', first: 'turn off Client authentication in Keycloak' },
    );
  if (turns(update, 'serviceAccountsEnabled', false))
    throw codedError(
      'PARAM_INVALID',
      'Lockkeeper will not update this Keycloak client: Keycloak would delete its service account, whose roles cannot be restored.',
      'Keep the service account in the line.',
      { verb: 'apply', when: 'If nothing uses it', first: 'turn it off in the client’s settings in Keycloak' },
    );
  if (changesProtocol(update))
    throw codedError(
      'PARAM_INVALID',
      'Lockkeeper will not change the protocol of this Keycloak client: Keycloak would add client scopes that no restore removes.',
      'Choose another client ID, or keep the protocol. The built-in client recipes manage only OpenID Connect clients.',
    );
}
