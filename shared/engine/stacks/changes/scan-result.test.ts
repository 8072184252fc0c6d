import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { anyGraph } from '../../../drift/format/placement.ts';
import { readTerraformPlan } from '../../../drift/readers/terraform-plan.ts';
import { readPulumiStream } from '../../../iac/pulumi/refresh/stream.ts';
import { changesOfPlan } from '../../../iac/terraform/plan/changes.ts';
import { parseJson } from '../../../json/parse-json.ts';
import type { StackChange, StackPlan } from '../../../model/iac/tool-work.ts';
import type { IgnoreRule } from '../../../model/scan/ignored.ts';
import { scannedStack, summarizeDriftRecords } from './scan-result.ts';

const identity = { adapter: 'terraform', account: { repository: '1' }, key: 'infra' };
const key = { id: 'k1', key: Buffer.alloc(32, 7) };
const recorded = (name: string): Uint8Array =>
  readFileSync(join(import.meta.dirname, '../../../../test/recordings', name));
const context = { member: 'infra', observedAt: '2026-11-30T12:00:00Z', show: [], key, graph: anyGraph };

function terraform(name: string): StackPlan {
  const json = parseJson(recorded(`terraform-drift/${name}`));
  const drift = readTerraformPlan(json, context).records;
  return {
    changes: changesOfPlan(json, { key, show: [] }),
    drift,
    outputs: {},
    version: '1.11.4',
    saved: { bytes: '', sha256: 'f'.repeat(64) },
  };
}

const scan = (plan: StackPlan, rules: readonly IgnoreRule[] = []) => scannedStack(identity, plan, rules);
const words = (plan: StackPlan, rules: readonly IgnoreRule[] = []) =>
  scan(plan, rules).resources.map(
    ({ key: name, drifted, pending, effect }) =>
      `${name}: ${drifted ?? ''} ${pending ? 'pending' : ''} ${effect?.action ?? ''}`,
  );

describe('a stack changed outside Lockkeeper', () => {
  const plan = terraform('plan-drift.json');

  it('reports drift and no pending changes (drift-changed)', () => {
    const { resources } = scan(plan);
    expect(resources.length).toBeGreaterThan(4);
    expect(resources.every(({ pending }) => pending === undefined)).toBe(true);
    expect(resources.filter(({ drifted }) => drifted === undefined).map(({ label }) => label)).toEqual([
      'output.password',
      'output.web_name',
    ]);
    expect(words(plan)).toContain('infra/module.inner.restapi_object.child: changed  update');
  });

  it('reports deleted files as missing, with create effects (removed-file)', () => {
    const missing = scan(plan).resources.filter(({ drifted }) => drifted === 'missing');
    expect(missing.map(({ label }) => label)).toContain('local_sensitive_file.key');
    expect(new Set(missing.map(({ effect, change }) => `${effect?.action} ${change?.kind}`))).toEqual(
      new Set(['create create']),
    );
  });

  it('names paths and keyed fingerprints, and no value (I1)', () => {
    const text = JSON.stringify(scan(plan));
    expect(text).not.toContain('CANARY');
    expect(text).not.toContain('edited-by-resolved');
  });

  it('has a head effect without the saved plan, whose bytes vary', () => {
    const { stack } = scan(plan);
    expect(stack?.head).toEqual({
      address: JSON.stringify(['terraform', [['repository', '1']], 'infra']),
      action: 'run',
      paths: [],
      waitsFor: [],
    });
  });

  it('keeps details for drifted resources and a summary for the rest', () => {
    const { stack } = scan(plan);
    expect(stack).toMatchObject({ engine: 'terraform', read: 'plan', version: '1.11.4' });
    const statuses = Object.groupBy(stack?.records ?? [], ({ status }) => status);
    expect([statuses['drifted']?.length, statuses['missing']?.length, statuses['in-sync']?.length]).toEqual([3, 3, 2]);
  });

  it('gets a new drift fingerprint after another outside change, but not after a plan change', () => {
    const prints = (of: StackPlan) => Object.fromEntries(scan(of).resources.map((one) => [one.key, one.fingerprint]));
    const now = prints(plan);
    const web = 'infra/restapi_object.member["web"]';
    expect(now[web]).toMatch(/^[0-9a-f]{64}$/);
    const edited = plan.drift.map((record) =>
      record.address === 'restapi_object.member["web"]'
        ? {
            ...record,
            attributes: (record.attributes ?? []).map((one) => ({ ...one, fingerprints: { key: 'k1', after: 'ff' } })),
          }
        : record,
    );
    expect(prints({ ...plan, drift: edited })[web]).not.toBe(now[web]);
    expect(
      prints({ ...plan, changes: plan.changes.map((one) => ({ ...one, after: { key: 'k1', mac: 'ff' } })) }),
    ).toEqual(now);
  });
});

describe('a stack with drift and planned changes', () => {
  it('reports both', () => {
    const found = scan(terraform('plan-drift-and-change.json')).resources;
    const both = found.filter(({ drifted, pending }) => drifted !== undefined && pending === true);
    expect(both.map(({ label }) => label)).toEqual(['restapi_object.secretive']);
    expect(found.every(({ effect }) => effect !== undefined)).toBe(true);
  });

  it('treats deletions and replacements as pending, never as repairs', () => {
    const drift = [{ ...of('a'), status: 'drifted', attributes: [{ path: 'name' }] }] as const;
    for (const actions of [['delete', 'create'], ['create', 'delete'], ['delete']] as const)
      expect(words({ ...nothing, drift, changes: [{ ...change('a'), actions, paths: ['name'] }] })[0]).toMatch(
        /changed pending/,
      );
  });
});

