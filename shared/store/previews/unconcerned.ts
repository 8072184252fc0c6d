import type { PolicyPlan } from '../../model/config/policy.ts';
import type { SkippedPreview } from '../../model/run/preview-state.ts';
import type { RunTarget } from '../../model/run/run.ts';
import { concernsPlan } from '../../policy/previews.ts';
import type { PullRequest } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';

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
