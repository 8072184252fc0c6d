/** The rules of chant's `v1` schema, restated. They share no list with the source, so a new engine or reason of ours fails here. */
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { read, recording } from '../readers/reader.fixture.ts';
import { chantDocument } from './chant-form.ts';
import { driftRecord } from './drift-record.ts';
import { failedRead, readDocument, readErrors } from './read-document.ts';
import { type DriftRecord, type Engine, unobservedReasons } from './record.ts';
import { driftLine, driftSettle, driftStart, encodeDriftLine } from './stream.ts';

const oneOf = (names: string) => z.enum(names.split(' '));
const name = z.string().min(1);
const text = z.string().optional();
const status = oneOf('in-sync drifted pending missing unclaimed undeclared runtime recorded not-observed');
const counts = z.record(status, z.int().min(0));
const identity = {
  member: name,
  engine: oneOf('terraform tofu choudoufu chant warden sql pulumi plunge'),
  read: oneOf('state plan refresh live-read ownership'),
};
const unobserved = z.object({
  reason: oneOf('read-failed no-credentials no-binding unsupported-kind filtered not-reached'),
  detail: text,
  queried: text,
});
const attribute = z
  .looseObject({ path: name, sensitive: z.literal(true).optional() })
  .refine((one) => !one.sensitive || !('before' in one || 'after' in one));
const place = {
  address: name,
  node: z.string().nullable(),
  resourceType: name.optional(),
  instanceOf: name.optional(),
};
const record = z
  .object({
    ...identity,
    ...place,
    observedAt: z.iso.datetime({ offset: true }),
    fellBackFrom: name.optional(),
    status,
    unobserved: unobserved.optional(),
    attributes: z.array(attribute).optional(),
    attributesUnobserved: unobserved.optional(),
    ownership: z
      .object({
        verdict: oneOf('owned foreign adoptable unknown'),
        by: oneOf('marker derived record cache state label').optional(),
        markerOnObject: z.boolean().optional(),
        ownedBy: text,
        adopt: text,
      })
      .optional(),
    evidence: z.object({ tool: name, version: text, command: text, engineCode: text }),
  })
  .refine((one) => (one.status === 'not-observed') === 'unobserved' in one)
  .refine((one) => one.read !== 'state' || ['recorded', 'pending', 'not-observed'].includes(one.status))
  .refine((one) => !one.attributes || one.status === 'drifted')
  .refine((one) => !one.attributesUnobserved || ['in-sync', 'drifted'].includes(one.status));
const errorCode = z.union([
  oneOf('declaration-missing declaration-ambiguous declaration-unparseable declaration-invalid placement-invalid'),
  oneOf('reader-too-old root-chant-required not-a-git-repository revision-unknown member-required no-drift-read'),
  oneOf('read-unsupported resource-unsupported env-required command-failed'),
]);
const document = z.object({
  $schema: z.literal('https://intentius.io/chant/schemas/workspace/drift/v1/drift.schema.json'),
  drift: z.literal('v1'),
  contract: z.literal(1).optional(),
  member: text,
  records: z.array(record),
  counts,
  error: z.object({ code: errorCode, message: z.string() }).optional(),
});
const frame = { ...identity, drift: z.literal('v1') };
const line = z.union([
  z.object({ type: z.literal('drift-start'), ...frame, expected: z.array(z.object(place)) }),
  z.object({ type: z.literal('drift-record') }).and(record),
  z.object({ type: z.literal('drift-settle'), ...frame, counts }),
]);

const errorsIn = (schema: z.ZodType, json: string) => schema.safeParse(JSON.parse(json)).error?.issues ?? [];

function expectValid(records: readonly DriftRecord[], engine: Engine) {
  const written = chantDocument(readDocument({ member: 'shop' }, records), engine);
  expect(errorsIn(document, JSON.stringify(written))).toEqual([]);
  const first = written.records[0] as DriftRecord;
  const stream = [driftStart(first, written.records), ...written.records.map(driftLine), driftSettle(first, records)];
  expect(stream.flatMap((one) => errorsIn(line, encodeDriftLine(one)))).toEqual([]);
}

const free = { addr: 'aws_vpc.a', type: 'aws_vpc', adopt_tofu_estate: 'shop' };
const fields = { member: 'shop', engine: 'tofu', read: 'plan', address: 'a.b', node: null } as const;

describe('--format chant satisfies chant’s schema', () => {
  it.each([
    ['a plan', recording('terraform-drift/plan-drift.json')],
    ['a state', recording('terraform/state-nested.json')],
    ['a Pulumi stream', recording('pulumi/refresh-drift.ndjson')],
    ['a Pulumi document', recording('pulumi/refresh-drift.json')],
    ['a live plan', { estate: 'shop', bound: [], omissions: [], unowned: [free] }],
    ['components', [{ component: 'web', reconciliation: 'drifted' }]],
    ['stacks with an unknown section', { stacks: { web: { helm: { artifacts: { added: ['a'] }, hooks: ['b'] } } } }],
  ])('for %s', (_, input) => {
    const { records, engine } = read(input, { show: [{ type: '*', segments: ['*'], wildcards: ['*'] }] }).reading;
    expectValid(records, engine);
  });

  it.each(unobservedReasons)('for the reason %s', (reason) => {
    const at = { ...fields, observedAt: '2026-11-30 10:00:00Z' };
    expectValid([driftRecord({ ...at, status: 'not-observed', unobserved: { reason } })], 'tofu');
    expectValid([driftRecord({ ...at, status: 'in-sync', attributesUnobserved: { reason } })], 'tofu');
  });

  it.each(readErrors)('for the error %s', (code) => {
    expect(errorsIn(document, JSON.stringify(chantDocument(failedRead({}, code, 'Why.'), 'tofu')))).toEqual([]);
  });

  it('which the default format does not', () => {
    const { records } = read(recording('pulumi/refresh-drift.json')).reading;
    const paths = errorsIn(document, JSON.stringify(readDocument({}, records))).map(({ path }) => path.at(-1));
    expect(new Set(paths)).toEqual(new Set(['$schema', 'reason']));
  });
});
