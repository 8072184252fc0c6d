/** Reviewing a stack's run: the diff, errors, the lock's holder and unsaved state. */

import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, onTestFinished, test } from 'vitest';
import { hintOf } from '../../../shared/advice/sentences.ts';
import { handleDeadLine } from '../../../shared/dispatch/dead-letter.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { renderCheck } from '../../../shared/render/github/check.ts';
import { renderComment } from '../../../shared/render/github/comment.ts';
import { openCard } from '../../../shared/render/slack/card.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import { renderTerminal } from '../../../shared/render/terminal/terminal.ts';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import { createClusterHarness, releaseLine } from '../../../test/support/harness/clusters.ts';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import {
  createStackHarness,
  type StackHarness,
  stackLine,
  stacksPolicy,
} from '../../../test/support/harness/stacks.ts';
import { approvalRequestOf } from '../../../test/support/harness/stored-run.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import { Interrupted } from '../../queries/interrupted.ts';
import type { Backend } from '../backends/backend.ts';
import { parseCommandLine } from '../command-line.ts';
import type { CommandName } from '../command-table.ts';
import { commandTable } from '../command-table.ts';
import type { Invocation } from '../model/input.ts';
import type { RecoverableSession } from '../model/session.ts';
import { pollRun } from '../runs/poll-run.ts';
import type { CommandContext, CommandHandler } from './command.ts';

async function cli(
  { harness }: Pick<StackHarness, 'harness'>,
  { repository }: Run,
  ...argv: string[]
): Promise<string> {
  const parsed = parseCommandLine(argv, '1');
  if (!('invocation' in parsed)) return parsed.text;
  const { invocation } = parsed;
  const handler = (await commandTable[invocation.command as CommandName].load()) as CommandHandler<Invocation>;
  const backend: Pick<Backend, 'read'> = { read: (use) => use({ store: harness.world(), repository }) };
  const result = await handler(invocation, { backend, cwd: '/' } as CommandContext);
  return result.text({ paint: painter(false), colour: false, width: 100 });
}

const everythingStored = ({ harness }: StackHarness): string =>
  JSON.stringify([
    harness.memory.items(),
    harness.bucket.keys().map(harness.bucket.bodies),
    harness.logged,
    [...harness.code.checks],
  ]);

async function opened({ harness }: StackHarness): Promise<string> {
  harness.pull(7, 'one', [stackLine('net', { a: '1' })]);
  return harness.event('opened', 7, 'one');
}

async function deliverUntil({ harness }: StackHarness, reached: () => boolean): Promise<void> {
  while (!reached()) {
    harness.clock.set(Math.max(harness.clock.now(), harness.queues.nextAt() ?? expect.fail('the queues ran empty')));
    await harness.deliver(harness.queues.takeAt(0) ?? expect.fail('no message is due'));
  }
}

/** Runs a scenario normally, then with a crash and a lost response at each write that matches `written`. */
async function withFaults(written: RegExp, scenario: (self: StackHarness) => Promise<void>): Promise<void> {
  const first = createStackHarness();
  const { memory, bucket, fates } = first.harness;
  const calls: number[] = [];
  const watched =
    <A extends unknown[], R>(call: (...args: A) => R) =>
    (...args: A): R => {
      if (written.test(JSON.stringify(args[0]))) calls.push(fates.calls.length - 1);
      return call(...args);
    };
  Object.assign(memory.table, { write: watched(memory.table.write) });
  Object.assign(bucket.objects, { put: watched(bucket.objects.put) });
  await scenario(first);
  expect(calls.length).toBeGreaterThan(1);
  for (const at of calls) {
    for (const fate of ['before', 'after', 'lost'] as const) {
      const self = createStackHarness();
      self.harness.fates.plan(at, fate);
      await scenario(self);
      expect(self.harness.fates.met()).toMatch(written);
    }
  }
}

