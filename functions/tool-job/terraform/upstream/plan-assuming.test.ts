import { expect, test } from 'vitest';
import { stateAddresses } from '../../../../shared/iac/terraform/state/state-addresses.ts';
import type { ToolWork } from '../../../../shared/model/iac/tool-work.ts';
import type { Assumptions, NextState } from '../../../../shared/model/iac/upstream.ts';
import { createToolLog } from '../../diagnostics/tool-log.ts';
import { isCertain } from './certain-failure.ts';
import { acceptAssumptions } from './plan-assuming.ts';

const next: NextState = {
  addresses: [],
  outputs: { keys: { value: '{"new":"c4nary-after"}', sensitive: true } },
  before: { old: { value: '"c4nary-before"', sensitive: true } },
  changesOutputs: true,
  changesResources: true,
};
const assumes: Assumptions = { stacks: [{ line: 'net', path: 'net', next }], unknownVariables: {}, hasDoubt: false };

function accept(more: Partial<ToolWork>): string {
  const log = createToolLog({ mask: [], variables: {}, secretVariables: [] });
  acceptAssumptions({ work: { assumes, ...more } as ToolWork, log });
  return log.mask('c4nary-before c4nary-after');
}

test('a job takes assumed outputs only for a plan that it discards, and masks the sensitive ones [SEC-7175]', () => {
  expect(accept({ do: 'plan', discardsPlan: true })).not.toContain('c4nary');
  for (const command of ['plan', 'apply', 'plan-and-apply'] as const)
    expect(() => accept({ do: command })).toThrow('cannot be saved or applied');
});

test.each([
  ['a removed output', { title: 'Unsupported attribute', path: 'old' }, { today: ['net'] }, true],
  ['another attribute that a data source may yet get', { title: 'Unsupported attribute' }, { today: ['net'] }, false],
  ['a mistake in the code', { title: 'Unsupported argument' }, { today: ['net'] }, true],
  ['an unknown count', { title: 'Invalid count argument' }, { unknown: ['net.id'] }, false],
  ['a known count', { title: 'Invalid count argument' }, {}, true],
  ['a provider’s error', { kind: 'failed' }, {}, false],
])('whether %s fails a preview', (_what, error, gaps, expected) => {
  expect(isCertain({ severity: 'error', kind: 'configuration', ...error }, assumes, gaps)).toBe(expected);
});

test('a workspace in a bucket is found by its name or by its object', () => {
  const backend = { type: 's3', config: { bucket: 'states', key: 'net', region: 'eu-west-1', secret_key: 'hidden' } };
  const addresses = stateAddresses(backend, 'prod', {});
  expect(addresses).toMatchObject([
    { workspace: 'prod', settings: { bucket: ['states'], key: ['net'], workspace_key_prefix: ['env:', ''] } },
    { workspace: 'default', settings: { bucket: ['states'], key: ['env:/prod/net'] } },
  ]);
  expect(JSON.stringify(addresses)).not.toContain('hidden');
});
