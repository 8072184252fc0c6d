/** A stack whose lists are in the bucket, because they do not fit in its line's item. */
import { expect, test } from 'vitest';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { createStackHarness, type StackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { findPlanDocument } from '../../model/approval/plan-document.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { maskLines } from '../../reporting/report/mask-lines.ts';
import { readDetail, storeDetail } from '../../store/runs/lines/detail.ts';
import { withDetails } from '../../store/runs/lines/line-detail.ts';

/** Long names fill an item with few resources. */
const names = Array.from({ length: 250 }, (_, at) => `r${at}_${'x'.repeat(600)}`);
const lines = [stackLine('net', Object.fromEntries(names.map((name) => [name, '1'])))];
const isDetail = ({ key }: { readonly key: string }): boolean => key.startsWith('runs/details/');

async function planned(self: StackHarness = createStackHarness()) {
  const run = await runAwaitingApproval(self.harness, lines);
  const line = async (): Promise<RunLine> => (await self.harness.lines(run.id))['net'] as RunLine;
  return { ...self, run, line };
}

/** Replaces the `nth` detail as soon as it is written. */
function alter({ harness: { bucket } }: StackHarness, nth: number): void {
  const { put } = bucket.objects;
  let written = 0;
  bucket.objects.put = (key, body, when) => put(key, isDetail({ key }) && ++written === nth ? 'altered' : body, when);
}

test('the digest binds every change, and an older version refuses the item', async () => {
  const { harness, run, line } = await planned();
  const { document } = await findPlanDocument(harness.bucket.objects, run.approval.request?.digest ?? '');
  expect(document?.lines[0]?.effects).toHaveLength(names.length + 1);
  expect(await line()).toMatchObject({ format: 2, result: { detail: expect.anything() } });
  expect((await answer(harness, run)).outcome).toBe('complete');
  expect(harness.runner.began.at(-1)?.work.approved?.changes).toHaveLength(names.length);
});

test('a rejected plan’s report lists every change', async () => {
  const { harness, run } = await planned();
  await answer(harness, run, 'reject');
  expect((await harness.report(run.id)).lines[0]?.changes).toHaveLength(names.length);
});

test('no approval is requested for a plan whose detail was altered [SEC-285]', async () => {
  const self = createStackHarness();
  alter(self, 1);
  const { harness, run } = await planned(self);
  expect(run.outcome).toBe('failed');
  expect((await harness.report(run.id)).lines).toMatchObject([{ problem: { code: 'PLAN_CORRUPT' } }]);
});

test('nothing is applied if the approved changes were altered', async () => {
  const self = createStackHarness();
  alter(self, 2);
  const { harness, run } = await planned(self);
  await answer(harness, run);
  expect((await harness.report(run.id)).lines).toMatchObject([{ problem: { code: 'PLAN_CORRUPT' } }]);
  expect(self.jobs()).toEqual(['plan']);
});

test('an apply whose detail was altered still gets its receipt, which counts what is missing', async () => {
  const self = createStackHarness();
  alter(self, 3);
  const { harness, run } = await planned(self);
  expect((await answer(harness, run)).outcome).toBe('complete');
  const [line] = (await harness.report(run.id)).lines;
  expect(line?.notes).toEqual({ 'not listed': `${names.length - (line?.changes.length ?? 0)} more changes` });
});

test('a lost answer from the bucket repeats the write, but not the tool', async () => {
  const self = createStackHarness();
  let puts = 0;
  const isFirstTry = (call: { op: string; key: string }) => call.op === 'put' && isDetail(call) && ++puts % 2 === 1;
  self.harness.bucket.faults.loseResponse(isFirstTry, 'done', 3);
  const { harness, run } = await planned(self);
  expect((await answer(harness, run)).outcome).toBe('complete');
  expect(harness.bucket.keys().filter((key) => isDetail({ key }))).toHaveLength(6);
  expect((await harness.report(run.id)).lines[0]?.changes).toHaveLength(names.length);
  expect(self.jobs()).toEqual(['plan', 'apply']);
});

test('other content under the same key is not accepted [SEC-286]', async () => {
  const { harness } = createStackHarness();
  const ports = harness.world();
  const [ref, other] = [await storeDetail(ports, 'run', ['a']), await storeDetail(ports, 'run', ['b'])];
  expect(await readDetail(ports, ref)).toEqual(['a']);
  expect(await readDetail(ports, { ...other, sha256: ref.sha256 })).toBeUndefined();
});

test('a secret that becomes known later is masked, and the key of the old detail is gone [SEC-287]', async () => {
  const self = createStackHarness();
  self.instead = () => {
    const shown = [{ path: 'value', before: 'old', after: 'CANARY-later' }];
    const changes = names.map((address) => ({ address, type: 't', actions: ['update' as const], paths: [], shown }));
    return { format: 1, toolOutput: '', did: 'planned', plan: { changes, drift: [], outputs: {}, version: '1.11.4' } };
  };
  const { harness, line } = await planned(self);
  const [ports, before] = [harness.world(), await line()];
  expect(JSON.stringify(await withDetails(ports, [before]))).toContain('CANARY');
  ports.redactor.register('CANARY-later');
  await maskLines(ports, [before]);
  const details = harness.bucket.keys().filter((key) => isDetail({ key }));
  const stored = [await withDetails(ports, [await line()]), await line(), details.map(harness.bucket.bodies)];
  expect(JSON.stringify(stored)).not.toContain('CANARY');
  expect(JSON.stringify(harness.memory.items())).not.toContain(before.result?.detail?.key);
});

test('stacks beyond the size limit of a run fail with advice', async () => {
  const { harness, line } = await planned();
  const { result, ...rest } = await line();
  const large = { ...rest, result: { ...result, detail: { ...result?.detail, bytes: 120 * 1024 ** 2 } } } as RunLine;
  const [first, second] = await withDetails(harness.world(), [large, large]);
  expect(first?.result).toMatchObject({ status: 'create', changes: { length: names.length } });
  expect(second?.result).toMatchObject({ status: 'error', problem: { code: 'LINE_TOO_LARGE' } });
});
