import { together } from '../../async/together.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { RunTarget } from '../../model/run/run.ts';
import { environmentsOf, runScope } from '../../model/run/run-scope.ts';
import { isProtected } from '../../policy/policy.ts';
import type { Table } from '../../ports/table.ts';
import { type Head, readHead } from '../ledger/head.ts';
import { readLedger } from '../ledger/ledger-line.ts';

export interface PreviewContents {
  readonly head: Head | undefined;
  /** It has resources, or a paused run that may create some. */
  readonly exists: boolean;
  /** Removing it would need approval, so no rule for previews applies to it. */
  readonly isProtected: boolean;
}

export async function readPreviewContents(table: Table, policy: Policy, target: RunTarget): Promise<PreviewContents> {
  const [head, ledger] = await together([readHead(table, runScope(target)), readLedger(table, runScope(target))]);
  const lines = ledger.filter(({ entries }) => entries.length > 0);
  // mutation-point: preview.protected
  const written = lines.flatMap((line) => environmentsOf(target, line));
  return {
    head,
    exists: lines.length > 0 || (head?.openRuns.length ?? 0) > 0,
    isProtected: written.some((environment) => isProtected(policy, environment)),
  };
}
