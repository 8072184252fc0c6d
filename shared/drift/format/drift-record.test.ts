import { describe, expect, it } from 'vitest';
import { DriftRecordError, driftRecord } from './drift-record.ts';
import { type DriftFields, engines, reads, statuses, unobservedReasons } from './record.ts';

const fields: DriftFields = {
  member: 'shop',
  engine: 'terraform',
  address: 'aws_eip.pool[0]',
  node: null,
  observedAt: '2026-11-30T10:00:00Z',
  read: 'plan',
  status: 'in-sync',
};

/** The rule that a record breaks; undefined when it breaks none. */
function broken(more: object): string | undefined {
  try {
    driftRecord({ ...fields, ...more });
    return undefined;
  } catch (thrown) {
    if (thrown instanceof DriftRecordError) return thrown.rule;
    throw thrown;
  }
}

const unobserved = { reason: 'read-failed' } as const;

describe('driftRecord', () => {
  it('orders fields and sorts attributes by path', () => {
    const attributes = [{ path: 'a[10]', before: 1, after: 2 }, { path: 'Z' }, { path: 'a' }];
    const record = driftRecord({ attributes, ...fields, status: 'drifted' });
    expect(Object.keys(record)).toEqual([
      'member',
      'engine',
      'address',
      'node',
      'observedAt',
      'read',
      'status',
      'attributes',
    ]);
    expect(record.attributes?.map(({ path }) => path)).toEqual(['Z', 'a', 'a[10]']);
  });

  it('accepts every engine, read, status and reason', () => {
    expect(engines).toContain('lockkeeper');
    expect(statuses).toHaveLength(9);
    for (const engine of engines) expect(broken({ engine })).toBeUndefined();
    for (const read of reads) expect(broken({ read, status: 'pending' })).toBeUndefined();
    for (const status of statuses)
      expect(broken({ status, ...(status === 'not-observed' ? { unobserved } : {}) })).toBeUndefined();
    for (const reason of unobservedReasons)
      expect(broken({ status: 'not-observed', unobserved: { reason } })).toBeUndefined();
  });

  it('validates ownership and keeps the engine’s code', () => {
    const ownership = { verdict: 'adoptable', by: 'label', markerOnObject: false, ownedBy: 'ops', adopt: true };
    const evidence = { tool: 'choudoufu', version: '1.2.0', command: 'live-plan -json', engineCode: 'UNOWNED' };
    expect(driftRecord({ ...fields, ...({ ownership, evidence } as object) })).toMatchObject({ ownership, evidence });
    expect(broken({ ownership: { ...ownership, verdict: 'mine' } })).toBe('form');
    expect(broken({ ownership: { ...ownership, by: 'guess' } })).toBe('form');
  });

  it('preserves unknown fields at any level', () => {
    const later = {
      confidence: 0.5,
      evidence: { tool: 'x', region: 'eu' },
      attributes: [{ path: 'a', why: 'rounded' }],
      status: 'drifted',
    };
    expect(driftRecord({ ...fields, ...(later as object) })).toMatchObject(later);
  });

  it('omits undefined fields', () => {
    expect(driftRecord({ ...fields, ...({ resourceType: undefined } as object) })).not.toHaveProperty('resourceType');
  });
});

