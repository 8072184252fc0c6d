/** The JSON of `status --history`. docs/reference/events.md#history-as-json describes the fields: add to them, never rename. */

import type { ReleaseRef } from '../../shared/model/run/purpose/rollback.ts';
import type { RunReport } from '../../shared/model/run/report.ts';
import type { PastRelease } from '../../shared/store/receipts/releases.ts';

export interface ListedRelease extends ReleaseRef, Pick<PastRelease, 'takenBackBy'> {
  readonly at: string;
  readonly status: RunReport['status'];
  /** `rollback --to` accepts it. */
  readonly complete: boolean;
  readonly current: boolean;
  readonly inClone: boolean;
  readonly subject?: string;
  readonly author?: string;
  readonly pullRequest?: number;
  /** Its plan file was not the commit's. */
  readonly edited?: true;
  readonly startedBy?: string;
  readonly approvedBy: readonly string[];
  /** The rules that released it without an approval. */
  readonly allowedBy: readonly string[];
  /** The lines that `--only` named. */
  readonly only?: readonly string[];
  readonly hotfixes?: readonly { readonly by: string; readonly reason: string }[];
  readonly rollsBack?: ReleaseRef;
}

export interface ReleaseHistory {
  readonly plan: string;
  readonly environment: string;
  /** Newest first. */
  readonly releases: readonly ListedRelease[];
  /** The limit left older releases out. */
  readonly more: boolean;
  /** Why the list may lack the latest release. */
  readonly warning?: string;
}