describe('the complete diff', () => {
  /** A production run that waits for approval of a replacement. The diff of the nth job names `10.0.0.n`. */
  async function awaiting(self: StackHarness, withDiff = true): Promise<Run> {
    const { harness } = self;
    const { tool } = harness.runner;
    harness.secrets.set('PIN', 'CANARY-known-secret');
    putPolicy(harness, stacksPolicy({ secrets: { PIN: 'env://PIN' } }));
    for (const side of [self.state().live, self.state().recorded]) side.set('thing.a', 'old');
    harness.runner.tool = async (work, at) => {
      const outcome = await tool(work, at);
      if (typeof outcome === 'string' || outcome.did !== 'planned' || !work.diff || !withDiff) return outcome;
      const changes = outcome.plan.changes.map((change) => ({
        ...change,
        withheld: [{ path: 'id', unknown: true as const }],
      }));
      return {
        ...outcome,
        plan: {
          ...outcome.plan,
          changes,
          diff: `      ~ cidr = "10.0.0.${self.jobs().length}" CANARY-known-secret \u001b[2J`,
        },
      };
    };
    harness.pull(7, 'one', [stackLine('net', { a: 'new:1' })]);
    const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
    await harness.quiet();
    return harness.run(id);
  }
  const full = (self: StackHarness, run: Run): Promise<string> =>
    cli(self, run, 'show', approvalRequestOf(run).digest.slice(0, 12), '--full');

  test('is printed masked and stored encrypted, despite a crash or a lost response', () =>
    withFaults(/DIFF#|words\//, async (self) => {
      expect(await full(self, await awaiting(self))).toContain('\n      ~ cidr = "10.0.0.1" [REDACTED] \\u001b[2J\n');
      expect(everythingStored(self)).not.toMatch(/10\.0\.0\.1|CANARY/);
    }));

  test('stays with its digest after a second plan and after the apply', async () => {
    const self = createStackHarness();
    const first = await awaiting(self);
    self.state().serial += 1;
    const second = await answer(self.harness, first);
    expect((await answer(self.harness, second)).outcome).toBe('complete');
    expect(await full(self, first)).toContain('10.0.0.1');
    expect(await full(self, second)).toContain('10.0.0.3');
  });

  test('is refused for a plan that has none, and without a digest', async () => {
    const self = createStackHarness();
    const run = await awaiting(self, false);
    await expect(full(self, run)).rejects.toThrow('no complete diff for line net');
    await expect(cli(self, run, 'show', '--full')).rejects.toThrow('--full needs the digest');
  });

  test('is not suggested for a forget, which has none', async () => {
    const self = createStackHarness();
    const { harness } = self;
    await answer(harness, await awaiting(self));
    const options = { busy: 'fail', confirmed: true, forget: true, only: 'net' } as const;
    const id = await harness.command({
      commit: 'one',
      environment: 'production',
      scope: 'main',
      intent: 'prune',
      options,
    });
    await harness.quiet();
    const report = await harness.report(id);
    expect(report).toMatchObject({ status: 'awaiting', forgets: true });
    expect(renderComment(report).body + renderTerminal(report, { colour: false, width: 100 })).not.toContain('--full');
    expect(await full(self, await harness.run(id))).toContain('infra/net');
  });

  test('is named beside the policy key on every channel that has room, each in Terraform’s notation', async () => {
    const self = createStackHarness();
    const run = await awaiting(self);
    const { digest } = approvalRequestOf(run);
    const report = { ...(await self.harness.report(run.id)), installation: 'Prod' };
    const card = openCard(report, { id: 'card', asked: { repository: '1', run: run.id, q: 1, digest } });
    const remote = [
      renderComment(report).body,
      renderCheck(report).text,
      await cli(self, run, 'show', digest, '--installation', 'Prod'),
    ];
    for (const text of [...remote, renderTerminal(report, { colour: false, width: 100 })])
      for (const part of [
        '-/+',
        '# forces replacement',
        'known after apply',
        '`drift.show`',
        `lockkeeper show ${digest.slice(0, 12)} --full`,
      ])
        expect(text).toContain(part);
    // The card leaves the hints to the plan that it links to.
    for (const part of ['-/+', '# forces replacement', 'Not shown here: some values.'])
      expect(JSON.stringify(card)).toContain(part);
    for (const text of remote) expect(text).toContain('--full --installation Prod');
  });
});

