import type { Previous } from '../engine/op.ts';
import type { Entry } from '../ledger/entry.ts';
import { type Identity, identityHash } from '../ledger/identity.ts';
import type { World } from '../run/world.ts';
import { open, seal } from '../secrets/seal.ts';

const associatedData = (identity: Identity): string => `previous ${identityHash(identity)}`;

/** Encrypts a value, bound to one resource. */
export const sealValue = ({ keys }: Pick<World, 'keys'>, identity: Identity, value: Previous): string =>
  seal(keys.sealing, JSON.stringify(value), associatedData(identity));

/** Decrypts a value and masks it from now on, because a provider's error may quote it. @throws LockkeeperError SEAL_UNREADABLE. */
export function openValue({ keys, redactor }: Pick<World, 'keys' | 'redactor'>, entry: Entry, sealed: string): Previous {
  const value = JSON.parse(open(keys.sealing, sealed, associatedData(entry))) as Previous;
  // A value such as `production` is already public in the label, which masking would garble.
  const secrets = [value.secret, ...stringsIn(value.secret)].filter((text) => !entry.label.includes(text));
  for (const secret of secrets) redactor.register(secret, `the previous value of ${entry.label}`);
  return value;
}

/** The strings inside a JSON text; none for other text. */
function stringsIn(text: string): string[] {
  const strings: string[] = [];
  try {
    JSON.parse(text, (_name, value: unknown) => (typeof value === 'string' ? strings.push(value) : value));
    return strings;
  } catch {
    return [];
  }
}
