import { expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { createPulumiHarness, type PulumiHarness, pulumiLine } from '../../../test/support/harness/pulumi.ts';
import type { Run } from '../../model/run/run.ts';

/** Whole runs with the real Pulumi driver and the fake Pulumi. */

const bucket = (properties: object) => ({ type: 'aws:s3/bucket:Bucket', properties });
const program = (size: number) => ({
  resources: { a: bucket({ size }), b: bucket({ of: '${a.id}' }) },
  outputs: { url: '${a.id}', secret: { 'fn::secret': 'CANARY-output' } },
});

/** A production run waiting for approval. */
async function asked({ harness }: PulumiHarness, changes: readonly object[], commit: string): Promise<Run> {
  harness.clock.advance(1000);
  harness.pull(7, commit, changes);
  const id = await harness.command({ commit, environment: 'production', scope: 'main' });
  await harness.quiet();
  return harness.run(id);
}

test('without approval, one job previews and updates the stack and returns its outputs', async () => {
  const self = createPulumiHarness();
  self.program('one', 'net', program(1));
  const lines = [
    pulumiLine('net', { outputs: ['url', 'secret'] }),
    { id: 'app', things: { x: { from: 'net.url' }, y: { from: 'net.secret' } } },
  ];
  const run = await self.harness.release(7, 'one', lines);
  expect(await self.harness.report(run.id)).toMatchObject({ status: 'complete' });
  expect(self.harness.provider.names()).toEqual(['x=a-1', 'y=CANARY-output']);
  expect(self.calls.filter((call) => /^(preview|up)/.test(call)).map((call) => call.split(' ')[0])).toEqual([
    'preview',
    'up',
  ]);
  expect(self.calls.find((call) => call.startsWith('up'))).toContain('--skip-preview');
  self.program('two', 'net', program(1));
  const again = await self.harness.release(7, 'two', lines);
  expect(await self.harness.statuses(again.id)).toMatchObject({ net: 'unchanged' });
  expect(self.calls.filter((call) => call.startsWith('up'))).toHaveLength(1);
});

test('an approved update follows its saved plan after a fresh preview', async () => {
  const self = createPulumiHarness();
  self.program('one', 'net', program(1));
  const run = await asked(self, [pulumiLine('net')], 'one');
  expect(run).toMatchObject({ phase: 'awaiting', approval: { request: { q: 1 } } });
  expect(self.backend().world()).toEqual({});
  self.calls.length = 0;
  expect(await answer(self.harness, run)).toMatchObject({ phase: 'done', outcome: 'complete' });
  expect(self.backend().world()).toMatchObject({ a: { size: 1 }, b: {} });
  const last = self.calls.filter((call) => /^(preview|up)/.test(call));
  expect(last.at(-2)).toBe(
    'preview --json --non-interactive --color never --stack dev --save-plan --event-log --show-sames --show-replacement-steps',
  );
  expect(last.at(-1)).toBe('up --yes --json --non-interactive --color never --stack dev --plan');
});

test('a change after approval stops the update and needs a new approval', async () => {
  const self = createPulumiHarness();
  self.program('one', 'net', program(1));
  await self.harness.release(7, 'one', [pulumiLine('net')]);
  const other = createPulumiHarness();
  other.program('one', 'net', program(1));
  const run = await asked(other, [pulumiLine('net')], 'one');
  other.backend().write('dev', self.backend().read('dev') ?? { resources: [], outputs: {}, pending: [] });
  const state = await answer(other.harness, run);
  expect(state).toMatchObject({ round: 2 });
  // The new plan has no changes, so the existing stack is recorded without an update.
  expect(other.backend().world()).toEqual({});
  expect(other.calls.filter((call) => call.startsWith('up'))).toEqual([]);
});

test('I1: no stack value is stored, including an old secret quoted in a plan violation', async () => {
  const self = createPulumiHarness();
  const resources = { a: bucket({ password: { 'fn::secret': 'CANARY-secret' }, note: 'CANARY-plain' }) };
  self.program('one', 'net', { resources, outputs: { secret: { 'fn::secret': 'CANARY-output' } } });
  const run = await asked(self, [pulumiLine('net')], 'one');
  self.mischief({ plays: { up: { stdout: refusal, exit: 1 } } });
  await answer(self.harness, run);
  expect(self.calls.some((call) => call.startsWith('up'))).toBe(true);
  expect(JSON.stringify(self.harness.memory.items())).not.toContain('CANARY');
});

const refusal = `${JSON.stringify({
  steps: [],
  diagnostics: [
    {
      urn: 'urn:pulumi:dev::shop::a:b:C::d',
      severity: 'error',
      message:
        'error: resource urn:pulumi:dev::shop::a:b:C::d violates plan: properties changed: ~~password[{&{{CANARY-rotated-1}}}!={&{{[secret]}}}]\n',
    },
  ],
  duration: 1,
  changeSummary: { same: 1 },
})}\n`;

test('closing the pull request destroys the stack', async () => {
  const self = createPulumiHarness();
  self.program('one', 'net', program(1));
  await self.harness.release(7, 'one', [pulumiLine('net')]);
  expect(Object.keys(self.backend().world())).toEqual(['a', 'b']);
  const run = await self.harness.close(7, 'one');
  expect(await self.harness.report(run.id)).toMatchObject({ status: 'complete' });
  expect(self.backend().world()).toEqual({});
  expect(self.calls.at(-1)).toMatch(/^stack export/);
});
