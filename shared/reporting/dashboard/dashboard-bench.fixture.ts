import { commitOf, openWorkbench, planOf, planPath, repository, type Workbench } from '../../../test/support/ports/workbench.ts';
import { parseCheckboxes } from '../../model/dashboard/marker.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { type IssueItem, issueItemOf } from '../../store/dashboard/issue-item.ts';
import type { Row } from '../../store/dashboard/row.ts';

/** A harness with a dashboard. Pushes deploy to `production` and to the unprotected `staging`. */
export function benchWithBoard(staging = '{}'): Workbench {
  const bench = openWorkbench('deployed');
  onBoard(bench, staging);
  return bench;
}

export const onBoard = (bench: Workbench, staging = '{}'): void => setPolicy(bench, staging);

/** Sets the policy for the default branch and for later pushes. */
export function setPolicy(bench: Workbench, staging: string, dashboard = '{enabled: true}'): void {
  policies.set(bench, `version: 1\nevents: {push: [staging]}\nenvironments: {staging: ${staging}}\ndashboard: ${dashboard}\n`);
  const tip = bench.code.tips.get('main') ?? commitOf('base');
  bench.code.tips.set('main', tip);
  bench.code.commit(tip, 'lockkeeper.yaml', policies.get(bench) ?? '');
}
const policies = new WeakMap<Workbench, string>();

/** Pushes a commit and drains the queues. */
export async function pushed(bench: Workbench, commit: string, changes: readonly object[]): Promise<void> {
  bench.clock.advance(1000);
  bench.code.history.push(commitOf(commit));
  bench.code.commit(commitOf(commit), 'lockkeeper.yaml', policies.get(bench) ?? '');
  bench.code.commit(commitOf(commit), planPath, planOf(changes, { environments: ['staging'] }));
  await bench.push(commit);
  await bench.quiet();
}

/** Edits the issue and delivers the webhook. */
export async function edited(bench: Workbench, login: string, change: (body: string) => string): Promise<void> {
  const { number } = theIssue(bench);
  bench.code.issues.edit(number, login, change);
  await told(bench, login);
}

export async function told(bench: Workbench, login = 'mona', action: 'edited' | 'closed' | 'deleted' = 'edited'): Promise<void> {
  const { number } = theIssue(bench);
  await bench.happens({ format: 7, event: 'issues', action, repository, sender: { login, type: 'User' }, issue: { number } });
}

/** Selects the first checkbox of a kind. */
export const ticking =
  (box: string) =>
  (body: string): string =>
    body.replace(new RegExp(`- \\[ \\] ([^\\r\\n]*<!-- lockkeeper:${box} )`), '- [x] $1');

export const theIssue = (bench: Workbench) =>
  bench.code.issues.kept.find(({ ours, gone, open }) => ours && !gone && open) ?? bench.code.issues.kept[0] ?? { number: 0 };
export const bodyNow = (bench: Workbench): string => bench.code.issues.body(theIssue(bench).number);
export const boxesNow = (bench: Workbench) => parseCheckboxes(bodyNow(bench));
export const issueNow = (bench: Workbench): IssueItem => issueItemOf(bench.memory.items().find(({ sk }) => sk === 'ISSUE')) as IssueItem;
export const rowsNow = (bench: Workbench): Row[] => bench.memory.items().filter(({ sk }) => sk.startsWith('ROW#')) as unknown as Row[];
export const ticksNow = (bench: Workbench): DashboardRequest[] =>
  bench.memory.items().filter(({ sk }) => sk.startsWith('TICK#')) as unknown as DashboardRequest[];
