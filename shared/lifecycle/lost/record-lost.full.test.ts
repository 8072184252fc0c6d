import { expect, test } from 'vitest';
import { mayFail, runUntilIdle, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { createHarness } from '../../../test/support/harness/harness.ts';
import { exampleRegistry, things } from '../../../test/support/ports/example-op.ts';
import { ownerMark } from '../../engine/inspect/ownership/owner-mark.ts';
import { codedError } from '../../errors/error.ts';
import type { Op } from '../../model/op/op.ts';
import { at, key, losePreview, marking, night } from './lost.fixture.ts';

test.each([
  [ownerMark(at, 'feat-7', key), ['STATE_MISSING']],
  [ownerMark({ ...at, repository: '1' }, 'feat-7', key), []],
])('a destroy leaves a lost resource with the mark %s, and warns with %j', async (mark, codes) => {
  const harness = createHarness('installation', { registry: marking(mark) });
  await losePreview(harness);
  const id = await harness.command({ commit: 'one', intent: 'destroy', scope: 'pr-7', pullRequest: 7 });
  await harness.quiet();
  expect((await harness.report(id)).warnings.map(({ code }) => code)).toEqual(codes);
  expect(harness.provider.names()).toEqual(['pr-7=1']);
});

test('a destroy and a forget say that a provider refused the search', async () => {
  const listMarked: Op['listMarked'] = () => Promise.reject(codedError('PROVIDER_AUTH', 'The key has expired.'));
  const op = { ...things, listMarked } as Op;
  const harness = createHarness('installation', { registry: { ...exampleRegistry, find: () => op } });
  await losePreview(harness);
  const id = await harness.command({ commit: 'one', intent: 'destroy', scope: 'pr-7', pullRequest: 7 });
  await harness.quiet();
  expect((await harness.report(id)).warnings).toMatchObject([
    { code: 'STATE_MISSING', message: expect.stringContaining('The key has expired.') },
  ]);
  const options = { busy: 'wait', confirmed: true, forget: true } as const;
  const forget = await harness.command({ commit: 'one', intent: 'prune', scope: 'pr-7', pullRequest: 7, options });
  await harness.quiet();
  expect(await harness.report(forget)).toMatchObject({ status: 'failed', problem: { code: 'PROVIDER_AUTH' } });
});

sweepFaults(
  'with one fault',
  {
    async 'a lost preview is removed'(harness) {
      await night(harness);
      await runUntilIdle(harness);
      if (!mayFail(harness)) expect(harness.provider.names()).toEqual([]);
    },
  },
  { registry: marking(ownerMark(at, 'feat-7', key)), first: losePreview },
);
