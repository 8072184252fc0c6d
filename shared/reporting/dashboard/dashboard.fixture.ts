import { commitOf, createHarness, type Harness, planOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import { parseCheckboxes } from '../../model/dashboard/marker.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { type IssueItem, issueItemOf } from '../../store/dashboard/issue-item.ts';
import type { Row } from '../../store/dashboard/row.ts';

/** A harness with a dashboard. Pushes deploy to `production` and to the unprotected `staging`. */
export function harnessWithDashboard(staging = '{}'): Harness {
  const bench = createHarness('deployed');
  enableDashboard(bench, staging);
  return bench;
}

export const enableDashboard = (bench: Harness, staging = '{}'): void => setPolicy(bench, staging);

/** Sets the policy for the default branch and for later pushes. */
export function setPolicy(bench: Harness, staging: string, dashboard = '{enabled: true}'): void {
  policies.set(bench, `version: 1\nevents: {push: [staging]}\nenvironments: {staging: ${staging}}\ndashboard: ${dashboard}\n`);
  const tip = bench.code.tips.get('main') ?? commitOf('base');
  bench.code.tips.set('main', tip);
  bench.code.commit(tip, 'lockkeeper.yaml', policies.get(bench) ?? '');
}
const policies = new WeakMap<Harness, string>();

/** Pushes a commit and drains the queues. */
export async function pushed(bench: Harness, commit: string, changes: readonly object[]): Promise<void> {
  bench.clock.advance(1000);
  bench.code.history.push(commitOf(commit));
  bench.code.commit(commitOf(commit), 'lockkeeper.yaml', policies.get(bench) ?? '');
  bench.code.commit(commitOf(commit), planPath, planOf(changes, { environments: ['staging'] }));
  await bench.push(commit);
  await bench.quiet();
}

/** Edits the issue and delivers the webhook. */
export async function edited(bench: Harness, login: string, change: (body: string) => string): Promise<void> {
  const { number } = theIssue(bench);
  bench.code.issues.edit(number, login, change);
  await sendIssueEvent(bench, login);
}

export async function sendIssueEvent(bench: Harness, login = 'mona', action: 'edited' | 'closed' | 'deleted' = 'edited'): Promise<void> {
  const { number } = theIssue(bench);
  await bench.happens({ format: 7, event: 'issues', action, repository, sender: { login, type: 'User' }, issue: { number } });
}

/** Selects the first checkbox of a kind. */
export const selecting =
  (box: string) =>
  (body: string): string =>
    body.replace(new RegExp(`- \\[ \\] ([^\\r\\n]*<!-- lockkeeper:${box} )`), '- [x] $1');

export const theIssue = (bench: Harness) =>
  bench.code.issues.kept.find(({ ours, gone, open }) => ours && !gone && open) ?? bench.code.issues.kept[0] ?? { number: 0 };
export const bodyNow = (bench: Harness): string => bench.code.issues.body(theIssue(bench).number);
export const boxesNow = (bench: Harness) => parseCheckboxes(bodyNow(bench));
export const issueNow = (bench: Harness): IssueItem => issueItemOf(bench.memory.items().find(({ sk }) => sk === 'ISSUE')) as IssueItem;
export const rowsNow = (bench: Harness): Row[] => bench.memory.items().filter(({ sk }) => sk.startsWith('ROW#')) as unknown as Row[];
export const requestsNow = (bench: Harness): DashboardRequest[] =>
  bench.memory.items().filter(({ sk }) => sk.startsWith('TICK#')) as unknown as DashboardRequest[];
