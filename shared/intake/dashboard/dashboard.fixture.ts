/** Creates dashboard rows and requests directly, without an issue. */
import { controlFormat } from '../../../events/control-message.ts';
import { putPolicy } from '../../../test/support/ports/people.ts';
import { stackKeys } from '../../../test/support/ports/stack-keys.ts';
import { commitOf, planOf, planPath, repository, type Workbench } from '../../../test/support/ports/workbench.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { type LineEffects, storeEffects } from '../../model/approval/effects-document.ts';
import { checkboxId } from '../../model/dashboard/checkbox.ts';
import type { RowCheckboxKind } from '../../model/dashboard/requested-changes.ts';
import { hashOfValue } from '../../model/op/value.ts';
import { policyPath } from '../../policy/policy-file.ts';
import { always } from '../../ports/condition.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { type DashboardRequest, parseDashboardRequest } from '../../store/dashboard/dashboard-request.ts';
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

const writerOf = (bench: Workbench) => ({ table: bench.memory.table, ids: bench.world().ids });

/** Moves the default branch to a commit without sending a webhook. */
export function onMain(bench: Workbench, commit: string, changes: readonly object[], policy: object = { events: { push: ['preview'] } }): void {
  putPolicy(bench, JSON.stringify({ version: 1, ...policy }));
  bench.code.commit(commitOf(commit), planPath, planOf(changes));
  bench.code.commit(commitOf(commit), policyPath, JSON.stringify({ version: 1, ...policy }));
  bench.code.tips.set('main', commitOf(commit));
  bench.code.people.set('kim', 'write').set('robin', 'write').set('sam', 'read');
}

/** Applies the default branch's plan in its scope, as a push would. */
export async function released(bench: Workbench, commit: string, environment = 'preview'): Promise<void> {
  await bench.command({ intent: 'follow', commit, environment, scope: 'main', branch: 'main' });
  await bench.quiet();
}

export interface ShownBox {
  readonly box: RowCheckboxKind;
  readonly digest: string;
  readonly run: string;
  readonly environment: string;
}

/** Stores a row and returns its checkbox markers. */
export async function showRow(
  bench: Workbench,
  shown: { readonly pending?: LineEffects; readonly drift?: LineEffects },
  environment = 'preview',
): Promise<Readonly<Record<RowCheckboxKind, ShownBox>>> {
  const source = { run: `scan ${bench.clock.now()}`, commit: commitOf('seen'), asOf: { fence: 1, at: new Date(bench.clock.now()).toISOString() } };
  const { objects } = bench.bucket;
  const pending = shown.pending && { ...source, digest: await storeEffects(objects, shown.pending), counts: {}, changes: [] };
  const drift = shown.drift && { ...source, digest: await storeEffects(objects, shown.drift), counts: {}, resources: [] };
  const row = { format: 1, repository: repository.id, plan: 'main', environment, ...(pending && { pending }), ...(drift && { drift }), seen: source };
  await write(writerOf(bench), rowKey(repository.id, 'main', environment), (version) => ({ put: { ...row, version } }), always);
  await write(writerOf(bench), issueKey(repository.id), { put: { format: 1, repository, number: 1 } }, always);
  const boxOf = (box: RowCheckboxKind, digest = ''): ShownBox => ({ box, digest, run: source.run, environment });
  return { apply: boxOf('apply', pending?.digest), repair: boxOf('repair', drift?.digest) };
}

/** Records and queues a dashboard request. Returns its sort key. */
export async function ticks(
  bench: Workbench,
  shown: ShownBox,
  by: { readonly login: string; readonly type?: string } = { login: 'kim' },
  more: Partial<DashboardRequest> = {},
): Promise<string> {
  const marker = { box: shown.box, plan: 'main', environment: shown.environment, digest: shown.digest, run: shown.run, no: 0, ...more };
  const key = dashboardRequestKey(repository.id, checkboxId(marker));
  const at = new Date(bench.clock.now()).toISOString();
  const put = { format: 1, repository: repository.id, by: { type: 'User', ...by }, at, state: 'asked', ...marker };
  await write(writerOf(bench), key, (version) => ({ put: { ...put, version } }), always);
  await queueRequest(bench, key.sk);
  return key.sk;
}

export const queueRequest = (bench: Workbench, sk: string): Promise<void> =>
  bench.queues.queues.control({ format: controlFormat.dashboard, look: 'dashboard', tick: sk, group: repository.id });

export async function readRequest(bench: Workbench, sk: string): Promise<DashboardRequest> {
  const item = await bench.memory.table.get({ pk: dashboardPartition(repository.id), sk });
  if (!item) throw new Error(`there is no tick ${sk}`);
  return parseDashboardRequest(item);
}
