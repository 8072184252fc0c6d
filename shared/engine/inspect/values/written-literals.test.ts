import { expect, test } from 'vitest';
import { createHarness } from '../../../../test/support/harness/harness.ts';
import { diffVariable } from '../../../adapters/params/named-variable.ts';
import type { Entry } from '../../../model/ledger/entry.ts';
import type { ShownValue, Value } from '../../../model/op/value.ts';
import type { EvaluatedResource, InspectContext } from '../ownership/context.ts';
import { hasFormerLiterals, withOwnLiterals, writtenLiterals } from './written-literals.ts';

const ports = createHarness().world();
const literal = (value: string): Value => ({ kind: 'known', value, sensitive: false });
const secret = (value: string): Value => ({ kind: 'known', value, sensitive: true, ref: 'env://KEY' });

const jobFor = (value: Value): InspectContext =>
  ({
    ports,
    run: { kind: 'apply' },
    op: { capture() {} },
    params: { values: { A: value } },
  }) as unknown as InspectContext;

function update(value: Value, text: string, entry?: Entry): EvaluatedResource {
  const change = diffVariable({ key: 'A', name: 'A', label: 'A', path: 'values.A', value }, { text });
  const verdict = { do: change.kind === 'unchanged' ? 'nothing' : 'update' };
  return { change, verdict, ownership: { entry } } as EvaluatedResource;
}

const entryAfter = (value: Value, live: string, entry?: Entry): Entry =>
  writtenLiterals(jobFor(value), update(value, live, entry)) as Entry;

const shownBefore = (live: string, entry: Entry): ShownValue | undefined =>
  withOwnLiterals(jobFor(literal('next')), update(literal('next'), live, entry)).fields[0]?.before;

test('shows a live value only if Lockkeeper wrote it as a literal [SEC-255] [MUT-255]', () => {
  const entry = entryAfter(literal('ours'), 'old');
  expect(shownBefore('ours', entry)).toEqual({ state: 'literal', value: 'ours' });
  expect(shownBefore('theirs', entry)).toEqual({ state: 'sensitive' });
  expect(shownBefore('canary', entryAfter(secret('canary'), 'ours', entry))).toEqual({ state: 'sensitive' });
  expect(JSON.stringify(entry)).not.toContain('ours');
});

test('forgets a literal that moves into a secret without a write', () => {
  const entry = entryAfter(literal('canary'), 'old');
  expect(hasFormerLiterals(jobFor(literal('canary')), entry)).toBe(false);
  expect(hasFormerLiterals(jobFor(secret('canary')), entry)).toBe(true);
  expect(shownBefore('canary', entryAfter(secret('canary'), 'canary', entry))).toEqual({ state: 'sensitive' });
});
