import type { Item } from '../../../shared/ports/table.ts';
import { encryptionKeyIdOf } from '../../../shared/secrets/encryption.ts';
import { stackKeys } from '../ports/test-keys.ts';

/** Run items that the installation's key can still decrypt. Outputs under a run's own key become unreadable once its secrets are deleted (I1). */
export const decryptableRunItems = (items: readonly Item[]): Item[] =>
  items.filter(
    ({ pk, sk, sealed }) =>
      pk.startsWith('RUN#') &&
      (sk === 'SEALED' || (typeof sealed === 'string' && encryptionKeyIdOf(sealed) === stackKeys.sealing.id)),
  );
