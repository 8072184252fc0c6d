import { previousContext } from '../../model/kinds/resource.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { Identity } from '../../model/ledger/identity.ts';
import type { Previous } from '../../model/op/resource.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { decrypt, encrypt } from '../../secrets/encryption.ts';

/** Encrypts a value, bound to one resource. */
export const encryptValue = ({ keys }: Pick<WorkerPorts, 'keys'>, identity: Identity, value: Previous): string =>
  encrypt(keys.sealing, JSON.stringify(value), previousContext(identity));

/** Decrypts a value and masks it from now on, because a provider's error may quote it. @throws LockkeeperError SEAL_UNREADABLE. */
export function decryptValue(
  { keys, redactor }: Pick<WorkerPorts, 'keys' | 'redactor'>,
  entry: Entry,
  sealed: string,
): Previous {
  const value = JSON.parse(decrypt(keys.sealing, sealed, previousContext(entry))) as Previous;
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
