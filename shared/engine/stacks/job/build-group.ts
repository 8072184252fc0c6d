import { canonicalJson } from '../../../json/canonical-json.ts';
import type { StackSettings } from '../../../model/run/lines/stack-job.ts';
import type { ToolPurpose } from '../../../ports/tool-runner.ts';

/**
 * What two jobs of one run, and so of one environment, must have in common to share a build: everything that the policy
 * gives them. Undefined if the job must have a build of its own.
 */
export function buildGroup(given: StackSettings, purpose: ToolPurpose): string | undefined {
  if (!given.sharesBuilds) return undefined;
  const role = purpose === 'plan' ? given.planRole : given.applyRole;
  // Adds nothing by default, so that a job which an older version listed finds its list again.
  const machine = given.image || given.size ? [given.image ?? null, given.size ?? null] : [];
  return canonicalJson([role ?? null, given.env, given.secrets, given.clouds ?? null, ...machine]);
}
