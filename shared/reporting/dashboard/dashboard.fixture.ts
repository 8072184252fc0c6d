import {
  commitOf,
  createHarness,
  type Harness,
  planOf,
  planPath,
  repository,
} from '../../../test/support/harness/harness.ts';
import { parseCheckboxes } from '../../model/dashboard/marker.ts';
import { parseDashboardRequest, parseRow } from '../../store/dashboard/codec.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { type IssueItem, issueItemOf } from '../../store/dashboard/issue-item.ts';
import type { Row } from '../../store/dashboard/row.ts';

/** A harness with a dashboard. Pushes deploy to `production` and to the unprotected `staging`. */
export function harnessWithDashboard(staging = '{}'): Harness {
  const harness = createHarness('installation');
  enableDashboard(harness, staging);
  return harness;
}

export const enableDashboard = (harness: Harness, staging = '{}'): void => setPolicy(harness, staging);

/** Sets the policy for the default branch and for later pushes. */
export function setPolicy(harness: Harness, staging: string, dashboard = '{enabled: true}'): void {
  policies.set(
    harness,
    `version: 1\nevents: {push: [staging]}\nenvironments: {staging: ${staging}}\ndashboard: ${dashboard}\n`,
  );
  const tip = harness.code.tips.get('main') ?? commitOf('base');
  harness.code.tips.set('main', tip);
  harness.code.commit(tip, 'lockkeeper.yaml', policies.get(harness) ?? '');
}
const policies = new WeakMap<Harness, string>();

/** Pushes a commit and drains the queues. */
export async function pushed(harness: Harness, commit: string, changes: readonly object[]): Promise<void> {
  harness.clock.advance(1000);
  harness.code.history.push(commitOf(commit));
  harness.code.commit(commitOf(commit), 'lockkeeper.yaml', policies.get(harness) ?? '');
  harness.code.commit(commitOf(commit), planPath, planOf(changes, { environments: ['staging'] }));
  await harness.push(commit);
  await harness.quiet();
}

/** Edits the issue and delivers the webhook. */
export async function edited(harness: Harness, login: string, change: (body: string) => string): Promise<void> {
  const { number } = theIssue(harness);
  harness.code.issues.edit(number, login, change);
  await sendIssueEvent(harness, login);
}

export async function sendIssueEvent(
  harness: Harness,
  login = 'mona',
  action: 'edited' | 'closed' | 'deleted' = 'edited',
): Promise<void> {
  const { number } = theIssue(harness);
  await harness.happens({
    format: 7,
    event: 'issues',
    action,
    repository,
    sender: { login, type: 'User' },
    issue: { number },
  });
}

/** Selects the first checkbox of a kind. */
export const selecting =
  (box: string) =>
  (body: string): string =>
    body.replace(new RegExp(`- \\[ \\] ([^\\r\\n]*<!-- lockkeeper:${box} )`), '- [x] $1');

export const theIssue = (harness: Harness) =>
  harness.code.issues.kept.find(({ ours, gone, open }) => ours && !gone && open) ??
  harness.code.issues.kept[0] ?? { number: 0 };
export const bodyNow = (harness: Harness): string => harness.code.issues.body(theIssue(harness).number);
export const boxesNow = (harness: Harness) => parseCheckboxes(bodyNow(harness));
export const issueNow = (harness: Harness): IssueItem =>
  issueItemOf(harness.memory.items().find(({ sk }) => sk === 'ISSUE')) as IssueItem;
export const rowsNow = (harness: Harness): Row[] =>
  harness.memory
    .items()
    .filter(({ sk }) => sk.startsWith('ROW#'))
    .map(parseRow);
export const requestsNow = (harness: Harness): DashboardRequest[] =>
  harness.memory
    .items()
    .filter(({ sk }) => sk.startsWith('TICK#'))
    .map(parseDashboardRequest);
