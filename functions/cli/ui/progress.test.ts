/** A running job's progress, from its mailbox to the run view, `tool-output` and the check. */

import { describe, expect, test } from 'vitest';
import { codedError } from '../../../shared/errors/error.ts';
import { showOnCheck } from '../../../shared/reporting/publish/github/run-check.ts';
import { originOfProgress } from '../../../shared/reporting/publish/outbox/origin.ts';
import { queueLines, queueStep } from '../../../shared/store/runs/phase.ts';
import { isoNow } from '../../../shared/time/timestamps.ts';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { pass } from '../../../test/support/harness/deliver-until.ts';
import { repository } from '../../../test/support/harness/harness.ts';
import { otherSecret, type ReportingRun, reportingRun } from '../../../test/support/harness/progress.ts';
import { serveUi } from '../../../test/support/ui/serve.ts';
import type { State, View } from '../../queries/reader.ts';
import { plainScreen } from '../../queries/result.ts';
import { toolOutput } from '../../queries/tool-output.ts';
import { runView } from '../../web-app/views/run.ts';
import type { CommandContext } from '../commands/command.ts';
import { toolOutputCommand } from '../commands/inspection/tool-output.ts';

const minute = 60_000;
const resources = { done: 3, total: 12, active: 2, addresses: ['aws_db_instance.main'] };

const viewOf = ({ harness }: Pick<ReportingRun, 'harness'>): View => ({
  store: harness.world(),
  repository,
  flags: { sim: true, local: false, stateDir: '.lockkeeper' },
});
const outputOf = async (run: ReportingRun) =>
  (await toolOutput({ ...viewOf(run), run: run.id, other: 'slow' })).document;
const lineOf = async (run: Pick<ReportingRun, 'harness' | 'id'>) => (await runView(viewOf(run), run.id)).lines[0];
const checkOf = ({ harness, id }: ReportingRun) =>
  [...harness.code.checks.values()].find((one) => one.externalId === id);
const storedOutputs = ({ harness }: ReportingRun) => harness.bucket.keys().filter((key) => key.startsWith('words/'));

test('a running stack shows its output and resources, until its complete output replaces them', async () => {
  const run = await reportingRun('stack');
  expect(await outputOf(run)).toMatchObject({ toolOutput: '', running: true });
  await run.report('so far\n', resources);
  expect(await outputOf(run)).toMatchObject({ toolOutput: 'so far\n', running: true });
  expect(await lineOf(run)).toMatchObject({
    hasToolOutput: true,
    progress: { startedAt: expect.any(String), resources },
  });
  await run.finish();
  expect(JSON.stringify(await outputOf(run))).not.toMatch(/so far|running/);
  expect((await lineOf(run))?.progress).toBeUndefined();
});

test('a line that waits for memory is not called running', async () => {
  const { harness } = createCommandHarness();
  harness.runner.tools.reserveMemory = async () => 'too little memory is free';
  harness.pull(7, 'one', [commandLine('slow')]);
  const id = await harness.event('opened', 7, 'one');
  await pass(harness, minute);
  expect(await lineOf({ harness, id })).toMatchObject({ badge: { text: 'waiting for memory' }, progress: undefined });
});

test('the line of an interrupted run is not called running', async () => {
  const run = await reportingRun('command');
  await run.report('so far\n');
  const { store, flags } = viewOf(run);
  const backend = {
    read: (use: (state: State) => unknown) => use({ store, repository }),
    waitingRuns: async () => [{ run: run.id }],
  };
  const input = { ...flags, plan: '', run: run.id, other: 'slow' };
  const { document, text } = await toolOutputCommand(input, { backend } as unknown as CommandContext);
  expect(document).toEqual({ run: run.id, line: 'slow', toolOutput: 'so far\n', interrupted: true });
  expect(text(plainScreen)).toContain('the run was interrupted');
});

test('the worker masks secrets that the job does not know, whole or begun [SEC-1042]', async () => {
  const run = await reportingRun('stack');
  const addresses = [`aws_user.all["${otherSecret}"]`];
  await run.report(`a ${otherSecret}\n${otherSecret.slice(0, 9)}\n`, { ...resources, addresses });
  expect(await outputOf(run)).toMatchObject({ toolOutput: 'a [REDACTED]\n' });
  await run.wait(minute);
  expect(checkOf(run)?.summary).toContain('aws_user.all["[REDACTED]"]');
  expect(JSON.stringify(await lineOf(run))).not.toContain('CANARY');
});

test('output reaches neither the table, the run view nor the check, and is read from `words/` alone [SEC-1043]', async () => {
  const run = await reportingRun('command');
  const { harness } = run;
  await run.report('PRINTED\n', { ...resources, addresses: ['PRINTED'] });
  await run.wait(minute);
  expect(checkOf(run)?.summary).toContain('`slow`: ');
  const items = await harness.world().table.query(`RUN#${run.id}`, 'LINE#');
  const objects = harness.bucket.keys().map(harness.bucket.bodies);
  expect(JSON.stringify([items, objects, await lineOf(run), checkOf(run)])).not.toContain('PRINTED');
  harness.bucket.calls.length = 0;
  expect(await outputOf(run)).toMatchObject({ toolOutput: 'PRINTED\n' });
  expect(harness.bucket.calls.map(({ key }) => key)).toEqual(storedOutputs(run));
});

