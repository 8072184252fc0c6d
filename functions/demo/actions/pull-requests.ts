import { latestChecks } from '../../../infra/simulator/github/checks.ts';
import type { Delivery } from '../../../infra/simulator/github/deliver.ts';
import type { CheckRun, Comment } from '../../../infra/simulator/github/state.ts';
import type { LoggedWrite } from '../../../infra/simulator/wire/log.ts';
import type { LedgerLine } from '../../../shared/model/ledger/entry.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { readLease } from '../../../shared/store/lease/lease.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { check, DemoFailed } from '../context/chapter.ts';
import type { DemoContext, Pull } from '../context/context.ts';
import { isAfterMerge, leasePorts, providerWrites, scopeOf, reportOf as storedReport } from '../harness/queries.ts';
import { advanceUntil } from '../harness/until.ts';

/** User actions and queries shared by the demo's chapters. */

/** Pushes a branch, opens a pull request if it has none, and delivers the webhook. */
export async function push(
  context: DemoContext,
  branch: string,
  title: string,
  files: Readonly<Record<string, string>>,
): Promise<{ pull: Pull; delivery: Delivery }> {
  const { control } = context.harness.sim;
  const known = context.pulls.get(branch);
  const { sha } = control.edit('github.push', { branch, files: { ...files }, message: title });
  const number = known?.number ?? control.edit('github.open', { branch, title }).number;
  const pull = { number, branch, sha, title: known?.title ?? title };
  context.pulls.set(branch, pull);
  const hook = known
    ? control.webhook('pull_request.synchronize', { number, before: known.sha })
    : control.webhook('pull_request.opened', { number });
  const delivery = await control.deliver(context.harness.webhookUrl, hook, context.harness.webhookSecret);
  check(delivery.status === 202, 'the webhook handler accepts a signed delivery', delivery);
  return { pull, delivery };
}

export function pullOf(context: DemoContext, branch: string): Pull {
  const pull = context.pulls.get(branch);
  if (!pull) throw new DemoFailed(`the demo has no pull request for ${branch} yet`);
  return pull;
}

/** Waits until a commit's newest run satisfies `when`; by default, until it is paused or finished. */
export const runOf = (context: DemoContext, commit: string, when?: (run: Run) => boolean): Promise<Run> =>
  context.harness.runOf(commit, when);

/** Resolves when a fake provider holds a request. */
export async function untilHeld({ harness }: DemoContext, what: string): Promise<void> {
  await advanceUntil(harness.emulator, what, () => harness.sim.control.held() || undefined);
}

export const reportOf = (context: DemoContext, run: Run): Promise<RunReport> => storedReport(context.harness, run);

/** Status of each line, by id. */
export const statuses = (report: RunReport): Record<string, string> =>
  Object.fromEntries(report.lines.map((line) => [line.id, line.status]));

export const ledgerOf = (context: DemoContext, pull: Pull): Promise<LedgerLine[]> =>
  readLedger(context.harness.table, scopeOf(pull));

export const readScopeLease = ({ harness }: DemoContext, scope: string) => readLease(leasePorts(harness), scope);

export const leaseOf = (context: DemoContext, pull: Pull) => readScopeLease(context, scopeOf(pull));

export const commentsOf = (context: DemoContext, pull: Pull): Comment[] =>
  (context.harness.sim.state().github.repositories[0]?.comments ?? []).filter(
    (comment) => comment.issue === pull.number,
  );

/** A commit's checks, excluding the merge preview. */
export const checksOf = (context: DemoContext, sha: string): CheckRun[] =>
  latestChecks(context.harness.sim.state().github.repositories[0]?.checks).filter(
    (one) => one.sha === sha && !isAfterMerge(one),
  );

/** The one comment of a pull request. */
export function commentOf(context: DemoContext, pull: Pull): string {
  const comments = commentsOf(context, pull);
  check(comments.length === 1, `pull request #${pull.number} has exactly one comment`, comments.length);
  return (comments[0] as Comment).body;
}

/** Sequence number of the simulator's latest request. */
export const mark = (context: DemoContext): number => context.harness.sim.requests().at(-1)?.at ?? 0;

/** Provider writes after the given request, excluding GitHub. */
export const writesSince = (context: DemoContext, since: number): LoggedWrite[] =>
  providerWrites(context.harness, since);

export const branchNames = (context: DemoContext): string[] =>
  (context.harness.sim.state().neon.projects[0]?.branches ?? []).map((branch) => branch.name);

export const variablesOf = (context: DemoContext, branch: string): Record<string, string> =>
  Object.fromEntries(
    (context.harness.sim.state().vercel.projects[0]?.variables ?? [])
      .filter((one) => one.gitBranch === branch)
      .map((one) => [one.key, one.value]),
  );

export const redirects = (context: DemoContext): string[] =>
  context.harness.sim.state().clerk.redirects.map((redirect) => redirect.url);

export const short = (sha: string): string => sha.slice(0, 7);
