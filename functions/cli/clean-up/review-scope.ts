/** Decides what the clean-up should do with one scope. Writes nothing: a removal decides again under its lease. */

import { planOfScope } from '../../../shared/intake/requests/stored-plans.ts';
import { reviewActivePreview } from '../../../shared/intake/schedule/active-preview.ts';
import { touchesProtectedEnvironment } from '../../../shared/intake/schedule/clean-up.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import { isWithheld } from '../../../shared/model/run/preview-state.ts';
import type { PurposeOf } from '../../../shared/model/run/purpose/purpose.ts';
import type { Run, RunTarget } from '../../../shared/model/run/run.ts';
import { scopeOwner } from '../../../shared/plan/scope.ts';
import { gitIn } from '../../../shared/platform/git/git.ts';
import { assumedPullRequest, exclusionOf, previewLimits } from '../../../shared/policy/previews.ts';
import type { CodeHost, PullRequest } from '../../../shared/ports/code-host.ts';
import { findActiveFreeze } from '../../../shared/store/freezes/active-freeze.ts';
import { type Head, readHead } from '../../../shared/store/ledger/head.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { listPreviews, type PreviewRecord, type StoredPreview } from '../../../shared/store/previews/preview-record.ts';
import { readIntactRun } from '../../../shared/store/runs/run-store.ts';
import { type ScopeAddress, scopeKey } from '../../../shared/table/keys.ts';
import { formatUtc } from '../../../shared/time/timestamps.ts';
import type { Store } from '../../queries/reader.ts';
import { fetchedTip } from '../backends/local/workers/runner-host.ts';
import type { Checkout } from '../checkout/release.ts';

export interface Review extends Checkout {
  readonly ports: Store & { readonly codeHost: CodeHost };
  readonly policy: Policy;
}

export type RemovalReason = 'closed' | 'expired' | 'excluded' | 'failed-removal' | 'lost';
export type KeepReason = 'active' | 'unknown' | 'branch' | 'protected' | 'frozen' | 'running';

export interface Removal {
  readonly reason: RemovalReason;
  readonly message: string;
  readonly run: RunTarget & { readonly purpose: PurposeOf<'clean-up' | 'repeat-destroy' | 'preview-check'> };
  /** An earlier removal that failed, and that this one replaces. */
  readonly failed?: Run | undefined;
}

export interface Keeping {
  readonly reason: KeepReason;
  readonly message: string;
  /** A new date of expiry to store, and the record that it replaces. */
  readonly save?: { readonly known: StoredPreview | undefined; readonly next: PreviewRecord };
}

interface ScopeFacts {
  readonly target: RunTarget;
  readonly head: Head;
  readonly pull: PullRequest | undefined;
}

/** Undefined if the scope has nothing to remove. @throws LockkeeperError CODE_HOST if the host does not answer. */
export async function reviewScope(review: Review, address: ScopeAddress): Promise<Removal | Keeping | undefined> {
  const { ports, policy, repository } = review;
  const head = await readHead(ports.table, scopeKey(address));
  const ledger = (await readLedger(ports.table, scopeKey(address))).filter(({ entries }) => entries.length > 0);
  const owner = scopeOwner(address.scope);
  if (!head || typeof owner !== 'object' || (ledger.length === 0 && head.openRuns.length === 0)) return undefined;
  // mutation-point: clean-up.protected-scope
  if (touchesProtectedEnvironment(policy, address, ledger))
    return { reason: 'protected', message: 'It has resources in a protected environment, which need approval.' };

  const pull = 'pullRequest' in owner ? await ports.codeHost.pullRequest(repository, owner.pullRequest) : undefined;
  const lastId = head.tombstone?.run ?? head.settled?.run;
  const last = lastId === undefined ? undefined : await readIntactRun(ports.table, lastId);
  const target: RunTarget = {
    repository,
    plan: await planOfScope(ports, policy.plans, address),
    environment: address.environment,
    scope: address.scope,
    commit: pull?.head.sha ?? head.history.at(-1)?.sha ?? last?.commit ?? '0'.repeat(40),
    branch: pull?.head.branch ?? last?.branch ?? address.scope,
    ...owner,
  };
  const failed = head.tombstone && last?.outcome === 'failed' ? last : undefined;
  // mutation-point: clean-up.closed-only
  if (pull && !pull.open) {
    const message = `It is ${pull.merged ? 'merged' : 'closed'}.`;
    return { reason: 'closed', message, run: { ...target, purpose: { name: 'clean-up' } }, failed };
  }
  if (await findActiveFreeze(ports, { ...target, settings: {} }))
    return { reason: 'frozen', message: `Environment ${address.environment} is frozen.` };
  const isPushed = pull && ![failed?.commit, head.history.at(-1)?.sha].includes(pull.head.sha);
  if (failed && !isPushed) {
    const run = { ...target, purpose: { name: 'repeat-destroy' } } as const;
    return { reason: 'failed-removal', message: `Run ${failed.id.slice(0, 12)} failed to remove it.`, run, failed };
  }
  if ('branch' in owner) return { reason: 'branch', message: 'It belongs to a branch, so only a destroy removes it.' };
  return reviewOpen(review, owner.pullRequest, { target, head, pull });
}

async function reviewOpen(review: Review, number: number, facts: ScopeFacts): Promise<Removal | Keeping> {
  const { ports, policy, repository, folder } = review;
  const { environment, scope, plan } = facts.target;
  const rules = previewLimits(policy, environment);
  const records = await listPreviews(ports.table, repository.id, scope, environment);
  const known = records.find((record) => record.target.plan.name === plan.name);
  const { commit, branch } = known?.target ?? facts.target;
  const pull =
    facts.pull ?? assumedPullRequest(number, (await fetchedTip(gitIn(folder), branch)) ?? commit, branch, rules);
  const target = { ...facts.target, pullRequest: number, commit: pull.head.sha, branch: pull.head.branch };
  const state = facts.pull
    ? ({ reason: 'active', message: 'It is open.' } as const)
    : ({ reason: 'unknown', message: 'This job has no token to ask whether it is closed.' } as const);
  const run = { ...target, purpose: { name: 'preview-check' } } as const;
  if (isWithheld(known?.preview))
    return commit === target.commit
      ? { reason: 'failed-removal', message: 'Its removal was interrupted.', run }
      : state;

  const listed = policy.plans.find(({ name }) => name === plan.name);
  const next = await reviewActivePreview(ports, { policy, plan: listed, pull, target, known });
  if (next === 'remove') {
    const excluded = exclusionOf(rules, pull);
    if (!excluded) return { reason: 'expired', message: `It has been idle since ${idleSince(known)}.`, run };
    return { reason: 'excluded', message: excluded.reason === 'draft' ? 'It is a draft.' : 'It lacks the label.', run };
  }
  const { preview } = (next === 'unchanged' ? known : next) ?? {};
  const expiry = preview?.state === 'active' && preview.expiresAt;
  return {
    ...state,
    ...(expiry && { message: `${state.message} It expires after ${formatUtc(expiry)}.` }),
    ...(next !== 'unchanged' && { save: { known, next } }),
  };
}

const idleSince = (known: PreviewRecord | undefined): string => formatUtc(known?.activeAt ?? 0);
