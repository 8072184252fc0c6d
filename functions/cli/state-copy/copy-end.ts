import type { StateOptions } from '../../../shared/advice/reader.ts';
import type { Repository } from '../../../shared/ports/code-host.ts';
import type { StoreSide } from '../../../shared/table/side.ts';
import type { Store } from '../../queries/reader.ts';
import type { KeySecrets } from '../backends/state-key.ts';

/** A store, or one side of a PostgreSQL store that has roles. */
export interface Part {
  readonly side: StoreSide;
  readonly store: Store;
  readonly secrets: KeySecrets;
  /** Keeps `secrets` for later runs. Returns what is left for the user to do, if anything. */
  saveKeys(secrets: KeySecrets): Promise<string | undefined>;
}

/** The source or the target of a copy. */
export interface CopyEnd {
  readonly kind: 'local' | 'postgres' | 'installation';
  /** Without credentials. */
  readonly name: string;
  /** The repository with the id that it has here. */
  readonly repository: Repository;
  /** The mark on the first part decides how far a copy has come. The preview side is never first. */
  readonly parts: readonly [Part, ...Part[]];
  /** The flags that send another command here. */
  readonly flags: StateOptions;
  /** Stops older versions of Lockkeeper, which do not read the marks, from starting runs here. */
  blockOlderVersions?(other: string): Promise<void>;
  close(): Promise<void>;
}

/** `read` creates nothing. */
export interface PlaceUse {
  readonly role: 'source' | 'target';
  readonly access: 'read' | 'write';
}
