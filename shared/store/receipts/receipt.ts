import type { LedgerLine } from '../../model/ledger/entry.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Head } from '../ledger/head.ts';

/** The audit record of a run, with a snapshot of the ledger. Recovery rebuilds the ledger from the newest receipt. */
export interface Receipt extends RunReport {
  readonly fence: number;
  /** GitHub login of the user who started the run. Absent for local and scheduled runs, and in older receipts. */
  readonly triggeredBy?: string;
  /** The operating system user who started a local run. */
  readonly localUser?: string;
  readonly ledger: readonly LedgerLine[];
  readonly history: Head['history'];
  /** Set if the scope was destroyed and has not been applied since. Recovery restores it. */
  readonly tombstone?: NonNullable<Head['tombstone']>;
  /** The scope that took over this one's resources. The receipt's run belongs to that scope. */
  readonly supersededBy?: string;
}

/** The content of `latest.json`: a receipt plus the digest of the version that it replaced (P5). */
export interface LatestReceipt extends Receipt {
  /** Hex SHA-256 of the previous version's bytes; null for a scope's first receipt. */
  readonly previous: string | null;
}
