import { latestChecks } from '../../../infra/simulator/github/checks.ts';
import type { Delivery } from '../../../infra/simulator/github/deliver.ts';
import type { CheckRun, Comment, Repository } from '../../../infra/simulator/github/state.ts';
import type { WebhookInput, WebhookKind } from '../../../infra/simulator/github/webhook.ts';
import type { VercelVariable } from '../../../infra/simulator/vercel/state.ts';
import type { LoggedWrite } from '../../../infra/simulator/wire/log.ts';
import type { LedgerLine } from '../../../shared/model/ledger/entry.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { readLease } from '../../../shared/store/lease/lease.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { check, checkEqual, DemoFailed } from '../context/chapter.ts';
import type { DemoContext, Pull } from '../context/context.ts';
import { isAfterMerge, leasePorts, providerWrites, scopeOf, reportOf as storedReport } from '../harness/queries.ts';
import { advanceUntil } from '../harness/until.ts';

/** User actions and queries shared by the demo's chapters. */

/** Contents by path. */
export type Files = Readonly<Record<string, string>>;

export const repositoryOf = ({ harness }: DemoContext): Repository | undefined =>
  harness.sim.state().github.repositories[0];

/** Builds a webhook from the simulated GitHub's state and delivers it, signed. */
export function sendWebhook<Kind extends WebhookKind>(
  { harness: { sim, webhookUrl, webhookSecret } }: DemoContext,
  kind: Kind,
  input: WebhookInput[Kind],
): Promise<Delivery> {
  return sim.control.deliver(webhookUrl, sim.control.webhook(kind, input), webhookSecret);
}

/** Pushes a branch, opens a pull request if it has none, and delivers the webhook. */
export async function push(context: DemoContext, branch: string, title: string, files: Files): Promise<Pull> {
  const { control } = context.harness.sim;
  const known = context.pulls.get(branch);
  const { sha } = control.edit('github.push', { branch, files, message: title });
  const number = known?.number ?? control.edit('github.open', { branch, title }).number;
  const pull = { number, branch, sha, title: known?.title ?? title };
  context.pulls.set(branch, pull);
  const delivery = known
    ? await sendWebhook(context, 'pull_request.synchronize', { number, before: known.sha })
    : await sendWebhook(context, 'pull_request.opened', { number });
  check(delivery.status === 202, 'the webhook handler accepts a signed delivery', delivery);
  return pull;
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

/** Checks that a line failed its run with this code, and returns the message. */
export function failureOf(report: RunReport, run: Run, line: string, code: string, sentence: string): string {
  const problem = report.lines.find(({ id }) => id === line)?.problem;
  check(run.outcome === 'failed' && problem?.code === code, sentence, statuses(report));
  return problem.message;
}

export const ledgerOf = (context: DemoContext, pull: Pull): Promise<LedgerLine[]> =>
  readLedger(context.harness.table, scopeOf(pull));

export const readScopeLease = ({ harness }: DemoContext, scope: string) => readLease(leasePorts(harness), scope);

export const leaseOf = (context: DemoContext, pull: Pull) => readScopeLease(context, scopeOf(pull));

export const commentsOf = (context: DemoContext, pull: Pull): Comment[] =>
  (repositoryOf(context)?.comments ?? []).filter((comment) => comment.issue === pull.number);

/** A commit's checks, excluding the merge preview. */
export const checksOf = (context: DemoContext, sha: string): CheckRun[] =>
  latestChecks(repositoryOf(context)?.checks).filter((one) => one.sha === sha && !isAfterMerge(one));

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

export function checkNoWrites(context: DemoContext, since: number, sentence: string): void {
  checkEqual(writesSince(context, since), [], sentence);
}

/** The Neon branches of a pull request's preview. */
export const branchesOf = (context: DemoContext, { number }: Pull): string[] =>
  branchNames(context).filter((name) => name.endsWith(`/pr-${number}`));

/** The values of the matching Vercel variables, by key. */
export function variablesWhere(context: DemoContext, which: (one: VercelVariable) => boolean): Record<string, string> {
  const variables = context.harness.sim.state().vercel.projects[0]?.variables ?? [];
  return Object.fromEntries(variables.filter(which).map(({ key, value }) => [key, value]));
}

export const variablesOf = (context: DemoContext, branch: string): Record<string, string> =>
  variablesWhere(context, ({ gitBranch }) => gitBranch === branch);

export const redirects = (context: DemoContext): string[] =>
  context.harness.sim.state().clerk.redirects.map((redirect) => redirect.url);

export const short = (sha: string): string => sha.slice(0, 7);
