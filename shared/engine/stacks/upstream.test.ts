import { expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { createStackHarness, type StackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import type { Run } from '../../model/run/run.ts';
import { present } from '../../ports/table.ts';
import { renderTerminal } from '../../render/terminal/terminal.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import { readStaleRecords, recordWaitEnded } from '../../store/approvals/stale-plans.ts';
import { write } from '../../table/write.ts';

async function asked({ harness }: StackHarness, lines: readonly object[], commit = 'one'): Promise<Run> {
  harness.clock.advance(1000);
  harness.pull(7, commit, lines);
  const id = await harness.command({ commit, environment: 'production', scope: 'main' });
  await harness.quiet();
  return harness.run(id);
}

const jobsOf = ({ runner }: StackHarness): string[] =>
  runner.began.map(({ work }) => `${work.do} ${work.root.path.slice('infra/'.length)}`);
const pair = (a: string, b: string): object[] => [
  stackLine('net', { a }),
  stackLine('app', { b }, { depends_on: ['net'] }),
];

test.each([
  ['directly', pair('1', '1')],
  [
    'through another line',
    [
      stackLine('net', { a: '1' }),
      { id: 'mid', things: { x: '1' }, depends_on: ['net'] },
      stackLine('app', { b: '1' }, { depends_on: ['mid'] }),
    ],
  ],
  [
    'and uses its output',
    [
      stackLine('net', { a: '1' }, { outputs: ['a'] }),
      stackLine('app', { b: { from: 'net.a' } }, { depends_on: ['net'] }),
    ],
  ],
])('a stack that depends on another %s is planned after that one is applied', async (_how, lines) => {
  const self = createStackHarness();
  const first = await asked(self, lines);
  expect((await self.harness.report(first.id)).lines.at(-1)).toMatchObject({ status: 'pending', waitingOn: 'net' });
  const second = await answer(self.harness, first);
  expect(jobsOf(self)).toEqual(['plan net', 'apply net', 'plan net', 'plan app']);
  const text = renderTerminal(await self.harness.report(second.id), { colour: false, width: 200 });
  expect(text).toContain('The dependencies of line app are applied.');
  expect(text).not.toMatch(/Stopped|moved/);
  expect((await answer(self.harness, second)).outcome).toBe('complete');
  expect(self.state('infra/app').live.get('thing.b')).toBe('1');
});

test('a release in stages reports the approval of every stage, also if the last stage needs none', async () => {
  const self = createStackHarness();
  const { harness } = self;
  const text = async ({ id }: Run): Promise<string> =>
    renderTerminal(await harness.report(id), { colour: false, width: 200 });
  const approved = async (run: Run): Promise<string[]> => (await text(run)).match(/(?<=approved plan )\w+/g) ?? [];
  const planOf = ({ approval }: Run): string | undefined => approval.request?.digest.slice(0, 12);

  const first = await asked(self, pair('1', '1'));
  const second = await answer(harness, first);
  expect(await text(second)).toMatch(/net +terraform.root +already applied/);
  expect(await approved(await answer(harness, second))).toEqual([planOf(first), planOf(second)]);

  const upstreamOnly = await asked(self, pair('2', '1'), 'two');
  expect(await approved(await answer(harness, upstreamOnly))).toEqual([planOf(upstreamOnly)]);
});

test('a break-glass approval of an earlier stage stays in the report', async () => {
  const self = createStackHarness();
  const run = await asked(self, pair('1', '1'));
  const decisions = [
    { verdict: 'approve', person: { name: 'kim', through: 'github' }, at: run.request.startedAt },
  ] as const;
  const consumed = { q: 1, digest: 'a', expiresAt: 0, fence: 1, round: 1, decisions, head: 'unverified' } as const;
  const ports = self.harness.world();
  await recordWaitEnded(ports, { ...run, phase: 'applying', approval: { consumed } } as Run, 'app');
  const stops = await readStaleRecords(ports, run.id);
  const report = buildReport(run, {
    status: 'complete',
    lines: [],
    managed: 0,
    finishedAt: run.request.startedAt,
    stops,
  });
  expect(report).toMatchObject({ head: 'unverified', warnings: [{ code: 'HEAD_UNVERIFIED' }] });
});

test('one approval is enough if only one of the two stacks changes', async () => {
  const self = createStackHarness();
  await answer(self.harness, await answer(self.harness, await asked(self, pair('1', '1'))));
  expect((await answer(self.harness, await asked(self, pair('2', '1'), 'two'))).outcome).toBe('complete');
  expect((await answer(self.harness, await asked(self, pair('2', '2'), 'three'))).outcome).toBe('complete');
  expect([...self.state().live.values(), ...self.state('infra/app').live.values()]).toEqual(['2', '2']);
});

test('an upstream stack that always has changes is applied once, with a warning', async () => {
  const self = createStackHarness();
  self.instead = () => void self.state().live.delete('thing.a');
  let run = await asked(self, [...pair('1', '1'), stackLine('web', { c: '1' }, { depends_on: ['app'] })]);
  for (let stage = 0; stage < 3; stage += 1) run = await answer(self.harness, run);
  expect(run.outcome).toBe('complete');
  expect(jobsOf(self).filter((job) => job.includes('apply'))).toEqual(['apply net', 'apply app', 'apply web']);
  expect((await self.harness.report(run.id)).warnings).toMatchObject([
    { message: expect.stringContaining('left for the next run') },
  ]);
});

test('an upstream stack that always has changes passes on an output that they do not affect', async () => {
  const self = createStackHarness();
  self.instead = () => void self.state().live.delete('thing.a');
  const first = await asked(self, [
    stackLine('net', { a: '1', id: 'vpc-1' }, { outputs: ['id'] }),
    stackLine('app', { b: { from: 'net.id' } }, { depends_on: ['net'] }),
  ]);
  expect((await answer(self.harness, await answer(self.harness, first))).outcome).toBe('complete');
  expect(jobsOf(self).filter((job) => job.includes('apply'))).toEqual(['apply net', 'apply app']);
  expect(self.state('infra/app').live.get('thing.b')).toBe('vpc-1');
});

test('an approval that covers both plans, as older versions requested, does not apply the dependent one', async () => {
  const self = createStackHarness();
  // While `net` is planned, `app` is given the spec that an older version stored.
  self.instead = () => {
    self.instead = undefined;
    const { pk, sk, spec } = self.harness.memory.items().find((item) => item.sk === 'LINE#app') ?? expect.fail();
    const { links: _links, ...older } = spec as Record<string, unknown>;
    return void write(self.harness.world(), { pk, sk }, { set: { spec: older } }, present);
  };
  const first = await asked(self, pair('1', '1'));
  const second = await answer(self.harness, first);
  expect(jobsOf(self)).toEqual(['plan net', 'plan app', 'apply net', 'plan net', 'plan app']);
  expect((await answer(self.harness, second)).outcome).toBe('complete');
});
