import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { driftRecord } from '../../../drift/format/drift-record.ts';
import type { DriftFields } from '../../../drift/format/record.ts';
import { driftLine, driftSettle, driftStart, encodeDriftLine } from '../../../drift/format/stream.ts';
import { failed, fakeToolRead, printed, type ToolResponses } from '../../definition/drift-reader.fixture.ts';
import { readPulumi } from './read-stack.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'plunge-'));
  writeFileSync(join(folder, 'Pulumi.yaml'), 'name: web\nruntime: nodejs\nbackend:\n  url: plunge://state.example\n');
});
afterAll(() => rmSync(folder, { recursive: true }));

const urn = (name: string) => `urn:pulumi:dev::web::aws:s3/bucket:Bucket::${name}`;
const of = { member: 'theirs', engine: 'plunge', read: 'refresh' } as const;

function stream(name: string, found: Pick<DriftFields, 'status' | 'attributes'> = { status: 'in-sync' }) {
  const record = driftRecord({ ...of, address: urn(name), node: null, observedAt: '2026-11-30T10:00:00Z', ...found });
  return [driftStart(of, [record]), driftLine(record), driftSettle(of, [record])].map(encodeDriftLine).join('');
}

const exported = (...names: string[]) => {
  const others = ['pulumi:pulumi:Stack::web-dev', 'pulumi:providers:aws::default'].map(
    (one) => `urn:pulumi:dev::web::${one}`,
  );
  const resources = [...others, ...names.map(urn)].map((one) => ({ urn: one }));
  return ['plunge stack export', printed(JSON.stringify({ version: 3, deployment: { resources } }))] as const;
};
const drift = (name: string) => `plunge drift --resource ${urn(name)} --stream --stack dev`;

async function scan(responses: ToolResponses, more = {}) {
  const line = { tool: 'pulumi', root: { path: 'infra', stack: 'dev', varFiles: [] } } as const;
  const { request, calls } = fakeToolRead(line, responses, { folder, read: 'refresh', ...more });
  const result = await readPulumi(request);
  const found = result.records.map(({ status, unobserved }) => unobserved?.reason ?? status);
  return { ...result, found, calls: calls.map((one) => one.line) };
}

it('makes one call for each resource of the stack, and goes on after one fails', async () => {
  const { engine, records, found, calls, unread } = await scan([
    exported('logs', 'locked', 'site'),
    [drift('logs'), printed(stream('logs', { status: 'drifted', attributes: [{ path: 'acl', after: 'CANARY' }] }))],
    [drift('locked'), failed('error: access denied')],
    [drift('site'), printed(stream('site'))],
  ]);
  expect([engine, found, unread]).toEqual(['plunge', ['drifted', 'read-failed', 'in-sync'], undefined]);
  expect(records[0]).toMatchObject({ member: 'network', node: 'network/aws:s3/bucket:Bucket::logs' });
  expect(JSON.stringify(records)).not.toContain('CANARY');
  expect(calls.slice(1)).toEqual(['logs', 'locked', 'site'].map(drift));
});

it.each([{ end: 'timed-out' } as const, failed('', '', 'SIGINT')])('makes no further call after %j', async (end) => {
  const { found, unread } = await scan([exported('logs', 'site'), [drift('logs'), end]]);
  expect(found).toEqual(['read-failed', 'not-reached']);
  expect(unread).toContain('`plunge drift`');
});

it.each([
  [['in-sync'], printed(stream('logs'))],
  [['in-sync'], printed(`${stream('logs')}{"type":"dri`)],
  [['in-sync', 'cannot-read'], printed(`${stream('logs')}{"type":"drift-later","status":"odd"}\n`)],
  [['not-reached'], printed(stream('other'))],
  [['read-failed'], printed(stream('logs').replaceAll('"plunge"', '"pulumi"'))],
  [['read-failed'], failed('', 'no stream')],
])('reads only the requested resource: %j', async (expected, result) => {
  const { found, calls, unread } = await scan([['plunge drift', result]], { resource: urn('logs') });
  expect([found, calls, unread]).toEqual([expected, [drift('logs')], undefined]);
});

it('gives the first line of plunge’s own error, without credentials', async () => {
  const stderr =
    'warning: old\nerror: CANARY-token-91 cannot open plunge://me:CANARY-word@host\n  value: CANARY-live\n';
  const more = { resource: urn('logs'), environment: { PULUMI_ACCESS_TOKEN: 'CANARY-token-91' } };
  const { records } = await scan([['plunge drift', failed(stderr)]], more);
  expect(records[0]?.unobserved?.detail).toMatch(/^`plunge drift` failed \(exit 1\): error: \S+ cannot open plunge:/);
  expect(JSON.stringify(records)).not.toContain('CANARY');
});

it.each([
  [failed('error: no stack named dev'), /no stack named dev\. .*--resource/],
  [printed('{"other":1}'), /Cannot parse.*--resource/],
  [{ end: 'missing' } as const, /plunge is not installed/],
])('says why it cannot list the stack: %#', async (result, why) => {
  expect((await scan([['plunge stack export', result]])).unread).toMatch(why);
});
