/** Which pull requests get a preview, and for how long. */
import { sha256 } from '../json/sha256.ts';
import type { Policy, PolicyPlan, PreviewsPolicy } from '../model/config/policy.ts';
import type { WithheldPreview } from '../model/run/preview-state.ts';
import { planSpellings } from '../plan/plan-path.ts';
import type { PullRequest } from '../ports/code-host.ts';
import { matchesPaths } from './path-patterns.ts';
import { environmentPolicy } from './policy.ts';

export const previewLimits = (policy: Policy, environment: string): PreviewsPolicy =>
  environmentPolicy(policy, environment).previews ?? {};

export const limitsPreviews = ({ plans, environments }: Policy): boolean =>
  plans.some(({ paths }) => paths) || Object.values(environments).some(({ previews }) => previews);

/** GitHub ignores the case of a label's name. */
export const isRequiredLabel = ({ label }: PreviewsPolicy, name: string): boolean =>
  label?.toLowerCase() === name.toLowerCase();

/** Why `label` or `drafts` denies the pull request a preview, if one does. */
export function exclusionOf(rules: PreviewsPolicy, { labels = [], draft }: PullRequest): WithheldPreview | undefined {
  if (rules.label !== undefined && !labels.some((name) => isRequiredLabel(rules, name)))
    return { state: 'skipped', reason: 'label', label: rules.label };
  return rules.drafts === false && draft ? { state: 'skipped', reason: 'draft' } : undefined;
}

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

/** Changes when {@link concernsPlan} could decide otherwise for the same commit. */
export const pathRules = (plan: PolicyPlan | undefined, { base }: PullRequest): string =>
  fingerprint(plan?.path, plan?.paths, base);

const dayMs = 24 * 3_600_000;

/** How long before its removal a preview's comment warns. */
export const warningMs = (idleMs: number): number => Math.min(dayMs, idleMs / 4);
