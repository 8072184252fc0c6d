import { expect, it } from 'vitest';
import { context } from '../../drift/readers/reader.fixture.ts';
import { planOf, role, rolePolicy } from '../../drift/readers/refresh.fixture.ts';
import { readTerraformPlan } from '../../drift/readers/terraform-plan.ts';
import { scannedStack } from '../../engine/stacks/changes/scan-result.ts';
import { stackDrift } from '../../engine/stacks/job/result.ts';
import { withPartsOfLedger } from '../../engine/stacks/state/known-edits.ts';
import { stateFactsOf } from '../../iac/terraform/state/state-facts.ts';
import type { StackPlan } from '../../model/iac/tool-work.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { rulesWithResources, unmatchedResourceNames } from '../../model/scan/ignored.ts';
import type { Table } from '../../ports/table.ts';
import { ledgerKey } from '../../table/keys.ts';
import { mergeLineDrift } from './drift-of-lines.ts';
import { withPartsOfScan } from './parts-of-run.ts';

const identity = { adapter: 'terraform', account: {}, key: 'iam' };
const spec = { id: 'iam', adapter: 'terraform', op: 'root' };

const otherRoot = {
  resources: [
    { mode: 'managed', type: 'aws_iam_role_policy', name: 'a', instances: [{ attributes: rolePolicy('a').recorded }] },
  ],
};
const facts = stateFactsOf(JSON.stringify(otherRoot), undefined, () => false);

const planWith = (...policies: string[]): StackPlan => ({
  changes: [],
  drift: readTerraformPlan(planOf([role([], policies)]), context).records,
  outputs: {},
  version: '1.11.2',
});

function runOf(plan: StackPlan) {
  const results = [
    { scanned: scannedStack(identity, plan, []), drift: stackDrift(spec, 'iam', plan) },
    { kind: 'stack', record: { parts: facts?.parts } },
  ];
  const lines = results.map((result) => ({ spec, result }) as unknown as RunLine);
  return {
    scanned: withPartsOfScan(lines)[0]?.result?.scanned,
    reported: mergeLineDrift(lines.map((line) => ({ line, drift: line.result?.drift ?? [], wants: [] }))),
  };
}

it('a policy that another root of the run manages is set apart', () => {
  const records = [{ status: 'in-sync', setApart: [{ path: 'inline_policy', reason: 'sibling' }] }];
  expect(runOf(planWith('a'))).toMatchObject({ reported: [], scanned: { resources: [], stack: { records } } });
});

it('a policy beside it is still drift', () => {
  const { scanned, reported } = runOf(planWith('a', 'b'));
  const path = planWith('b').drift[0]?.attributes?.[0]?.path;
  expect(scanned?.resources).toMatchObject([{ drifted: 'changed', change: { fields: [{ path }] } }]);
  expect(reported.map(({ kind, parts }) => [kind, parts])).toEqual([['changed', undefined]]);
});

it.each([
  [{}, 'in-sync'],
  [{ orphan: true }, 'drifted'],
  [{ createdBy: 'damaged' }, 'drifted'],
])('with the ledger entry %j for that root, the role is %s', async (entry, status) => {
  const seen = { ...facts, sequence: '1', scope: 'main' };
  const stack = { tool: 'terraform', root: { path: 'other', varFiles: [] }, commit: 'c', sealed: '', seen };
  const named = { ...spec, account: { repository: '1' }, key: 'other', label: 'other', opVersion: 1, provider: {} };
  const entries = [{ ...named, createdBy: 'lockkeeper', run: 'r', fence: 1, sequence: '1', stack, ...entry }];
  const item = { ...ledgerKey('main', 'other'), line: 'other', version: '1', fence: 1, needs: [], entries };
  const table = { query: async () => [item] } as unknown as Table;
  expect((await withPartsOfLedger({ ports: { table }, scope: 'main' }, planWith('a'))).drift).toMatchObject([
    { status },
  ]);
});

it('drift.ignore covers one policy, in scans and plans', () => {
  const plan = planWith('b');
  const ignores = [{ path: plan.drift[0]?.attributes?.[0]?.path ?? '', reason: 'another team’s' }];
  expect(scannedStack(identity, plan, ignores).stack?.records).toMatchObject([
    { status: 'in-sync', setApart: [{ reason: 'ignored' }] },
  ]);
  expect(stackDrift({ ...spec, ignores }, 'iam', plan)).toEqual([]);
  expect(stackDrift({ ...spec, ignores }, 'iam', planWith('b', 'c'))).toHaveLength(1);
});

it('drift.ignore covers any attribute in a plan, unless the plan overwrites it or another one drifted', () => {
  const edited = { address: 'any_thing.a', recorded: { a: 1, b: 1 }, live: { a: 2, b: 2 } };
  const drift = readTerraformPlan(planOf([edited]), context).records;
  const count = (paths: string[], changes: StackPlan['changes'] = []): number =>
    stackDrift({ ...spec, ignores: paths.map((path) => ({ path, reason: 'r' })) }, 'iam', { drift, changes }).length;
  const update = { address: edited.address, type: 'any_thing', actions: ['update'], paths: ['a'] } as const;
  expect([count(['a', 'b']), count(['a']), count(['a', 'b'], [update])]).toEqual([0, 1, 1]);
  expect(count(['a', 'b'], [{ ...update, paths: ['c'] }])).toBe(0);
});

it('drift.ignore matches a stack’s resource that is in sync', () => {
  const rules = ['aws_iam_role.app', 'iam/aws_iam_role.app', 'typo'].map((resource) => ({ resource, reason: 'r' }));
  expect(unmatchedResourceNames([rulesWithResources(rules, scannedStack(identity, planWith(), rules), 'iam')])).toEqual(
    ['typo'],
  );
});

it('does not say that a part stays when its resource is deleted', () => {
  const { drift } = planWith('b');
  const changes = drift.map(({ address }) => ({ address, actions: ['delete'] })) as never;
  expect(stackDrift(spec, 'iam', { drift, changes: [] })[0]?.message).toContain('does not remove');
  expect(stackDrift(spec, 'iam', { drift, changes })[0]?.message).not.toContain('does not remove');
});
