import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { driftRecord } from '../../../../shared/drift/format/drift-record.ts';
import { driftLine, driftSettle, driftStart, encodeDriftLine } from '../../../../shared/drift/format/stream.ts';
import { readPulumi } from './pulumi.ts';
import { failed, fakeToolRead, printed } from './tool-read.fixture.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'plunge-'));
  writeFileSync(join(folder, 'Pulumi.yaml'), 'name: web\nruntime: nodejs\nbackend:\n  url: plunge://state.example\n');
});
afterAll(() => rmSync(folder, { recursive: true }));

const urn = 'urn:pulumi:dev::web::aws:s3/bucket:Bucket::logs';
const of = { member: 'theirs', engine: 'plunge', read: 'refresh' } as const;
const record = driftRecord({
  ...of,
  address: urn,
  node: null,
  observedAt: '2026-11-30T10:00:00Z',
  status: 'drifted',
  attributes: [{ path: 'acl', after: 'CANARY' }],
});
const stream = [driftStart(of, [{ address: urn }]), driftLine(record), driftSettle(of, [record])]
  .map(encodeDriftLine)
  .join('');
const line = { tool: 'pulumi', root: { path: 'infra', stack: 'dev', varFiles: [] } } as const;

it('reads a project with a plunge backend using plunge', async () => {
  const { request, calls } = fakeToolRead(line, [['plunge drift', printed(stream)]], { folder, read: 'refresh' });
  const { records, engine } = await readPulumi(request);
  expect([engine, records.map(({ member, status, node }) => [member, status, node])]).toEqual([
    'plunge',
    [['network', 'drifted', 'network/aws:s3/bucket:Bucket::logs']],
  ]);
  expect(JSON.stringify(records)).not.toContain('CANARY');
  expect(calls.map(({ line: output }) => output)).toEqual(['plunge drift --stream --stack dev']);
});

it.each([
  ['not-reached', printed([driftStart(of, []), driftSettle(of, [])].map(encodeDriftLine).join(''))],
  ['read-failed', failed('CANARY', 'no stream')],
])('reports a resource without a readable record as %s', async (reason, result) => {
  const { request, calls } = fakeToolRead(line, [['plunge drift', result]], { folder, read: 'refresh', resource: urn });
  expect((await readPulumi(request)).records).toEqual([
    expect.objectContaining({ address: urn, status: 'not-observed', unobserved: { reason } }),
  ]);
  expect(calls.map(({ line: output }) => output)).toEqual([`plunge drift --resource ${urn} --stream --stack dev`]);
});

it('says that plunge is missing', async () => {
  const { request } = fakeToolRead(line, [['plunge drift', { end: 'missing' }]], { folder, read: 'refresh' });
  expect((await readPulumi(request)).unread).toContain('plunge is not installed');
});
