/** Events other than a push that can create, keep or remove a preview (P13). */
import type { InboundEventOf } from '../../../../events/inbound-event.ts';
import { startPreviewCheck } from '../../../lifecycle/control/preview-check.ts';
import type { PreviewsPolicy } from '../../../model/config/policy.ts';
import { isSkippedForPaths } from '../../../model/run/preview-state.ts';
import { scopeName } from '../../../plan/scope.ts';
import { runsFor } from '../../../policy/policy.ts';
import { isRequiredLabel, previewLimits } from '../../../policy/previews.ts';
import type { PullRequest, Repository } from '../../../ports/code-host.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { listPreviews, type PreviewTarget, savePreview } from '../../../store/previews/preview-record.ts';
import { findPolicy } from '../../requests/policy.ts';
import { listScopeAddresses } from '../../requests/scopes.ts';
import { planOfScope } from '../../requests/stored-plans.ts';

type PullRequestEvent = InboundEventOf<'pull_request'>;

export const changesEligibility = ({ action }: PullRequestEvent): boolean =>
  ['labeled', 'unlabeled', 'ready_for_review', 'converted_to_draft'].includes(action);

function affects({ action, label }: PullRequestEvent, rules: PreviewsPolicy): boolean {
  if (action !== 'labeled' && action !== 'unlabeled') return rules.drafts === false;
  return label === undefined ? rules.label !== undefined : isRequiredLabel(rules, label);
}

const scopeOf = ({ defaultBranch }: Repository, { number, head }: PullRequest): string =>
  scopeName({ pullRequest: number, branch: head.branch, defaultBranch });

const atHead = ({ head }: PullRequest): Pick<PreviewTarget, 'commit' | 'branch'> => ({
  commit: head.sha,
  branch: head.branch,
});

/** Checks the previews whose rules mention the label or draft state that changed. */
export async function checkEligibility(
  ports: Ports,
  event: PullRequestEvent,
  repository: Repository,
  pull: PullRequest,
): Promise<void> {
  const { policy } = await findPolicy(ports, repository);
  if (!policy || !pull.open) return;
  const named = runsFor(policy, { kind: 'pull_request' });
  for (const address of await listScopeAddresses(ports, repository, scopeOf(repository, pull), named)) {
    const { environment, scope } = address;
    if (!affects(event, previewLimits(policy, environment))) continue;
    const plan = await planOfScope(ports, policy.plans, address);
    const target = { repository, plan, environment, scope, pullRequest: pull.number, ...atHead(pull) };
    await startPreviewCheck(ports, event.id, target, event.sender.login);
  }
}

/** Against another base branch, a pull request may change the paths of a plan that it did not concern before. */
export async function checkPathsAgain(
  ports: Ports,
  event: PullRequestEvent,
  repository: Repository,
  pull: PullRequest,
): Promise<void> {
  for (const { target, preview } of await listPreviews(ports.table, repository.id, scopeOf(repository, pull))) {
    if (pull.open && isSkippedForPaths(preview))
      await startPreviewCheck(ports, event.id, { ...target, repository, ...atHead(pull) }, event.sender.login);
  }
}

/**
 * Counts a retry as activity in all the pull request's previews, whichever plans it runs again.
 * @param at when the retry was requested, epoch ms.
 * @returns the previews that a retry can keep or bring back, at the pull request's head.
 */
export async function keepPreviews(
  ports: Ports,
  repository: Repository,
  pull: PullRequest,
  at: number,
): Promise<PreviewTarget[]> {
  const records = pull.open ? await listPreviews(ports.table, repository.id, scopeOf(repository, pull)) : [];
  for (const record of records) {
    // Without its idle period the old date no longer counts, and the sweep announces the new one.
    const { idleMs, ...kept } = record;
    if (idleMs !== undefined && record.activeAt < at) await savePreview(ports, record, { ...kept, activeAt: at });
  }
  return records
    .filter(({ preview }) => preview.state === 'active' || preview.state === 'expired')
    .map(({ target }) => ({ ...target, repository, ...atHead(pull) }));
}