test('a forged or invalid report is ignored [SEC-1044]', async () => {
  const run = await reportingRun('stack');
  const { bucket } = run.harness;
  await run.report('true\n', resources);
  await run.report('x\n'.repeat(20_000), resources);
  await run.report('more than all\n', { ...resources, done: 13 });
  const key = bucket.keys().find((one) => one.endsWith('/progress')) ?? expect.fail('no report');
  bucket.plant(key, JSON.stringify({ output: { text: 'forged\n', isCut: false } }));
  await run.wait(minute);
  expect(await outputOf(run)).toMatchObject({ toolOutput: 'true\n' });
  await run.finish();
  expect((await run.harness.run(run.id)).outcome).toBe('complete');
});

test.each(['stack', 'command'] as const)('a %s whose job is killed keeps its last report', async (kind) => {
  const run = await reportingRun(kind);
  await run.report('first\n');
  run.crash('first\nlast words\n');
  await run.harness.quiet();
  expect(await outputOf(run)).toEqual({ run: run.id, line: 'slow', toolOutput: 'first\nlast words\n' });
  expect(await lineOf(run)).toMatchObject({ problem: { code: expect.any(String) }, hasToolOutput: true });
});

test('a report is stored once, however often the line is polled', async () => {
  const run = await reportingRun('command');
  await run.report('once\n');
  await queueLines(run.harness.world(), await run.harness.run(run.id), ['slow', 'slow']);
  await run.wait(minute);
  expect(storedOutputs(run)).toHaveLength(1);
});

test('a quick job costs no request for progress', async () => {
  const { harness } = createCommandHarness();
  await harness.release(7, 'one', [commandLine('seed')]);
  expect(harness.bucket.calls.filter(({ key }) => key.endsWith('/progress'))).toEqual([]);
});

describe('a line goes on, and its report is stored later,', () => {
  const refused = codedError('STORE_UNREACHABLE', 'The store is down.');
  const setsProgress = (call: object): boolean => JSON.stringify(call).includes('"report":');
  const faults: Record<string, (harness: ReportingRun['harness']) => void> = {
    'if the mailbox cannot be read': ({ bucket }) =>
      bucket.faults.fail(({ op, key }) => op === 'get' && key.endsWith('/progress'), refused, 2),
    'if the response of the bucket is lost': ({ bucket }) =>
      bucket.faults.loseResponse(({ key }) => key.startsWith('words/')),
    'if the response of the table is lost': ({ memory }) => memory.faults.loseResponse(setsProgress),
    'if it is stored in the bucket but not in the table': ({ memory }) => memory.faults.fail(setsProgress, refused),
  };
  test.each(Object.keys(faults))('%s', async (name) => {
    const run = await reportingRun('command');
    faults[name]?.(run.harness);
    await run.report('so far\n');
    await run.wait(30_000);
    expect(await outputOf(run)).toMatchObject({ toolOutput: 'so far\n' });
    const warned = run.harness.logged.some(({ message }) => message.includes('progress'));
    expect(warned).toBe(name !== 'if the response of the table is lost');
    await run.finish();
    expect((await run.harness.run(run.id)).outcome).toBe('complete');
  });
});

test('the check shows progress about 30 times in 50 minutes, and then keeps its result', async () => {
  const run = await reportingRun('stack');
  const { harness } = run;
  const wake = async () => queueStep(harness.world(), await harness.run(run.id));
  await run.report('', resources);
  await run.wait(2 * minute);
  expect(checkOf(run)).toMatchObject({
    status: 'in_progress',
    title: 'Applying… 1 min, 3 of 12 resources done',
    summary: expect.stringContaining(
      '- `slow`: 1 min, 3 of 12 resources done. In progress: `aws_db_instance.main` and 1 more',
    ),
  });
  const seen = new Set<string | undefined>();
  for (let second = 0; second < 48 * 60; second += 30) {
    if (second < 300) await wake();
    await run.wait(30_000);
    seen.add(checkOf(run)?.summary);
  }
  expect(seen.size).toBeGreaterThan(20);
  expect(seen.size).toBeLessThan(32);
  await run.finish();
  await wake();
  await harness.quiet();
  expect(checkOf(run)).toMatchObject({ conclusion: 'success', summary: expect.not.stringContaining('Running') });
});

test('progress leaves the result of a later run on the check', async () => {
  const run = await reportingRun('stack');
  const ports = run.harness.world();
  const stored = await run.harness.run(run.id);
  const later = { ...stored, id: 'f'.repeat(32), request: { ...stored.request, startedAt: isoNow(ports.clock) } };
  const result = { status: 'completed', conclusion: 'failure', title: 'Later', summary: 'Later' } as const;
  await showOnCheck(ports, later, result, originOfProgress(later, ports.clock.now()));
  await run.wait(3 * minute);
  expect([...run.harness.code.checks.values()].filter(({ status }) => status !== 'completed')).toEqual([]);
});

test('a run that waits for its scope names the run ahead, and a page shows no colour codes', async () => {
  const ahead = await reportingRun('command');
  const { harness } = ahead;
  await ahead.report('\u001b[31mfailed\u001b[0m\n');
  harness.pull(7, 'two', [commandLine('slow')]);
  const id = await harness.event('synchronize', 7, 'two');
  await ahead.wait(5000);
  expect(await runView(viewOf(ahead), id)).toMatchObject({ badge: { text: 'queued' }, other: { run: ahead.id } });
  const ui = await serveUi(harness);
  expect(await ui.get('tool-output', { run: ahead.id, line: 'slow' })).toMatch(/^failed\n/);
});
