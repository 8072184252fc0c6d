/** Refuses updates of a Keycloak client that delete what no restore can bring back, whichever fields are sent with them. */
import { codedError } from '../../../errors/error.ts';
import { valueAt } from '../pointer.ts';

interface ClientUpdate {
  readonly live: unknown;
  readonly own: unknown;
}

const turns = ({ live, own }: ClientUpdate, field: string, to: boolean): boolean =>
  valueAt(live, 'clientId') !== undefined && valueAt(live, field) === !to && valueAt(own, field) === to;

/** @throws LockkeeperError PARAM_INVALID unless the line itself turns authorization services off. */
export function requireAuthorizationKept(update: ClientUpdate): void {
  const field = 'authorizationServicesEnabled';
  if (valueAt(update.live, field) !== true || turns(update, field, false)) return;
  if (losesSecret(update) || turns(update, 'serviceAccountsEnabled', false))
    throw codedError(
      'PARAM_INVALID',
      'Lockkeeper will not update this Keycloak client: its authorization policies need a confidential client with a service account.',
      'Keep those settings in the line, or turn off Authorization in Keycloak first, which deletes the policies.',
    );
}

const losesSecret = (update: ClientUpdate): boolean =>
  turns(update, 'publicClient', true) || turns(update, 'bearerOnly', true);

function changesProtocol({ live, own }: ClientUpdate): boolean {
  const [before, after] = [valueAt(live, 'protocol'), valueAt(own, 'protocol')];
  return valueAt(live, 'publicClient') !== undefined && Boolean(before && after) && before !== after;
}

/** Not for a restore, which deletes only what the undone update generated. @throws LockkeeperError PARAM_INVALID */
export function requireRestorable(update: ClientUpdate): void {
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
