/** Creates dashboard rows and requests directly, without an issue. */

import { dashboardMessage } from '../../../events/control/control-codec.ts';
import { putPolicy } from '../../../test/support/harness/approvals.ts';
import { commitOf, type Harness, planOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import { stackKeys } from '../../../test/support/ports/test-keys.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { type LineEffects, storeEffects } from '../../model/approval/plan-document.ts';
import { checkboxId } from '../../model/dashboard/checkbox.ts';
import type { RowCheckboxKind } from '../../model/dashboard/requested-changes.ts';
import { hashOfValue } from '../../model/op/value.ts';
import { policyPath } from '../../policy/policy.ts';
import { always } from '../../ports/table.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { parseDashboardRequest } from '../../store/dashboard/codec.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { dashboardPartition, dashboardRequestKey, issueKey, rowKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';

const of = (value: string) => fingerprint(stackKeys.fingerprint, hashOfValue(value));

/** An update effect as a scan stores it, or a create effect if `before` is absent. */
export const effectOn = (name: string, after: string, before?: string): Effect => ({
  address: JSON.stringify(['example', [['place', 'here']], `thing:${name}`]),
  action: before === undefined ? 'create' : 'update',
  paths: [{ path: 'value', ...(before === undefined ? {} : { before: of(before) }), after: of(after) }],
  ...(before === undefined ? {} : { before: of(before) }),
  after: of(after),
  waitsFor: [],
});

const writerOf = (harness: Harness) => ({ table: harness.memory.table, ids: harness.world().ids });

/** Moves the default branch to a commit without sending a webhook. */
export function onMain(
  harness: Harness,
  commit: string,
  changes: readonly object[],
  policy: object = { events: { push: ['preview'] } },
): void {
  putPolicy(harness, JSON.stringify({ version: 1, ...policy }));
  harness.code.commit(commitOf(commit), planPath, planOf(changes));
  harness.code.commit(commitOf(commit), policyPath, JSON.stringify({ version: 1, ...policy }));
  harness.code.tips.set('main', commitOf(commit));
  harness.code.people.set('kim', 'write').set('robin', 'write').set('sam', 'read');
}

/** Applies the default branch's plan in its scope, as a push would. */
export async function released(harness: Harness, commit: string, environment = 'preview'): Promise<void> {
  await harness.command({ intent: 'follow', commit, environment, scope: 'main', branch: 'main' });
  await harness.quiet();
}

export interface ShownCheckbox {
  readonly box: RowCheckboxKind;
  readonly digest: string;
  readonly run: string;
  readonly environment: string;
}

/** Stores a row and returns its checkbox markers. */
export async function showRow(
  harness: Harness,
  shown: { readonly pending?: LineEffects; readonly drift?: LineEffects },
  environment = 'preview',
): Promise<Readonly<Record<RowCheckboxKind, ShownCheckbox>>> {
  const source = {
    run: `scan ${harness.clock.now()}`,
    commit: commitOf('seen'),
    asOf: { fence: 1, at: new Date(harness.clock.now()).toISOString() },
  };
  const { objects } = harness.bucket;
  const pending = shown.pending && {
    ...source,
    digest: await storeEffects(objects, shown.pending),
    counts: {},
    changes: [],
  };
  const drift = shown.drift && {
    ...source,
    digest: await storeEffects(objects, shown.drift),
    counts: {},
    resources: [],
  };
  const row = {
    format: 1,
    repository: repository.id,
    plan: 'main',
    environment,
    ...(pending && { pending }),
    ...(drift && { drift }),
    seen: source,
  };
  await write(
    writerOf(harness),
    rowKey(repository.id, 'main', environment),
    (version) => ({ put: { ...row, version } }),
    always,
  );
  await write(writerOf(harness), issueKey(repository.id), { put: { format: 1, repository, number: 1 } }, always);
  const boxOf = (box: RowCheckboxKind, digest = ''): ShownCheckbox => ({ box, digest, run: source.run, environment });
  return { apply: boxOf('apply', pending?.digest), repair: boxOf('repair', drift?.digest) };
}

/** Records and queues a dashboard request. Returns its sort key. */
export async function submitRequest(
  harness: Harness,
  shown: ShownCheckbox,
  by: { readonly login: string; readonly type?: string } = { login: 'kim' },
  more: Partial<DashboardRequest> = {},
): Promise<string> {
  const marker = {
    box: shown.box,
    plan: 'main',
    environment: shown.environment,
    digest: shown.digest,
    run: shown.run,
    no: 0,
    ...more,
  };
  const key = dashboardRequestKey(repository.id, checkboxId(marker));
  const at = new Date(harness.clock.now()).toISOString();
  const put = { format: 1, repository: repository.id, by: { type: 'User', ...by }, at, state: 'asked', ...marker };
  await write(writerOf(harness), key, (version) => ({ put: { ...put, version } }), always);
  await queueRequest(harness, key.sk);
  return key.sk;
}

export const queueRequest = (harness: Harness, sk: string): Promise<void> =>
  harness.queues.queues.control(dashboardMessage(repository.id, sk));

export async function readRequest(harness: Harness, sk: string): Promise<DashboardRequest> {
  const item = await harness.memory.table.get({ pk: dashboardPartition(repository.id), sk });
  if (!item) throw new Error(`there is no dashboard request ${sk}`);
  return parseDashboardRequest(item);
}
