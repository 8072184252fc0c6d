import { expect, test } from 'vitest';
import { anyReader } from '../advice/reader.ts';
import type { Findings } from '../store/scans/findings.ts';
import { partsAdvice } from './dashboard/row-text.ts';
import type { NoticeTarget, Remedy } from './drift-advice.ts';
import { type DriftNotice, renderDriftNotice } from './drift-notice.ts';
import { driftNotice } from './notice.ts';

const repository = { owner: 'acme', name: 'shop' };
const commands = { environment: 'production', branch: 'main' };

function noticeOf(lines: object[], remedies: Record<string, Remedy>, at: Partial<NoticeTarget> = {}): DriftNotice {
  const findings = {
    run: 'r',
    commit: 'c',
    plan: 'main',
    environment: 'production',
    repository,
    lines,
  } as unknown as Findings;
  return {
    findings,
    lines: findings.lines,
    remedies: new Map(Object.entries(remedies)),
    at: { reader: { ...anyReader, ...commands }, ...at },
  };
}

const lineOf = (id: string, resource: object = {}, more: object = {}): object => ({
  id,
  news: [id],
  resources: [{ label: id, drifted: 'changed', fingerprint: id, ...resource }],
  ...more,
});

test('a pending resource whose drift is only an undeclared part gets no checkbox', () => {
  const records = [{ address: 'role.b', attributes: [{ path: 'inline_policy', part: 'one' }] }];
  const resource = { label: 'role.b (was role.a)', hasParts: true, pending: true };
  const { body } = renderDriftNotice(noticeOf([lineOf('app', resource, { stack: { toolScan: { records } } })], {}));
  expect(body).toContain(`\`inline_policy\`\n\n${partsAdvice}`);
  expect(body).not.toContain('select');
});

test('a missing resource is not offered to absorb or accept', () => {
  const { body } = renderDriftNotice(noticeOf([lineOf('app', { drifted: 'missing' })], { app: 'repair' }));
  expect(body).toContain('remove it from the plan file');
  expect(body).not.toMatch(/absorb|accept/);
});

test('a receiver gets every step, however many resources have drifted', () => {
  const kinds = ['repair', 'apply', 'reconcile'] as const;
  const remedies = Object.fromEntries(Array.from({ length: 20 }, (_, at) => [`l${at}`, kinds[at % 3] as Remedy]));
  const { rows } = driftNotice(
    noticeOf(
      Object.keys(remedies).map((id) => lineOf(id)),
      remedies,
    ),
  );
  expect(rows.slice(8)).toEqual([
    'and 13 more resources',
    'To revert the drift in `l0`, `l3`, `l6` and others, select Repair on the dashboard.',
    expect.stringContaining('select Apply on the dashboard'),
    expect.stringContaining('run `lockkeeper drift reconcile l2 --env production --branch main`'),
  ]);
});

test.each([
  [{ state: 'literal', value: 'by hand' }, 'lockkeeper drift absorb app'],
  [{ state: 'unshown' }, 'To keep it, edit the line to match.'],
])('a live value that is %j is kept with: %s', (before, advice) => {
  const change = { fields: [{ path: 'values.MODE', before, after: { state: 'literal', value: 'ours' } }] };
  const { body } = renderDriftNotice(noticeOf([lineOf('app', { change })], { app: 'repair' }));
  expect(body).toContain(advice);
  expect(body.includes('absorb')).toBe(before.state === 'literal');
});
