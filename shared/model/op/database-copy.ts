import type { OpCall } from './call.ts';
import type { DatabaseAddress } from './database.ts';

/**
 * Short-lived copies of a database server with its rows, on which migrations are rehearsed. Copies are not in the ledger.
 * Every method is safe to repeat, and none changes the source.
 */
export interface DatabaseCopies {
  /** Asks the provider what serves this address. Undefined if nothing in the call's account does. Writes nothing. */
  findSource(address: DatabaseAddress, call: OpCall): Promise<CopySource | undefined>;
  /**
   * Takes the next step towards a copy. Call it until it stops waiting, and again with the same name for each further role.
   * Once it is ready, it returns the same password and writes nothing.
   */
  create(request: CopyRequest, call: OpCall): Promise<CopyProgress>;
  /** Deletes the copy if it exists. Leaves anything else that has this name. */
  remove(name: string, call: OpCall): Promise<void>;
}

export interface CopySource {
  /** The same for all addresses that lead to the same rows. */
  readonly id: string;
  readonly label: string;
  /** The address is that of a pooler. */
  readonly pooled: boolean;
  /** The address is that of a read replica. A copy accepts writes. */
  readonly readOnly: boolean;
}

export interface CopyRequest {
  /** Identifies the copy in the account. A fresh copy needs a new name. */
  readonly name: string;
  /** The id of a {@link CopySource}. */
  readonly source: string;
  readonly role: string;
  readonly database: string;
  /** The role's password on the source, if the caller has it. It is only compared. */
  readonly sourcePassword?: string | undefined;
  /** When the provider deletes the copy by itself, in epoch ms. Only the first call's value counts. */
  readonly expiresAt: number;
}

export interface DatabaseCopy {
  readonly label: string;
  readonly host: string;
  readonly pooledHost: string;
  readonly port: number;
  /** Differs from the source's. The caller must mask it. */
  readonly password: string;
  /** The moment whose rows it holds, in epoch ms. */
  readonly takenAt: number;
}

/** The `why` of `unavailable` is a clause without a full stop. A copy may exist by then, so the caller still removes it. */
export type CopyProgress =
  | { readonly is: 'ready'; readonly copy: DatabaseCopy }
  | { readonly is: 'waiting'; readonly seconds: number; readonly why: string }
  | { readonly is: 'unavailable'; readonly why: string };
