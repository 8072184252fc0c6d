/** Which pull requests get a preview, and for how long. */
import { sha256 } from '../json/sha256.ts';
import type { Policy, PolicyPlan, PreviewsPolicy } from '../model/config/policy.ts';
import type { SkippedPreview } from '../model/run/preview-state.ts';
import { planSpellings } from '../plan/plan-path.ts';
import type { PullRequest } from '../ports/code-host.ts';
import { matchesPaths } from './path-patterns.ts';
import { environmentPolicy } from './policy.ts';
import { nextOpening } from './windows.ts';

export const previewLimits = (policy: Policy, environment: string): PreviewsPolicy =>
  environmentPolicy(policy, environment).previews ?? {};

export const limitsPreviews = ({ plans, environments }: Policy): boolean =>
  plans.some(({ paths }) => paths) || Object.values(environments).some(({ previews }) => previews);

/** GitHub ignores the case of a label's name. */
export const isRequiredLabel = ({ label }: PreviewsPolicy, name: string): boolean =>
  label?.toLowerCase() === name.toLowerCase();

/** Each of `label` and `drafts` that denies the pull request a preview. */
export function exclusionsOf(rules: PreviewsPolicy, { labels = [], draft }: PullRequest): SkippedPreview[] {
  const found: SkippedPreview[] = [];
  if (rules.label !== undefined && !labels.some((name) => isRequiredLabel(rules, name)))
    found.push({ state: 'skipped', reason: 'label', label: rules.label });
  if (rules.drafts === false && draft) found.push({ state: 'skipped', reason: 'draft' });
  return found;
}

export const exclusionOf = (rules: PreviewsPolicy, pull: PullRequest): SkippedPreview | undefined =>
  exclusionsOf(rules, pull)[0];

/** @param files every path that the pull request changes, or undefined if they are not all known. */
export function concernsPlan({ path, paths }: PolicyPlan, files: readonly string[] | undefined): boolean {
  if (!paths) return true;
  // mutation-point: preview.unknown-files
  if (!files) return true;
  return files.some((file) => matchesPaths([...paths, ...planSpellings(path)], file));
}

const fingerprint = (...parts: unknown[]): string => sha256(JSON.stringify(parts)).slice(0, 16);

/** Changes when {@link exclusionOf} could decide otherwise for the same pull request. */
export const exclusionRules = ({ label, drafts = true }: PreviewsPolicy): string =>
  fingerprint(label?.toLowerCase(), drafts);

/** Changes when {@link concernsPlan} could decide otherwise for the same commit. Undefined without `paths`. */
export const pathRules = (plan: PolicyPlan | undefined, { base }: PullRequest): string | undefined =>
  plan?.paths && fingerprint(plan.path, plan.paths, base);

/** When an apply that is requested now can start. Waiting for the release window does not count as idling. */
export const activityAt = (policy: Policy, environment: string, now: number): number =>
  nextOpening([environmentPolicy(policy, environment).windows ?? []], now) ?? now;

const dayMs = 24 * 3_600_000;

/** How long before its removal a preview's comment warns. */
export const warningMs = (idleMs: number): number => Math.min(dayMs, idleMs / 4);

/** Stands in for a pull request that cannot be looked up. It meets `label` and `drafts`, so they remove nothing. */
export const assumedPullRequest = (
  number: number,
  sha: string,
  branch: string,
  { label }: PreviewsPolicy,
): PullRequest => ({
  number,
  open: true,
  head: { sha, branch, fork: false },
  ...(label !== undefined && { labels: [label] }),
});
