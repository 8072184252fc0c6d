import { describe, expect, it } from 'vitest';
import { driftDocumentDigest } from '../../drift/format/document.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { ShownChange, ShownField } from '../../model/op/resource.ts';
import type { ScannedResource } from '../../model/scan/scanned-line.ts';
import type { LineFinding } from '../../store/scans/findings.ts';
import { recordsOfFindings } from './records-of-findings.ts';

const change = (kind: ShownChange['kind'], ...fields: ShownField[]): ShownChange => ({
  key: 'k',
  label: 'K',
  kind,
  fields,
});
const literal = (value: string) => ({ state: 'literal', value }) as const;
const resource = (more: Partial<ScannedResource> = {}): ScannedResource => ({
  key: 'k',
  label: 'K',
  address: '["a",{},"k"]',
  change: change('unchanged'),
  ...more,
});

const line = (more: Partial<LineFinding> = {}): LineFinding => ({
  id: 'web',
  adapter: 'vercel',
  op: 'env',
  looked: 'yes',
  resources: [resource()],
  deeds: [],
  ...more,
});
const records = (lines: readonly LineFinding[], beside: readonly DriftItem[] = []) =>
  recordsOfFindings({ plan: 'shop', endedAt: '2026-11-30T10:00:00.000Z', lines, beside });
const identityFields = ['member', 'engine', 'address', 'resourceType', 'node', 'instanceOf', 'observedAt', 'read'];
/** A resource's record without its identity fields. */
const recordFor = (more: Partial<ScannedResource>) =>
  Object.fromEntries(
    records([line({ resources: [resource(more)] })]).flatMap((one) =>
      Object.entries(one).filter(([name]) => !identityFields.includes(name)),
    ),
  );

