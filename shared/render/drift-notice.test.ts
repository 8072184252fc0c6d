import { expect, test } from 'vitest';
import type { Findings } from '../store/scans/findings.ts';
import { partsAdvice } from './dashboard/row-text.ts';
import { renderDriftNotice } from './drift-notice.ts';

const records = [{ address: 'role.b', attributes: [{ path: 'inline_policy', part: 'one' }] }];

test.each([
  [{ label: 'queue.a' }, '**Apply**'],
  [{ label: 'role.b (was role.a)', hasParts: true }, `\`inline_policy\`\n\n${partsAdvice}`],
])('a pending resource has no Repair checkbox: %j', (resource, advice) => {
  const resources = [{ ...resource, drifted: 'changed', pending: true, fingerprint: 'f' }];
  const lines = [{ id: 'app', news: ['f'], resources, stack: { toolScan: { records } } }];
  const findings = { run: 'r', commit: 'c', plan: 'main', environment: 'production', lines } as unknown as Findings;
  const { body } = renderDriftNotice(findings, findings.lines);
  expect(body).toContain(advice);
  expect(body).not.toContain('**Repair**');
});

test('a missing resource is not offered to absorb or accept', () => {
  const lines = [{ id: 'app', news: ['f'], resources: [{ label: 'hook', drifted: 'missing', fingerprint: 'f' }] }];
  const findings = { run: 'r', commit: 'c', plan: 'main', environment: 'production', lines } as unknown as Findings;
  const { body } = renderDriftNotice(findings, findings.lines);
  expect(body).toContain('remove it from the plan file');
  expect(body).not.toMatch(/absorb|accept/);
});