test('a failure gives kind, file, line and a command that works, under both of its names', async () => {
  const self = createStackHarness();
  const diagnostics = [{ severity: 'error', kind: 'configuration', file: 'infra/net/main.tf', line: 3 }] as const;
  self.instead = () => ({ format: 1, toolOutput: 'error\n  indented', ...toolFailed('plan-failed', { diagnostics }) });
  const run = await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
  const report = await self.harness.report(run.id);
  expect(report.lines[0]?.problem?.message).toContain('Configuration error at infra/net/main.tf:3.');
  expect(renderComment({ ...report, installation: 'Prod' }).body).toContain(
    `\`lockkeeper run output ${run.id.slice(0, 12)} net --installation Prod\``,
  );
  for (const name of ['tool-output', 'words'])
    expect(await cli(self, run, name, run.id, 'net')).toBe('error\n  indented\n');
  await expect(cli(self, run, 'tool-output', run.id, 'nte')).rejects.toThrow('has no line nte');
});

describe('tool output', () => {
  function printing({ harness }: StackHarness): void {
    const { tool } = harness.runner;
    harness.secrets.set('PIN', 'CANARY-known-secret');
    putPolicy(harness, stacksPolicy({ secrets: { PIN: 'env://PIN' } }));
    harness.runner.tool = async (work, at) => {
      const outcome = await tool(work, at);
      const toolOutput = `printed by ${work.destroys ? 'destroy' : work.do} CANARY-known-secret`;
      return typeof outcome === 'string' ? outcome : { ...outcome, toolOutput };
    };
  }

  test('of a destroy is shown once and masked, despite a crash or a lost response', () =>
    withFaults(/LINE#|words\//, async (self) => {
      printing(self);
      await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
      const run = await self.harness.close(7, 'one');
      expect(await cli(self, run, 'tool-output', run.id, 'net')).toBe('printed by destroy [REDACTED]\n');
      expect(everythingStored(self)).not.toMatch(/printed by|CANARY/);
    }));

  function numbering({ harness: { runner } }: Pick<StackHarness, 'harness'>): void {
    const { tool } = runner;
    let count = 0;
    runner.tool = async (work, at) => {
      if (work.root?.path === 'infra/failing') return { format: 1, toolOutput: '', ...toolFailed('init-failed') };
      const outcome = await tool(work, at);
      return typeof outcome === 'string'
        ? outcome
        : { ...outcome, toolOutput: work.restores ? 'restored' : `job ${++count}` };
    };
  }

  test('of a destroy command that succeeded is not shown, because a rotated secret in it would not be masked', async () => {
    const self = createCommandHarness();
    numbering(self);
    await self.harness.release(7, 'one', [commandLine('seed', { destroy: './drop' })]);
    const run = await self.harness.close(7, 'one');
    await expect(cli(self, run, 'tool-output', run.id, 'seed')).rejects.toThrow('has no tool output');
  });

  test('of a restore follows that of the apply', async () => {
    const self = createClusterHarness();
    const { harness } = self;
    numbering(self);
    await harness.release(7, 'one', [releaseLine({ a: '1' })]);
    const failing = stackLine('failing', { a: '1' }, { depends_on: ['app'] });
    harness.pull(7, 'two', [releaseLine({ a: '2' }), failing], { rollback: 'restore' });
    const id = await harness.event('synchronize', 7, 'two');
    await harness.quiet();
    expect(await cli(self, await harness.run(id), 'tool-output', id, 'app')).toMatch(
      /^--- Output 1 of 2 ---\njob \d\n\n--- Output 2 of 2 ---\nrestored\n\nPlanned changes:\n/,
    );
  });

  test('of an earlier stage stays readable after the next', async () => {
    const self = createStackHarness();
    const { harness } = self;
    printing(self);
    const lines = ['net', 'other'].map((id) => stackLine(id, { a: '1' }));
    harness.pull(7, 'one', [...lines, stackLine('app', { a: '1' }, { depends_on: ['net'] })]);
    const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
    await harness.quiet();
    const run = await answer(harness, await answer(harness, await harness.run(id)));
    expect(run.outcome).toBe('complete');
    for (const line of ['net', 'other', 'app'])
      expect(await cli(self, run, 'tool-output', id, line)).toMatch(
        /^--- Output 1 of \d ---\nprinted by plan \[REDACTED]\n\n--- Output 2 of \d ---\nprinted by apply /,
      );
  });
});

