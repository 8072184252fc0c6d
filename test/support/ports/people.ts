/** Helpers for approvers and their decisions. */

import type { Decision, Person } from '../../../shared/model/approval/decision.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { policyPath } from '../../../shared/policy/policy-file.ts';
import { recordDecision } from '../../../shared/store/approvals/decision.ts';
import { commitOf, type Workbench } from './workbench.ts';

export const principalOf = (login: string): string => `arn:aws:iam::123456789012:user/${login}`;

/** A GitHub user authenticated through AWS. */
export const throughAws = (login: string, principal = principalOf(login)): Person => ({ name: login, through: 'aws', principal });

export const atMachine: Person = { name: 'kim', through: 'machine' };

/** Commits a policy that maps `logins` to IAM users and sets the production approvers. */
export function knowPeople(bench: Workbench, logins: readonly string[], production?: readonly string[], required = 1): void {
  const listed = (names: readonly string[]) => names.map((github) => ({ github, aws: principalOf(github) }));
  const environments = { staging: { approvers: listed(logins) }, ...(production ? { production: { approvers: listed(production), required } } : {}) };
  putPolicy(bench, JSON.stringify({ version: 1, environments }));
}

let written = 0;

/** Commits a policy file to the default branch. */
export function putPolicy(bench: Workbench, text: string): void {
  const tip = commitOf(`policy ${++written}`);
  bench.code.commit(tip, policyPath, text);
  bench.code.tips.set('main', tip);
}

export async function askedRun(bench: Workbench, changes: readonly object[], commit = 'one', more: object = {}): Promise<Run> {
  bench.pull(7, commit, changes);
  const id = await bench.command({ commit, environment: 'production', scope: 'main', ...more });
  await bench.quiet();
  return bench.run(id);
}

/** Records a decision without waking the run. */
export async function writeAnswer(bench: Workbench, run: Run, verdict: Decision['verdict'], person: Person = atMachine): Promise<void> {
  const { q, digest } = run.question as NonNullable<Run['question']>;
  const at = new Date(bench.clock.now()).toISOString();
  // Bypass fault injection.
  const writer = { table: bench.memory.table, ids: bench.world().ids };
  await recordDecision(writer, { q, digest, run: run.id }, { verdict, person, at });
}

export const wake = (bench: Workbench, run: Run): Promise<void> => bench.queues.queues.control({ format: 1, run: run.id, group: run.repository.id });

/** Records a decision, wakes the run and drains the queues. */
export async function answer(bench: Workbench, run: Run, verdict: Decision['verdict'] = 'approve', person: Person = atMachine): Promise<Run> {
  await writeAnswer(bench, run, verdict, person);
  await wake(bench, run);
  await bench.quiet();
  return bench.run(run.id);
}
