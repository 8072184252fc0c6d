/**
 * Keeps the comment's sections for protected environments true, whichever job writes. Each is valid only for the
 * pull request's head, and an environment that has no plan says so.
 */

import { registry } from '../../../shared/adapters/registry.ts';
import { orUndefined } from '../../../shared/errors/error.ts';
import { activateLines } from '../../../shared/plan/activate.ts';
import { planSpellings } from '../../../shared/plan/plan-path.ts';
import { gitCodeHost } from '../../../shared/platform/git/code-host.ts';
import { environmentPolicy, isProtected } from '../../../shared/policy/policy.ts';
import type { PullRequest } from '../../../shared/ports/code-host.ts';
import { type MergeNotice, renderMergeNotice } from '../../../shared/render/github/merge-section.ts';
import { loadPolicy } from '../../../shared/store/repositories/load-policy.ts';
import { readPlanFile } from '../checkout/project/plan-file.ts';
import { isFile } from '../checkout/project/plan-name.ts';
import { placeholderRelease, resolveCheckout } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import { isPlanning, type Label, type Section } from './comment-sections.ts';
import { notEnabled } from './merge-text.ts';

/** A plan that the merge would release to a protected environment. */
export interface MergeSubject {
  readonly environment: string;
  readonly plan: string;
  readonly path: string;
  /** Whether the workflow plans it. */
  readonly hasJob: boolean;
}

/** From the default branch's policy and the checkout's plans. Empty if the job has no checkout or no valid policy. */
export async function mergeSubjects({
  cwd,
  environment: variables,
}: Pick<Context, 'cwd' | 'environment'>): Promise<MergeSubject[]> {
  const { folder, repository } = await resolveCheckout(cwd, variables);
  const policy = await loadPolicy({ codeHost: gitCodeHost(folder) }, repository).catch(() => undefined);
  if (!policy) return [];
  return policy.plans.flatMap(({ name, path: listed, events }) => {
    const path = planSpellings(listed).find((one) => isFile(folder, one));
    if (path === undefined) return [];
    return events.push
      .filter((environment) => isProtected(policy, environment) && mayHaveLines(folder, path, environment))
      .map((environment) => ({
        ...{ environment, plan: name, path },
        hasJob: environmentPolicy(policy, environment).plansInCi === true,
      }));
  });
}

/** A plan that cannot be read may have some. */
const mayHaveLines = (folder: string, path: string, environment: string): boolean =>
  orUndefined(() => {
    const { plan } = readPlanFile(folder, path);
    const release = placeholderRelease(environment, {});
    return plan.environments.includes(environment) && activateLines(plan, release, registry).length > 0;
  }) ?? true;

/** A section that any job may write. Every report of a job is later. */
function placeholder(subject: Omit<MergeSubject, 'hasJob'>, commit: string, notice: MergeNotice): Section {
  const { text, environment, ...merge } = renderMergeNotice({ ...subject, commit }, notice);
  return { label: { environment, path: subject.path, job: 0, at: 0, merge }, text };
}

/** Whether a section may be shown for the pull request as it is now. No job plans a closed one. */
export const isCurrent = (label: Label, pull: PullRequest | undefined): boolean =>
  !label.merge || !pull || (label.merge.commit === pull.head.sha && (pull.open || !isPlanning(label)));

/** Replaces a section that is not current, and returns any other as it is. */
export function withdrawn(section: Section, pull: PullRequest | undefined): Section {
  const { label } = section;
  if (!label.merge || !pull || isCurrent(label, pull)) return section;
  const notice: MergeNotice = pull.open ? { is: 'planning' } : { is: 'closed', isMerged: pull.merged === true };
  return placeholder({ ...label, plan: label.merge.plan }, pull.head.sha, notice);
}

/** Gives each subject a section. One without a job loses the plan that it had before the policy changed. */
export function withPlaceholders(
  sections: readonly Section[],
  subjects: readonly MergeSubject[],
  commit: string,
): Section[] {
  const isOf = ({ environment, path }: MergeSubject, { label }: Section): boolean =>
    label.environment === environment && label.path === path;
  const kept = sections.filter(
    (section) => !section.label.merge || !subjects.some((subject) => !subject.hasJob && isOf(subject, section)),
  );
  const added = subjects
    .filter((subject) => !kept.some((section) => isOf(subject, section)))
    .map((subject) => placeholder(subject, commit, subject.hasJob ? { is: 'planning' } : notEnabled));
  return [...kept, ...added];
}
