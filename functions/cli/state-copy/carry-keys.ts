/** The target keeps its own keys, and gets the source's as previous keys, as after a rotation. */

import { randomBytes } from 'node:crypto';
import { codedError } from '../../../shared/errors/error.ts';
import { isAccountedFor, type Keys, type KeyUse, keysOf, keyUses, ringIds } from '../../../shared/secrets/key-ring.ts';
import { parseKeySecret } from '../../../shared/secrets/keys.ts';
import { keysNeededBy, readKeyRecord } from '../../../shared/store/keys/key-use.ts';
import { formatKeySecret } from '../backends/key-secret.ts';
import type { KeySecrets } from '../backends/state-key.ts';
import type { CopyEnd, Part } from './copy-end.ts';
import type { StoredScope } from './read-scopes.ts';
import type { Route } from './transfer.ts';

export const keysOfPart = ({ secrets }: Part): Keys => keysOf(secrets, randomBytes);

/** @throws LockkeeperError KEY_CHANGED unless each part has the keys that its record and these scopes name. */
export async function verifyPlaceKeys({ name, parts }: CopyEnd, scopes: readonly StoredScope[]): Promise<void> {
  for (const part of parts) {
    const [keys, recorded] = [keysOfPart(part), await readKeyRecord(part.store.table)];
    const needed = keysNeededBy(scopes.filter((scope) => scope.part === part).flatMap(({ ledger }) => ledger));
    for (const use of keyUses) {
      const missing = [...(recorded ? [recorded[use]] : []), ...needed[use]].find(
        (id) => !isAccountedFor(keys[use], id),
      );
      const where = part.side === 'single' ? name : `the ${part.side} side of ${name}`;
      if (missing !== undefined)
        throw codedError(
          'KEY_CHANGED',
          `The state in ${where} was written with ${use} key ${missing}, but the ${use} key is now ${keys[use].id}.`,
        );
    }
  }
}

/** Gives the target the source's keys. Returns instructions for the user where it cannot store them itself. */
export async function carryKeys({ source, target }: Route): Promise<string[]> {
  const steps: string[] = [];
  for (const part of target.parts) {
    const givers = source.parts.filter(({ side }) => side === part.side || [side, part.side].includes('single'));
    const step = await part.saveKeys(givers.reduce((secrets, giver) => withKeysOf(giver, part, secrets), part.secrets));
    if (step !== undefined) steps.push(step);
  }
  return steps;
}

/** Values are encrypted again, so pull requests never get a key that has encrypted production's. */
function withKeysOf(giver: Part, receiver: Part, secrets: KeySecrets): KeySecrets {
  // mutation-point: move.withhold-sealing-key
  const isWithheld = (use: KeyUse): boolean =>
    use === 'sealing' && receiver.side === 'preview' && giver.side !== 'preview';
  const merged = (use: KeyUse): string => {
    const { key, previous, retired } = parseKeySecret(giver.secrets[use]);
    return isWithheld(use)
      ? withPreviousKeys(secrets[use], [], [...retired, ...ringIds(keysOfPart(giver)[use])])
      : withPreviousKeys(secrets[use], [key, ...previous], retired);
  };
  return { fingerprint: merged('fingerprint'), sealing: merged('sealing') };
}

/** Returns `secret` itself if it has all the keys and retired ids already. */
export function withPreviousKeys(secret: string, keys: readonly string[], retiredIds: readonly string[]): string {
  const own = parseKeySecret(secret);
  const previous = [...new Set([...own.previous, ...keys])].filter((key) => key !== own.key);
  const retired = [...new Set([...own.retired, ...retiredIds])];
  const isSame = previous.length === own.previous.length && retired.length === own.retired.length;
  return isSame ? secret : formatKeySecret({ key: own.key, previous, retired });
}
