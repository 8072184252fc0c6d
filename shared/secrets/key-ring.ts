import { type EncryptionKey, encryptionKey, type FingerprintKey, fingerprintKey } from './keys.ts';

export const keyUses = ['fingerprint', 'sealing'] as const;
export type KeyUse = (typeof keyUses)[number];

/** Both keys, each with its previous keys. */
export interface Keys {
  readonly fingerprint: FingerprintKey;
  readonly sealing: EncryptionKey;
  /** Reads the keys again, in place. A process outlives a rotation. */
  reload?(): Promise<void>;
}

/** @throws LockkeeperError KEY_INVALID */
export const keysOf = (
  secrets: Readonly<Record<KeyUse, string>>,
  randomBytes: (count: number) => Uint8Array,
): Keys => ({
  fingerprint: fingerprintKey(secrets.fingerprint),
  sealing: encryptionKey(secrets.sealing, randomBytes),
});

export async function reloadableKeys(read: () => Promise<Keys>): Promise<Keys> {
  const keys: Keys = { ...(await read()), reload: async () => void Object.assign(keys, await read()) };
  return keys;
}

/** The ids of the current key and of its previous keys. */
export const ringIds = ({ id, previous = [] }: FingerprintKey | EncryptionKey): string[] => [
  id,
  ...previous.map((key) => key.id),
];

/** Whether state may name this key: it is available, or an operator has given it up. */
export const isAccountedFor = (key: FingerprintKey | EncryptionKey, id: string): boolean =>
  ringIds(key).includes(id) || key.retired?.includes(id) === true;

export const ringsOf = (keys: Keys): Record<KeyUse, string[]> => ({
  fingerprint: ringIds(keys.fingerprint),
  sealing: ringIds(keys.sealing),
});