describe('a scan as drift records', () => {
  it('identifies the plan, engine, line and resource key', () => {
    expect(records([line({ resources: [resource({ key: 'env:preview:feat/"x":NAME' })] })])).toEqual([
      {
        member: 'shop',
        engine: 'lockkeeper',
        address: 'web["env:preview:feat/\\"x\\":NAME"]',
        resourceType: 'vercel.env',
        node: 'shop/web["env:preview:feat/\\"x\\":NAME"]',
        instanceOf: 'shop/web',
        observedAt: '2026-11-30T10:00:00.000Z',
        read: 'live-read',
        status: 'in-sync',
      },
    ]);
  });

  it('puts the expected value in before and the live value in after', () => {
    const fields = [{ path: 'value', before: literal('live'), after: literal('wanted') }];
    expect(recordFor({ drifted: 'changed', change: change('update', ...fields) })).toEqual({
      status: 'drifted',
      attributes: [{ path: 'value', before: 'wanted', after: 'live' }],
    });
    expect(recordFor({ drifted: 'replaced', change: change('update', ...fields) })).toMatchObject({
      status: 'drifted',
      evidence: { engineCode: 'replaced' },
    });
    expect(recordFor({ drifted: 'missing', change: change('create') })).toEqual({ status: 'missing' });
  });

  it('marks only uncreated resources as pending', () => {
    expect(recordFor({ pending: true, change: change('create') })).toEqual({ status: 'pending' });
    expect(
      recordFor({ pending: true, change: change('update', { path: 'a', before: literal('1'), after: literal('2') }) }),
    ).toEqual({ status: 'in-sync' });
    expect(recordFor({ pending: true, drifted: 'changed', change: change('update') })).toMatchObject({
      status: 'drifted',
      attributes: [],
    });
  });

  it('omits the expected value if the plan also changed it', () => {
    const fields = [{ path: 'value', before: literal('live'), after: literal('never applied') }];
    expect(recordFor({ drifted: 'changed', pending: true, change: change('update', ...fields) })).toEqual({
      status: 'drifted',
      attributes: [{ path: 'value', after: 'live' }],
      evidence: { pending: true },
    });
  });

  it('marks a missing but ignored resource as not compared', () => {
    const ignored = [{ reason: 'marketing changes it' }];
    expect(recordFor({ ignored })).toMatchObject({ status: 'in-sync', attributesUnobserved: { reason: 'filtered' } });
    expect(recordFor({ ignored, gone: true })).toEqual({
      status: 'not-observed',
      unobserved: { reason: 'filtered', detail: 'ignored, marketing changes it' },
    });
  });

  it('includes drift history but excludes it from the digest', () => {
    const drifted = (fingerprint: string, firstSeen: string) => {
      const found = { ...resource({ drifted: 'changed', fingerprint }), firstSeen };
      return records([line({ resources: [found], cleanAt: '2026-11-28T10:00:00.000Z', lastRun: 'r7' })]);
    };
    const [one] = drifted('f1', '2026-11-29T10:00:00.000Z');
    expect(one).toMatchObject({
      fingerprint: 'f1',
      evidence: { firstSeen: '2026-11-29T10:00:00.000Z', cleanAt: '2026-11-28T10:00:00.000Z', lastRun: 'r7' },
    });
    const digest = (fingerprint: string, firstSeen: string) =>
      driftDocumentDigest({ records: drifted(fingerprint, firstSeen) });
    expect(digest('f1', '2026-11-30T10:00:00.000Z')).toBe(digest('f1', '2026-11-29T10:00:00.000Z'));
    expect(digest('f2', '2026-11-29T10:00:00.000Z')).not.toBe(digest('f1', '2026-11-29T10:00:00.000Z'));
  });

  it('hides values of secrets and secret-looking names (I1)', () => {
    const hidden = { path: 'value', before: { state: 'sensitive' }, after: literal('CANARY') } as const;
    const shown = { path: 'value', before: literal('CANARY'), after: literal('CANARY') };
    const attributes = [{ path: 'value', sensitive: true }];
    expect(
      recordFor({ drifted: 'changed', change: change('update', { ...hidden, after: { state: 'secret', ref: 'X' } }) }),
    ).toEqual({
      status: 'drifted',
      attributes,
    });
    // A hidden literal is not marked as a secret.
    expect(recordFor({ drifted: 'changed', change: change('update', hidden) })).toEqual({
      status: 'drifted',
      attributes: [{ path: 'value' }],
    });
    expect(recordFor({ key: 'env:preview:DB_PASSWORD', drifted: 'changed', change: change('update', shown) })).toEqual({
      status: 'drifted',
      attributes,
    });
  });

  it('marks accepted and ignored resources as not compared, with a reason', () => {
    const accepted = { until: '2027-01-01T00:00:00.000Z', by: 'ada', reason: 'until the move' };
    const detail = 'accepted until 2027-01-01 00:00 UTC, until the move';
    expect(recordFor({ accepted })).toEqual({
      status: 'in-sync',
      attributesUnobserved: { reason: 'filtered', detail },
    });
    expect(recordFor({ drifted: 'changed', ignored: [{ path: 'tags', reason: 'the owner sets them' }] })).toMatchObject(
      {
        status: 'drifted',
        attributesUnobserved: { reason: 'filtered', detail: 'tags ignored, the owner sets them' },
      },
    );
  });

  it('names the output that a line is waiting for', () => {
    const detail = 'It waits for variables.preview_url, which is not known yet.';
    expect(records([line({ looked: 'cannot', resources: [], waits: 'variables.preview_url' })])).toMatchObject([
      { address: 'web', status: 'not-observed', unobserved: { reason: 'preview-failed', detail } },
    ]);
  });

  it.each([
    ['busy', 'in-motion'],
    ['cannot', 'cannot-read'],
  ] as const)('reports an unscanned line (%s) with reason %s', (looked, reason) => {
    const unobserved = { status: 'not-observed', unobserved: { reason } };
    expect(records([line({ looked })])).toMatchObject([{ address: 'web["k"]', ...unobserved }]);
    expect(records([line({ looked, resources: [] })])).toMatchObject([
      { address: 'web', node: 'shop/web', ...unobserved },
    ]);
  });

  it.each([
    ['preview', 'preview-failed'],
    ['check', 'read-failed'],
  ] as const)('reports a failed read instead of earlier findings', (step, reason) => {
    const problem = { code: 'PROVIDER_TIMEOUT', message: 'It did not answer.' } as const;
    const failed = { step, problem, times: 3, since: '2026-11-29T10:00:00.000Z' };
    expect(records([line({ looked: 'failed', failed, resources: [resource({ drifted: 'changed' })] })])).toMatchObject([
      {
        address: 'web["k"]',
        status: 'not-observed',
        unobserved: { reason, detail: 'It did not answer.' },
        evidence: { engineCode: 'PROVIDER_TIMEOUT' },
      },
    ]);
  });

  it.each([
    ['ADOPT_REQUIRED', { verdict: 'adoptable', by: 'record', adopt: true }],
    ['OWNED_BY_OTHER_SCOPE', { verdict: 'foreign', by: 'record' }],
  ] as const)('marks a conflicting resource as unclaimed: %s', (code, ownership) => {
    const problem = { code, message: 'It is there.', details: { key: 'k2' } };
    const failed = { step: 'preview', problem, times: 1, since: '2026-11-29T10:00:00.000Z' } as const;
    const lying = { address: 'web["k2"]', status: 'unclaimed', ownership, evidence: { engineCode: code } };
    expect(records([line({ looked: 'failed', failed, resources: [] })])).toMatchObject([lying]);
    const before = [resource({ key: 'k2', drifted: 'changed' }), resource({ key: 'k3', drifted: 'changed' })];
    expect(records([line({ looked: 'failed', failed, resources: before })])).toMatchObject([
      lying,
      { address: 'web["k3"]', status: 'not-observed' },
    ]);
  });

  it('marks orphans and unmanaged resources as undeclared', () => {
    const item = (kind: DriftItem['kind'], key: string): DriftItem => ({
      kind,
      adapter: 'vercel',
      op: 'env',
      line: 'old',
      resource: { key },
      message: 'm',
    });
    expect(records([], [item('orphan', 'a'), item('unmanaged', 'b'), item('changed', 'c')])).toMatchObject([
      { address: 'old["a"]', status: 'undeclared', ownership: { verdict: 'owned', by: 'record' } },
      { address: 'old["b"]', status: 'undeclared', ownership: { verdict: 'unknown' } },
    ]);
  });
});