describe('a state that the tool could not save', () => {
  const state = '{"serial":2,"password":"CANARY-state"}';
  const unsavedState = gzipSync(state).toString('base64');
  const unsaved = (cause: 'apply-failed' | 'stopped') =>
    ({ format: 1, toolOutput: '', ...toolFailed(cause, { unsavedState, done: [] }) }) as const;

  async function expectRetrievable(self: StackHarness, run: Run): Promise<void> {
    const folder = mkdtempSync(join(tmpdir(), 'unsaved-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'errored.tfstate');
    const printed = await cli(self, run, 'unsaved-state', run.id, 'net', '-o', file);
    expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual([state, 0o600]);
    for (const secret of ['CANARY', unsavedState]) expect(printed + everythingStored(self)).not.toContain(secret);
    await expect(cli(self, run, 'unsaved-state', run.id, 'net', '-o', file)).rejects.toThrow('was not overwritten');
    await expect(cli(self, run, 'unsaved-state', run.id, 'other', '-o', file)).rejects.toThrow('no unsaved state');
  }

  test('is stored encrypted and retrieved intact, despite a crash or a lost response', () =>
    withFaults(/UNSAVED#|unsaved-state\//, async (self) => {
      self.instead = () => unsaved('apply-failed');
      const run = await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
      const problem = (await self.harness.report(run.id)).lines[0]?.problem;
      expect(problem && hintOf(problem)).toContain(`lockkeeper state unsaved ${run.id.slice(0, 12)} net`);
      await expectRetrievable(self, run);
    }));

  test('is kept for a destroy', async () => {
    const self = createStackHarness();
    await self.harness.release(7, 'one', [stackLine('net', { a: '1' })]);
    self.instead = () => unsaved('apply-failed');
    await expectRetrievable(self, await self.harness.close(7, 'one'));
  });

  test('is kept when the line’s worker is gone and the controller ends the job', async () => {
    const self = createStackHarness();
    const { harness } = self;
    harness.runner.deaf = true;
    self.instead = () => 'works';
    const id = await opened(self);
    await deliverUntil(self, () => self.jobs().length > 0);
    await handleDeadLine(
      harness.world(),
      {
        format: 1,
        run: id,
        round: 1,
        phase: 'applying',
        line: 'net',
        group: '7101',
      },
      { code: 'INTERNAL', message: 'The line cannot be queued.' },
    );
    self.instead = () => unsaved('stopped');
    await harness.quiet();
    await expectRetrievable(self, await harness.run(id));
  });
});

test('the check and the terminal name the lock’s holder while the line waits, and not once the tool runs', async () => {
  const self = createStackHarness();
  const { harness } = self;
  const check = () => [...harness.code.checks].find(([name]) => name.includes('preview'))?.[1];
  harness.secrets.set('PIN', 'CANARY-known-secret');
  putPolicy(harness, stacksPolicy({ secrets: { PIN: 'env://PIN' } }));
  self.lock = { who: 'ada', operation: 'CANARY-known-secret' };
  const id = await opened(self);
  await deliverUntil(self, () => check()?.title === 'Waiting for a state lock');
  expect(check()).toMatchObject({ status: 'in_progress', summary: expect.stringContaining('held by ada') });
  expect(everythingStored(self)).not.toContain('CANARY');

  const seen = new AbortController();
  const sessions = { current: () => ({ store: harness.world() }) } as unknown as RecoverableSession;
  await expect(
    pollRun(sessions, id, {
      progress: { show: (step) => seen.abort(step), clear: () => undefined },
      signal: seen.signal,
      everyMs: 0,
    }),
  ).rejects.toThrow(Interrupted);
  expect(seen.signal.reason).toContain('Line net is waiting: the state lock is held by ada');

  self.lock = { who: 'kim' };
  await deliverUntil(self, () => check()?.summary.includes('held by kim') === true);
  self.instead = () => 'works';
  await deliverUntil(self, () => check()?.title.startsWith('Applying…') === true);
  expect(harness.runner.processes().at(-1)?.at).toBe('working');
});