describe('driftRecord rejects', () => {
  it.each(['in-sync', 'drifted', 'missing', 'unclaimed', 'undeclared', 'runtime'] as const)(
    'a state read with status %s',
    (status) => {
      expect(broken({ read: 'state', status })).toBe('state-read');
    },
  );

  it('not-observed without a reason, and a reason with another status', () => {
    expect(broken({ status: 'not-observed' })).toBe('reason');
    expect(broken({ status: 'missing', unobserved })).toBe('observed');
    expect(broken({ status: 'not-observed', unobserved: { reason: 'because' } })).toBe('form');
  });

  it('attributes or attributesUnobserved with the wrong status', () => {
    expect(broken({ attributes: [] })).toBe('attributes');
    expect(broken({ status: 'missing', attributesUnobserved: unobserved })).toBe('presence');
    expect(broken({ attributesUnobserved: unobserved })).toBeUndefined();
  });

  it('a duplicate path', () => {
    expect(broken({ status: 'drifted', attributes: [{ path: 'a' }, { path: 'a', after: 1 }] })).toBe('form');
  });

  it('an instance without a node', () => {
    expect(broken({ instanceOf: 'shop/root/aws_eip.pool' })).toBe('node');
    expect(broken({ node: 'shop/root/aws_eip.pool[0]', instanceOf: 'shop/root/aws_eip.pool' })).toBeUndefined();
  });

  it.each([
    ['member', ''],
    ['member', 7],
    ['engine', 'ansible'],
    ['address', undefined],
    ['address', '\ud800'],
    ['node', undefined],
    ['read', 'guess'],
    ['status', 'fine'],
    ['observedAt', 'yesterday'],
    ['observedAt', '2026-13-45T99:00:00Z'],
    ['resourceType', null],
    ['attributes', {}],
    ['evidence', 'terraform'],
    ['later', Number.NaN],
  ])('%s: %s', (name, value) => {
    expect(broken({ [name]: value })).toBe('form');
  });

  it('values that are not JSON or exceed 64 levels', () => {
    const deep = JSON.parse(`${'['.repeat(70)}${']'.repeat(70)}`);
    expect(broken({ status: 'drifted', attributes: [{ path: 'a', after: deep }] })).toBe('form');
    expect(broken({ status: 'drifted', attributes: [{ path: 'a', after: () => 1 }] })).toBe('form');
  });

  it('input that is not a map', () => {
    for (const odd of [null, undefined, 7, 'record', [], [fields]])
      expect(() => driftRecord(odd as never)).toThrow(DriftRecordError);
  });

  it('with an error that names member, address, read, status and rule, and none of the values (I1)', () => {
    const attributes = [{ path: 'a', before: 'CANARY-in-a-broken-record' }];
    let error: DriftRecordError | undefined;
    try {
      driftRecord({ ...fields, read: 'state', status: 'drifted', attributes });
    } catch (thrown) {
      if (thrown instanceof DriftRecordError) error = thrown;
    }
    expect(error?.code).toBe('DRIFT_RECORD_INVALID');
    expect(error?.problem.details).toEqual({
      member: 'shop',
      address: 'aws_eip.pool[0]',
      read: 'state',
      status: 'drifted',
      rule: 'state-read',
    });
    for (const word of ['shop', 'aws_eip.pool[0]', 'state', 'drifted', 'state-read'])
      expect(error?.message).toContain(word);
    expect(JSON.stringify(error?.problem)).not.toContain('CANARY');
  });
});

describe('a sensitive attribute (I1)', () => {
  const drifted = (...attributes: object[]) =>
    driftRecord({ ...fields, status: 'drifted', attributes: attributes as never }).attributes?.map(
      ({ path, ...rest }) => [path, rest],
    );

  it('loses both values when the planner marked it, and keeps its path and its fingerprints', () => {
    const fingerprints = { key: 'k1', before: 'aa', after: 'bb' };
    expect(drifted({ path: 'a', before: 'x', after: 'y', sensitive: true, fingerprints })).toEqual([
      ['a', { fingerprints, sensitive: true }],
    ]);
  });

  it.each([
    'db_password',
    'tags["api_token"]',
    "tags['api_token']",
    'clientSecret',
    'env[0].API-KEY',
    'users[2].password2',
    'headers.Authorization',
    'dsn',
  ])('loses both values at %s', (path) => {
    expect(drifted({ path, before: 'CANARY-1', after: 'CANARY-2' })).toEqual([[path, { sensitive: true }]]);
  });

  it.each([
    ['a map with such a key', { nested: [{ db_password: 'CANARY' }] }],
    ['JSON text', '{"db":{"password":"CANARY"}}'],
    ['JSON text in JSON text', JSON.stringify({ body: JSON.stringify({ api_token: 'CANARY' }) })],
    ['a connection string', 'postgres://app:CANARY@db.example/shop'],
  ])('loses both values that hold %s', (_, after) => {
    expect(drifted({ path: 'config', before: {}, after })).toEqual([['config', { sensitive: true }]]);
    expect(drifted({ path: 'config', before: after })).toEqual([['config', { sensitive: true }]]);
  });

  it.each(['name', 'size', 'partition', 'keys', 'monkey', 'tags["team"]', 'compass', 'passengers'])(
    'is not assumed at %s',
    (path) => {
      expect(drifted({ path, before: 'a', after: 'b' })).toEqual([[path, { before: 'a', after: 'b' }]]);
    },
  );

  it('is also removed from unknown fields', () => {
    const later = { later: { db_password: 'CANARY', text: '{"token":"CANARY"}', size: 3 }, apiToken: 'CANARY' };
    expect(driftRecord({ ...fields, ...(later as object) })).toMatchObject({
      later: { db_password: '(sensitive)', text: '(sensitive)', size: 3 },
    });
    expect(JSON.stringify(driftRecord({ ...fields, ...(later as object) }))).not.toContain('CANARY');
  });
});
