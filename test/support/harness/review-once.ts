/**
 * A repository with `approve_on_pull_request`: pull request 7, and the commits `one` to `three` on the default branch.
 */

import { submitChannelDecision } from '../../../shared/intake/requests/submit-decision.ts';
import type { Decision } from '../../../shared/model/approval/decision.ts';
import { hasRequest, type RunWithRequest } from '../../../shared/model/run/run.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import type { CodeHost, PullRequest, PullRequestRevision } from '../../../shared/ports/code-host.ts';
import { isoNow } from '../../../shared/time/timestamps.ts';
import { principalOf, throughAws } from './approvals.ts';
import { commitOf, type Harness, planOf, planPath, repository } from './harness.ts';

export const reviewedPull = 7;
const mainLine = ['one', 'two', 'three'].map(commitOf);

/** The revision is kept on the pull request, so that snapshots of the harness restore it. */
type RevisedPull = PullRequest & Partial<Pick<PullRequestRevision, 'resets' | 'mergedAt'>>;

export interface ReviewedRepository {
  /** Writes a commit's plan and the policy, and makes it the tip. Sends no event. */
  commit(name: string, changes: readonly object[], author?: string): void;
  /** Merges mona's pull request as commit `one`. Sends no event. */
  merge(by: string, changes: readonly object[]): void;
  /** Force-pushes away and back. Sends no event. */
  reset(): void;
}

/** ann, bob and mona may approve. The commit `head` is the pull request's. */
export function enableReviewOnce({ code, clock }: Harness, production: object = {}): ReviewedRepository {
  const approvers = ['ann', 'bob', 'mona'].map((github) => ({ github, aws: principalOf(github) }));
  const settings = { approvers, approve_on_pull_request: true, read_credentials: { EXAMPLE_TOKEN: 'READ_TOKEN' } };
  const environments = { production: { ...settings, ...production } };
  const policy = JSON.stringify({ version: 1, events: { pull_request: [] }, environments });
  const pull = (): RevisedPull => code.pulls.get(reviewedPull) as RevisedPull;
  const revise = (change: Partial<RevisedPull>): void => void code.pulls.set(reviewedPull, { ...pull(), ...change });
  const planAt = async (commit = ''): Promise<string> => String(await code.host.file(repository, planPath, commit));
  const host: Pick<CodeHost, 'commits' | 'pullRequestRevision' | 'treeId'> = {
    async commits(_repository, query) {
      const from = 'since' in query ? mainLine.indexOf(query.since) + 1 : 0;
      const listed = [];
      for (const sha of mainLine.slice(from, mainLine.indexOf(query.commit) + 1).reverse()) {
        const isSame = (await planAt(sha)) === (await planAt(mainLine[mainLine.indexOf(sha) - 1]));
        if (!('path' in query && isSame)) listed.push({ sha, subject: 'Change', authors: code.authors.get(sha) ?? [] });
      }
      return listed;
    },
    async pullRequestRevision() {
      const { head, open, resets = 0, mergedAt } = pull();
      return { head: head.sha, open, resets, ...(mergedAt !== undefined && { mergedAt }) };
    },
    // Every commit has other files.
    treeId: async (_repository, commit) => commit,
  };
  Object.assign(code.host, host);
  function commit(name: string, changes: readonly object[], ...authors: string[]): void {
    code.commit(commitOf(name), policyPath, policy);
    code.commit(commitOf(name), planPath, planOf(changes));
    code.authors.set(commitOf(name), authors);
    code.tips.set('main', commitOf(name));
  }
  code.commit(commitOf('base'), policyPath, policy);
  code.tips.set('main', commitOf('base'));
  return {
    commit: (name, changes, author = 'mona') => commit(name, changes, author),
    merge(by, changes) {
      commit('one', changes, 'mona', by);
      code.merged.set(commitOf('one'), reviewedPull);
      revise({ open: false, merged: true, mergedAt: clock.now() });
    },
    reset: () => revise({ resets: (pull().resets ?? 0) + 1 }),
  };
}

/** The newest run of a commit that has made a request. */
export const requestingRun = ({ memory }: Harness, commit: string): RunWithRequest | undefined =>
  memory
    .each()
    .flatMap((item) => (item['item'] === 'run' && item['commit'] === commitOf(commit) ? [decodeRun(item)] : []))
    .filter(hasRequest)
    .sort((one, other) => one.request.startedAt.localeCompare(other.request.startedAt))
    .at(-1);

/** Decides as a channel does once it has found the request open. Returns whether the decision was recorded. */
export async function decideOn(
  harness: Harness,
  run: RunWithRequest,
  login: string,
  verdict: Decision['verdict'],
): Promise<boolean> {
  const decision = { verdict, person: throughAws(login), at: isoNow(harness.clock) };
  return 'verdict' in (await submitChannelDecision(harness.world(), run, run.approval.request, decision));
}
