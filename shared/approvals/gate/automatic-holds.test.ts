import { expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { createRollbacks, setting } from '../../../test/support/harness/rollbacks.ts';
import { stackLine } from '../../../test/support/harness/stacks.ts';
import { codedError } from '../../errors/error.ts';
import { createRun } from '../../store/runs/create-run.ts';
import { buildUndoRun } from '../../store/runs/undo.ts';

test('a rejection holds the environment even if the commit’s files are too large to read', async () => {
  const { harness, merge, holds } = createRollbacks();
  const run = await merge('1', [stackLine('net', { a: 'x' })]);
  harness.code.host.archive = () => Promise.reject(codedError('SOURCE_TOO_LARGE', 'It is too large.'));
  expect((await answer(harness, run, 'reject')).outcome).toBe('rejected');
  expect(await holds()).toMatchObject([{ commit: run.commit }]);
});

test.each([
  ['holds nothing', false, 0],
  ['holds the environment if the release’s receipt is missing', true, 1],
])('an undo of a release that changed nothing %s', async (_, isMissing, count) => {
  const { harness, release, holds } = createRollbacks();
  await release('1', [setting('price', 1)]);
  const empty = await release('2', [setting('price', 1)]);
  const { objects } = harness.bucket;
  const { get } = objects;
  objects.get = async (key, version) => (isMissing && key === empty.progress.report ? undefined : get(key, version));
  await createRun(harness.world(), 'undo', buildUndoRun(empty));
  await harness.quiet();
  expect(await holds()).toHaveLength(count);
});