const nothing: StackPlan = { changes: [], drift: [], outputs: {}, version: '1' };
const of = (address: string) =>
  ({
    member: 'infra',
    engine: 'terraform',
    address,
    node: null,
    observedAt: '2026-11-30T12:00:00Z',
    read: 'plan',
  }) as const;
const change = (address: string): StackChange => ({ address, type: 't', actions: ['update'], paths: ['name'] });

describe('ignored stack drift', () => {
  const plan = terraform('plan-drift.json');
  const ignoreAll = [{ reason: 'somebody else sees to it' }];

  it('is not reported, whether ignored by resource or path', () => {
    const gone = words(plan, [{ resource: 'restapi_object.member["web"]', reason: 'the shop names it' }]).find((one) =>
      one.includes('member["web"]'),
    );
    expect(gone).toBe('infra/restapi_object.member["web"]:  pending update');
    const [left] = scan(
      { ...nothing, drift: [{ ...of('a'), status: 'drifted', attributes: [{ path: 'x.y' }, { path: 'z' }] }] },
      [{ path: 'x', reason: 'r' }],
    ).resources;
    expect(left).toMatchObject({
      drifted: 'changed',
      change: { fields: [{ path: 'z' }] },
      ignored: [{ path: 'x.y', reason: 'r' }],
    });
  });

  it('does not make the rest of a resource’s drift new when it changes', () => {
    const printWith = (after: string) => {
      const attributes = [{ path: 'x', after }, { path: 'z' }];
      const drift = [{ ...of('a'), status: 'drifted', attributes }] as const;
      return scan({ ...nothing, drift }, [{ path: 'x', reason: 'r' }]).resources[0]?.fingerprint ?? expect.fail();
    };
    expect(printWith('1')).toBe(printWith('2'));
  });

  it('has no effects if nothing else changes', () => {
    const { resources, stack } = scan(plan, ignoreAll);
    expect(
      resources.every(
        ({ drifted, pending, effect }) => drifted === undefined && pending === undefined && effect === undefined,
      ),
    ).toBe(true);
    expect(stack?.head).toBeUndefined();
  });

  it('is listed with other changes, because the tool applies its whole plan', () => {
    const both = {
      ...plan,
      changes: [...plan.changes, { ...change('terraform_data.new'), actions: ['create' as const] }],
    };
    const written = both.changes.filter(({ actions }) =>
      actions.some((action) => action !== 'none' && action !== 'read'),
    );
    const { resources } = scan(both, ignoreAll);
    expect(resources.filter(({ effect }) => effect !== undefined)).toHaveLength(written.length);
    expect(resources.filter(({ pending, ignored }) => pending && ignored).length).toBeGreaterThan(4);
  });
});

describe('a Pulumi stack', () => {
  it('fingerprints the whole resource when no path shows the drift', () => {
    const drift = readPulumiStream(recorded('pulumi/refresh-drift.ndjson'), context).records;
    const found = scan({ ...nothing, drift }).resources;
    expect(found.map(({ drifted }) => drifted).sort()).toEqual(['changed', 'changed', 'changed', 'missing']);
    expect(new Set(found.map(({ fingerprint }) => fingerprint)).size).toBe(4);
    const secret = {
      ...of('urn:pulumi:dev::p::a:b:C::s'),
      status: 'drifted',
      attributesUnobserved: { reason: 'cannot-read' },
    } as const;
    const print = (mac: string) => {
      const [one] = scan({
        ...nothing,
        drift: [secret],
        changes: [{ ...change(secret.address), before: { key: 'k1', mac } }],
      }).resources;
      return one?.fingerprint;
    };
    expect(print('aa')).not.toBe(print('bb'));
    expect(print('aa')).toBe(print('aa'));
  });

  it('reports drift without an effect when the preview would not revert it', () => {
    const [one] = scan({
      ...nothing,
      drift: [{ ...of('a'), status: 'drifted', attributes: [{ path: 'x' }] }],
    }).resources;
    expect(one).toMatchObject({ drifted: 'changed' });
    expect(one).not.toHaveProperty('effect');
  });
});

describe('drift records', () => {
  it('are capped at 500 in-sync resources', () => {
    const records = Array.from({ length: 620 }, (_, at) => ({ ...of(`a.b[${at}]`), status: 'in-sync' as const }));
    const look = summarizeDriftRecords([...records, { ...of('c.d'), status: 'drifted', attributes: [{ path: 'x' }] }]);
    expect([look.records.length, look.more, look.records[0]?.status]).toEqual([501, 120, 'drifted']);
  });
});

it('shows the live value of a drifted attribute as `before`, and the expected one as `after`', () => {
  const plan = terraform('plan-drift.json');
  const record = plan.drift.find(({ status }) => status === 'drifted') ?? expect.fail();
  const attributes = [
    { path: 'size', before: 1, after: 2 },
    { path: 'tags', before: null, after: { team: 'web' } },
  ];
  const { resources } = scan({ ...plan, changes: [], drift: [{ ...record, attributes }] });
  expect(resources[0]?.change?.fields).toEqual([
    { path: 'size', before: { state: 'literal', value: 2 }, after: { state: 'literal', value: 1 } },
    { path: 'tags', before: { state: 'literal', value: '{"team":"web"}' }, after: { state: 'absent' } },
  ]);
});
