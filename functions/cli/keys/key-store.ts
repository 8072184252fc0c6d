import type { Table } from '../../../shared/ports/table.ts';
import type { KeyUse } from '../../../shared/secrets/key-ring.ts';

/** The two key secrets of a state folder or an installation, and the state that was written with them. */
export interface KeyStore {
  readonly table: Table;
  /** The ids of all repositories with state. */
  repositories(): Promise<string[]>;
  read(use: KeyUse): Promise<string | undefined>;
  write(use: KeyUse, secret: string): Promise<void>;
}
