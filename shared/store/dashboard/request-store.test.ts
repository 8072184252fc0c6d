import { expect, test } from 'vitest';
import { createHarness, repository } from '../../../test/support/harness/harness.ts';
import { identifyRequester } from '../../approvals/decisions/authorize-requester.ts';
import { readDashboardRequests, recordDashboardRequest } from './request-store.ts';

const marker = { box: 'apply', plan: 'main', environment: 'preview', digest: 'abc', run: 'one', no: 0 } as const;
const at = (second: number): string => `2026-03-01T00:00:0${second}.000Z`;

test('a user who selects a checkbox again while their request is active gets no second one', async () => {
  const ports = createHarness().world();
  const select = (second: number) =>
    recordDashboardRequest(ports, repository.id, marker, { by: { login: 'kim', type: 'User' }, at: at(second) });
  expect([await select(1), await select(2)]).toEqual([expect.any(String), undefined]);
  expect(await readDashboardRequests(ports.table, repository.id)).toMatchObject([{ at: at(1), last: at(2) }]);
});

test('a request without a known user is refused', async () => {
  const ports = createHarness().world();
  await recordDashboardRequest(ports, repository.id, marker, { at: at(1) });
  expect((await readDashboardRequests(ports.table, repository.id)).map(identifyRequester)).toMatchObject([
    { code: 'TICK_UNVERIFIED' },
  ]);
});
