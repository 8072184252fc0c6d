import { together } from '../../async/together.ts';
import type { Policy, PolicyPlan } from '../../model/config/policy.ts';
import type { SkippedPreview } from '../../model/run/preview-state.ts';
import { environmentsOf, type RunTarget, runScope } from '../../model/run/run.ts';
import { isProtected } from '../../policy/policy.ts';
import { concernsPlan } from '../../policy/previews.ts';
import type { PullRequest } from '../../ports/code-host.ts';
import type { Table } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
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

/** The state of a preview whose pull request changes none of the plan's `paths`. Otherwise undefined. */
export async function unconcerned(
  { codeHost }: Pick<Ports, 'codeHost'>,
  plan: PolicyPlan | undefined,
  { repository, commit }: RunTarget,
  { base }: PullRequest,
): Promise<SkippedPreview | undefined> {
  if (!plan?.paths) return undefined;
  const files = await codeHost.changedFiles?.(repository, commit, base ?? repository.defaultBranch);
  return concernsPlan(plan, files) ? undefined : { state: 'skipped', reason: 'paths' };
}
