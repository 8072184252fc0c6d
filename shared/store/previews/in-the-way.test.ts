import { expect, test } from 'vitest';
import { putPolicy } from '../../../test/support/harness/approvals.ts';
import { createHarness, repository, scopeOf } from '../../../test/support/harness/harness.ts';
import { codedError } from '../../errors/error.ts';
import type { PullRequest } from '../../ports/code-host.ts';
import { present } from '../../ports/table.ts';
import { scopePartition } from '../../table/keys.ts';
import { closedPreviews } from './in-the-way.ts';

/** Pull requests 7 and 8 were closed without an event. */
async function withClosedPreviews() {
  const harness = createHarness();
  for (const number of [7, 8]) {
    await harness.release(number, `c${number}`, [{ id: 'a', things: { [`x${number}`]: '1' } }]);
    harness.code.pulls.set(number, { ...(harness.code.pulls.get(number) as PullRequest), open: false });
  }
  async function removable() {
    const unknown: string[] = [];
    const place = { repository, environment: 'preview', scope: 'pr-9' };
    const closed = await closedPreviews(harness.world(), place, ['pr-7', 'pr-8'], ({ code }) => unknown.push(code));
    return { scopes: closed.map(({ scope }) => scope), unknown };
  }
  return { harness, removable };
}

test('a preview is kept if the host does not say whether its pull request is closed', async () => {
  const { harness, removable } = await withClosedPreviews();
  const { pullRequest } = harness.code.host;
  harness.code.host.pullRequest = (of, number) =>
    number === 7 ? Promise.reject(codedError('PROVIDER_TRANSIENT', 'No answer.')) : pullRequest(of, number);
  expect(await removable()).toEqual({ scopes: ['pr-8'], unknown: ['PROVIDER_TRANSIENT'] });
});

test('a preview is kept if its state is damaged', async () => {
  const { harness, removable } = await withClosedPreviews();
  for (const { pk, sk } of harness.memory.items((item) => item.pk === scopePartition(scopeOf(7))))
    await harness.memory.table.write({ pk, sk }, { set: { format: 0 } }, present);
  expect(await removable()).toEqual({ scopes: ['pr-8'], unknown: ['RECEIPT_CORRUPT'] });
});

test('all previews are kept while the policy is invalid', async () => {
  const { harness, removable } = await withClosedPreviews();
  putPolicy(harness, 'version: 1\nunknown: true');
  expect((await removable()).scopes).toEqual([]);
});
