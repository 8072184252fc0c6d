import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { principalOf } from '../../../test/support/harness/approvals.ts';
import { commitOf, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { chainPolicy, createChain, decide, linesOf } from '../../../test/support/harness/promotion.ts';
import { createRollbacks, requestRollback, setting } from '../../../test/support/harness/rollbacks.ts';
import { codedError } from '../../errors/error.ts';
import { command } from '../../intake/tests/holds.fixture.ts';
import type { Run } from '../../model/run/run.ts';
import { policyPath } from '../../policy/policy.ts';

const allowing = (line: string): object => parse(`rules: [{ name: routine, match: { line: ${line} }, then: allow }]`);
const reasonOf = async (harness: Harness, run: Run | undefined) =>
  (await harness.report(run?.id ?? '')).ruling?.effects[0]?.reason;

/** A rule has released commit `2` without an approval. */
async function releasedByRule() {
  const world = createRollbacks('production', allowing('price'));
  await world.release('1', [setting('price', 1)]);
  expect((await world.merge('2', [setting('price', 2)])).outcome).toBe('complete');
  return world;
}

test.each(['GIT_FAILED', 'PROVIDER_NOT_FOUND'] as const)(
  'no rule allows a plan if reading the last released policy fails with %s',
  async (code) => {
    const { harness, merge } = await releasedByRule();
    const { file } = harness.code.host;
    harness.code.host.file = (repository, path, commit) =>
      path === policyPath && commit === commitOf('2')
        ? Promise.reject(codedError(code, 'No such commit.'))
        : file(repository, path, commit);
    const run = await merge('3', [setting('price', 3)]);
    expect([run.phase, harness.provider.names()]).toEqual(['awaiting', ['price=2']]);
    expect(await reasonOf(harness, run)).toContain(`${commitOf('2').slice(0, 7)}, cannot be read`);
  },
);

test('no rule allows a plan if the last released policy is invalid', async () => {
  const { harness, merge } = await releasedByRule();
  harness.code.commit(commitOf('2'), policyPath, 'version: 1\nunknown: true');
  const run = await merge('3', [setting('price', 3)]);
  expect([run.phase, harness.provider.names()]).toEqual(['awaiting', ['price=2']]);
  expect(await reasonOf(harness, run)).toContain('has other rules');
});

test('no rule allows a commit that was rolled back upstream, even after its hold is lifted', async () => {
  const approvers = [{ github: 'kim', aws: principalOf('kim') }];
  const after = { environment: 'staging', soak: '30m' };
  const chain = createChain(chainPolicy({ after, approvers, ...allowing('production') }));
  const { harness } = chain;
  harness.code.repository = repository;
  await chain.merge('one', linesOf('one'));
  await chain.pass(31);
  await decide(chain);
  await chain.merge('two', linesOf('two'));
  await requestRollback(harness, { environment: 'staging' });
  await chain.settle();
  for (const environment of ['staging', 'production']) await command(harness, 'kim', `unhold ${environment}`);
  await chain.merge('three', linesOf('three'));
  await chain.pass(31);
  expect(chain.commitIn('production')).toBe('one');
  expect(await reasonOf(harness, chain.awaiting())).toContain(
    `commit ${commitOf('two').slice(0, 7)}, which was rolled back in staging`,
  );
});
