/** Helpers for approvers and their decisions. */

import type { Decision, Person } from '../../../shared/model/approval/decision.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../../shared/model/run/run-approval.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import type { Repository } from '../../../shared/ports/code-host.ts';
import { recordDecision } from '../../../shared/store/approvals/decision.ts';
import { commitOf, type Harness, maintainer } from './harness.ts';

export const principalOf = (login: string): string => `arn:aws:iam::123456789012:user/${login}`;

/** A GitHub user authenticated through AWS. */
export const throughAws = (login: string, principal = principalOf(login)): Person => ({
  name: login,
  through: 'aws',
  principal,
});

export const localUser: Person = { name: 'kim', through: 'machine' };

/** Who decides unless a test names somebody. */
const approverOf = ({ mode }: Harness): Person => (mode === 'local' ? localUser : maintainer);

/** Commits a policy that maps `logins` to IAM users and sets the production approvers. */
export function configureApprovers(
  harness: Harness,
  logins: readonly string[],
  production?: readonly string[],
  required = 1,
): void {
  const listed = (names: readonly string[]) => names.map((github) => ({ github, aws: principalOf(github) }));
  const environments = {
    staging: { approvers: listed(logins) },
    ...(production ? { production: { approvers: listed(production), required } } : {}),
  };
  putPolicy(harness, JSON.stringify({ version: 1, environments }));
}

let written = 0;

/** Commits a policy file to the default branch. */
export function putPolicy(harness: Harness, text: string): void {
  const tip = commitOf(`policy ${++written}`);
  harness.code.commit(tip, policyPath, text);
  harness.code.tips.set('main', tip);
}

/** Gives the commits the default branch's policy, and makes the last one its tip. Rules allow no other commit. */
export async function mergeCommits(harness: Harness, ...commits: readonly string[]): Promise<void> {
  const { code } = harness;
  const policy = await code.host.file(code.installed[0] as Repository, policyPath, code.tips.get('main') ?? '');
  for (const commit of commits) {
    code.commit(commitOf(commit), policyPath, String(policy));
    code.tips.set('main', commitOf(commit));
  }
}

export async function runAwaitingApproval(
  harness: Harness,
  changes: readonly object[],
  commit = 'one',
  more: object = {},
): Promise<Run> {
  harness.pull(7, commit, changes);
  const id = await harness.command({ commit, environment: 'production', scope: 'main', ...more });
  await harness.quiet();
  return harness.run(id);
}

/** Records a decision without waking the run. */
export async function writeDecision(
  harness: Harness,
  run: Run,
  verdict: Decision['verdict'],
  person: Person = approverOf(harness),
): Promise<void> {
  const { q, digest } = run.approval.request as RequestedApproval;
  const at = new Date(harness.clock.now()).toISOString();
  // Bypass fault injection.
  const writer = { table: harness.memory.table, ids: harness.world().ids };
  await recordDecision(writer, { q, digest, run: run.id }, { verdict, person, at });
}

export const wake = (harness: Harness, run: Run): Promise<void> =>
  harness.queues.queues.control({ format: 1, run: run.id, group: run.repository.id });

/** Records a decision, wakes the run and drains the queues. */
export async function answer(
  harness: Harness,
  run: Run,
  verdict: Decision['verdict'] = 'approve',
  person: Person = approverOf(harness),
): Promise<Run> {
  await writeDecision(harness, run, verdict, person);
  await wake(harness, run);
  await harness.quiet();
  return harness.run(run.id);
}
