import { latestChecks } from '../../../infra/simulator/github/checks.ts';
import type { Delivery } from '../../../infra/simulator/github/deliver.ts';
import type { CheckRun, Comment } from '../../../infra/simulator/github/state.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { LoggedWrite } from '../../../infra/simulator/wire/log.ts';
import type { LedgerLine } from '../../../shared/model/ledger/entry.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { ulids } from '../../../shared/platform/ids.ts';
import { readLease } from '../../../shared/store/lease/lease.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { scopeKey } from '../../../shared/table/keys.ts';
import { advanceUntil } from '../until.ts';
import { check, StoryFailed } from './expect.ts';
import type { Pull, StoryWorld } from './world.ts';

/** User actions and queries shared by the demo's chapters. */

/** Pushes a branch, opens a pull request if it has none, and delivers the webhook. */
export async function push(
  world: StoryWorld,
  branch: string,
  title: string,
  files: Readonly<Record<string, string>>,
): Promise<{ pull: Pull; delivery: Delivery }> {
  const { control } = world.house.sim;
  const known = world.pulls.get(branch);
  const { sha } = control.edit('github.push', { branch, files: { ...files }, message: title });
  const number = known?.number ?? control.edit('github.open', { branch, title }).number;
  const pull = { number, branch, sha, title: known?.title ?? title };
  world.pulls.set(branch, pull);
  const hook = known ? control.webhook('pull_request.synchronize', { number, before: known.sha }) : control.webhook('pull_request.opened', { number });
  const delivery = await control.deliver(world.house.webhookUrl, hook, world.house.webhookSecret);
  check(delivery.status === 202, 'the webhook handler accepts a signed delivery', delivery);
  return { pull, delivery };
}

export function pullOf(world: StoryWorld, branch: string): Pull {
  const pull = world.pulls.get(branch);
  if (!pull) throw new StoryFailed(`the demo has no pull request for ${branch} yet`);
  return pull;
}

export const scopeOf = (pull: Pull): string =>
  scopeKey({ repository: String(demo.repositoryId), plan: 'main', environment: 'preview', scope: `pr-${pull.number}` });

/** Waits until a commit's newest run satisfies `when`; by default, until it is paused or finished. */
export const runOf = (world: StoryWorld, commit: string, when?: (run: Run) => boolean): Promise<Run> => world.house.runOf(commit, when);

/** Resolves when a fake provider holds a request. */
export async function untilHeld({ house }: StoryWorld, what: string): Promise<void> {
  await advanceUntil(house.stack, what, () => house.sim.control.held() || undefined);
}

export async function reportOf(world: StoryWorld, run: Run): Promise<RunReport> {
  const object = run.report === undefined ? undefined : await world.house.objects.get(run.report);
  check(object !== undefined, `run ${run.id} has a stored report`);
  return JSON.parse(object.body) as RunReport;
}

/** Status of each line, by id. */
export const statuses = (report: RunReport): Record<string, string> => Object.fromEntries(report.lines.map((line) => [line.id, line.status]));

export const ledgerOf = (world: StoryWorld, pull: Pull): Promise<LedgerLine[]> => readLedger(world.house.table, scopeOf(pull));

export const readScopeLease = ({ house: { table } }: StoryWorld, scope: string) =>
  readLease({ table, ids: ulids(), clock: systemClock, timing: { leaseTtl: 0, skew: 0 } }, scope);

export const leaseOf = (world: StoryWorld, pull: Pull) => readScopeLease(world, scopeOf(pull));

export const commentsOf = (world: StoryWorld, pull: Pull): Comment[] =>
  (world.house.sim.state().github.repositories[0]?.comments ?? []).filter((comment) => comment.issue === pull.number);

/** A commit's checks, excluding the merge preview. */
export const checksOf = (world: StoryWorld, sha: string): CheckRun[] =>
  latestChecks(world.house.sim.state().github.repositories[0]?.checks).filter((one) => one.sha === sha && !one.name.endsWith(' after merge'));

/** The one comment of a pull request. */
export function commentOf(world: StoryWorld, pull: Pull): string {
  const comments = commentsOf(world, pull);
  check(comments.length === 1, `pull request #${pull.number} has exactly one comment`, comments.length);
  return (comments[0] as Comment).body;
}

/** Sequence number of the simulator's latest request. */
export const mark = (world: StoryWorld): number => world.house.sim.requests().at(-1)?.at ?? 0;

/** Provider writes after the given request, excluding GitHub. */
export const writesSince = (world: StoryWorld, since: number): LoggedWrite[] =>
  world.house.sim.writes({ since }).filter((write) => write.provider !== 'github');

export const branchNames = (world: StoryWorld): string[] => (world.house.sim.state().neon.projects[0]?.branches ?? []).map((branch) => branch.name);

export const variablesOf = (world: StoryWorld, branch: string): Record<string, string> =>
  Object.fromEntries(
    (world.house.sim.state().vercel.projects[0]?.variables ?? []).filter((one) => one.gitBranch === branch).map((one) => [one.key, one.value]),
  );

export const redirects = (world: StoryWorld): string[] => world.house.sim.state().clerk.redirects.map((redirect) => redirect.url);

export const short = (sha: string): string => sha.slice(0, 7);
