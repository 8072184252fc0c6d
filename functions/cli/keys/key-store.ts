import { randomBytes } from 'node:crypto';
import type { Table } from '../../../shared/ports/table.ts';
import type { KeyUse } from '../../../shared/secrets/key-ring.ts';
import type { KeySecret } from '../../../shared/secrets/keys.ts';

/** The two key secrets of a state folder or an installation, and the state that was written with them. */
export interface KeyStore {
  readonly table: Table;
  /** The ids of all repositories with state. */
  repositories(): Promise<string[]>;
  read(use: KeyUse): Promise<string | undefined>;
  write(use: KeyUse, secret: string): Promise<void>;
}

export const newKey = (): string => randomBytes(32).toString('hex');

/** Older versions read only `key`. */
export const formatKeySecret = ({
  key,
  previous = [],
  retired = [],
}: Partial<KeySecret> & Pick<KeySecret, 'key'>): string =>
  JSON.stringify({ id: '1', key, ...(previous.length > 0 && { previous }), ...(retired.length > 0 && { retired }) });
