/** Compares a state secret at GitHub with what is known to be current, part by part. */
import { randomBytes } from 'node:crypto';
import { sha256 } from '../../../../shared/json/sha256.ts';
import {
  inlinedPem,
  isGeneratedPassword,
  type PostgresAddress,
  parseAddress,
  withoutTlsFiles,
} from '../../../../shared/platform/postgres/address.ts';
import type { Table } from '../../../../shared/ports/table.ts';
import { keysOf, keyUses, ringsOf } from '../../../../shared/secrets/key-ring.ts';
import { readKeyRecord } from '../../../../shared/store/keys/key-use.ts';
import type { DatabaseRole } from '../../../../shared/table/side.ts';
import { parseStateKey } from '../../backends/state-key.ts';
import { stateAccessIn } from '../../checkout/state-variables.ts';
import type { Checksum } from '../../github-settings/checksums.ts';

/** What each role's secret must match. A part that is not known is left out. */
export type CurrentSecrets = Partial<Record<DatabaseRole, Checksum>>;

interface Known {
  readonly user?: string;
  readonly password?: string;
  readonly files?: PostgresAddress['files'];
  readonly url?: string | undefined;
  readonly key?: string | undefined;
}

/** Collaborators can read variables, so this hashes only the keys' ids, and no password that a user chose. */
export function partsOf({ user, password, files, url, key }: Known): Checksum['parts'] {
  const isSafe = !password || isGeneratedPassword(password);
  const parts = {
    // A pooler's suffix is not part of the role's name.
    role: user?.match(/^\w+/)?.[0],
    password: isSafe && password,
    address: isSafe && url && withoutTlsFiles(url),
    'certificate authority': inlinedPem(files?.ca ?? ''),
    'client certificate': inlinedPem(files?.cert ?? ''),
    key: key && JSON.stringify(ringsOf(keysOf(parseStateKey(key), randomBytes))),
  };
  return Object.fromEntries(
    Object.entries(parts).flatMap(([name, text]) => (text ? [[name, sha256(`${name} ${text}`).slice(0, 12)]] : [])),
  );
}

/** @param name `LOCKKEEPER_STATE`, or one of the two separate variables. */
export function checksumOf(name: string, value: string): Checksum {
  const { url, key } = stateAccessIn({ [name]: value });
  const parts = partsOf({ ...(url && parseAddress(url)), url, key });
  if (!key) return { parts };
  const keys = keysOf(parseStateKey(key), randomBytes);
  return { parts, keyIds: keyUses.flatMap((use) => [...ringsOf(keys)[use], ...(keys[use].retired ?? [])]) };
}

/** @param table the role's side, which names its current keys. */
export async function readCurrentSecret(table: Table, known: Known): Promise<Checksum> {
  const recorded = await readKeyRecord(table);
  return { parts: partsOf(known), keyIds: recorded && keyUses.map((use) => recorded[use]) };
}

/** The name of the first part that differs. */
export function outdatedPart({ parts, keyIds }: Checksum, current: Checksum): string | undefined {
  const differing = Object.keys(parts).find((name) => name in current.parts && parts[name] !== current.parts[name]);
  return differing ?? (keyIds && current.keyIds?.some((id) => !keyIds.includes(id)) ? 'key' : undefined);
}
