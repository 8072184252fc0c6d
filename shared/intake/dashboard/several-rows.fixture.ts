/** A dashboard with three rows in `staging`: the stacks `net` and `db`, and the line `app`. */
import { answer } from '../../../test/support/harness/approvals.ts';
import { commitOf, type Harness, planOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import { createStackHarness, type StackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { isDashboardRun, type Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import { edited, enableDashboard, pushed, setPolicy } from '../../reporting/dashboard/dashboard.fixture.ts';
import { startScan } from '../../store/scans/start-scan.ts';

export const linesOf = ({ net = '1', db = '1', y = '1' } = {}, ofDb: object = {}): object[] => [
  stackLine('net', { a: net }, { outputs: ['a'] }),
  stackLine('db', { b: db }, ofDb),
  { id: 'app', things: { x: '1', y } },
];

/** With `required`, the environment is protected. */
export const stagingWith = (required?: number, more: object = {}): string =>
  JSON.stringify({
    drift: { enabled: true },
    stacks: {},
    ...(required && { protected: true, required, approvers: ['kim', 'robin', 'alex'].map((github) => ({ github })) }),
    ...more,
  });

/** Releases the lines, and only then sets the environment's policy. */
export async function releasedRows(
  staging = stagingWith(),
  lines = linesOf(),
  self: StackHarness = createStackHarness(),
): Promise<StackHarness> {
  const { harness } = self;
  enableDashboard(harness, stagingWith());
  for (const login of ['kim', 'robin', 'alex', 'mona']) harness.code.people.set(login, 'write');
  harness.code.people.set('sam', 'read');
  harness.code.authors.set(commitOf('one'), ['alex']);
  await pushed(harness, 'one', lines);
  await merged(harness, 'policy', lines, staging);
  return self;
}

/** Advances the default branch without a release, and scans it. */
export async function merged(harness: Harness, commit: string, lines: object[], staging: string): Promise<void> {
  harness.code.history.push(commitOf(commit));
  harness.code.tips.set('main', commitOf(commit));
  harness.code.authors.set(commitOf(commit), ['alex']);
  harness.code.commit(commitOf(commit), planPath, planOf(lines, { environments: ['staging'] }));
  setPolicy(harness, staging);
  await scan(harness);
}

export async function scan(harness: Harness): Promise<void> {
  harness.clock.advance(60_000);
  await startScan(harness.world(), {
    repository,
    plan: { name: 'main', path: planPath },
    environment: 'staging',
    commit: harness.code.tips.get('main') as string,
    scan: { by: 'schedule', slot: String(harness.clock.now()) },
  });
  await harness.quiet();
}

/** Edits one resource of each row by hand, and scans. */
export async function driftEverywhere(self: StackHarness): Promise<void> {
  self.state('infra/net').live.set('thing.a', 'by hand');
  self.state('infra/db').live.set('thing.b', 'by hand');
  self.harness.provider.edit('x', 'by hand');
  await scan(self.harness);
}

export const liveValues = (self: StackHarness): Record<string, unknown> => ({
  net: self.state('infra/net').live.get('thing.a'),
  db: self.state('infra/db').live.get('thing.b'),
  app: self.harness.provider.names().toSorted().join(),
});

/** Checks boxes in one edit. A name is `repair-all`, or a kind and a row, as in `repair net`. */
export async function check(harness: Harness, login: string, ...names: string[]): Promise<void> {
  harness.clock.advance(5000);
  await edited(harness, login, (body) => names.reduce(withChecked, body));
}

function withChecked(body: string, name: string): string {
  const [box, row = 'app'] = name.split(' ');
  const end = row === 'app' ? '' : ` line="${row}"`;
  const checkbox = new RegExp(`- \\[ \\](?= .*lockkeeper:${box} .* no="\\d+"${end} -->)`);
  if (!checkbox.test(body)) throw new Error(`the dashboard has no unchecked box for ${name}:\n${body}`);
  return body.replace(checkbox, '- [x]');
}

/** The runs that checkboxes started, oldest first. */
export const requestedRuns = (harness: Harness): Run[] =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run')
    .map(decodeRun)
    .filter(isDashboardRun)
    .toSorted((a, b) => a.request.startedAt.localeCompare(b.request.startedAt));

/** Approves a waiting run through another channel than the dashboard. */
export const approveElsewhere = async (harness: Harness, { id }: Run, name: string): Promise<Run> =>
  answer(harness, await harness.run(id), 'approve', { name, through: 'github' });
