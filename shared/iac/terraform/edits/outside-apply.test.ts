import { describe, expect, it } from 'vitest';
import type { Json } from '../../../json/json-value.ts';
import type { StackChange, ToolWork } from '../../../model/iac/tool-work.ts';
import { valuesAfterPartialApply, valuesOfState } from '../state/applied-values.ts';
import { outsideChanges } from './outside-apply.ts';

type Resources = Record<string, Record<string, Json>>;

const keyOf = (id: string) => ({ id, key: Buffer.from(id).toString('base64') });
const fingerprintKey = keyOf('first');

const stateOf = (serial: number, all: Resources, lineage = 'one') =>
  JSON.stringify({
    version: 4,
    lineage,
    serial,
    outputs: {},
    resources: Object.entries(all).map(([name, attributes]) => ({
      mode: 'managed',
      type: 'db',
      name,
      instances: [{ attributes }],
    })),
  });

const workAfter = (applied: Resources, more: Partial<ToolWork['lastApply']> = {}) => ({
  fingerprintKey,
  lastApply: {
    state: { lineage: 'one', serial: 1 },
    values: valuesOfState({ fingerprintKey }, stateOf(1, applied)) ?? expect.fail('no digests'),
    ...more,
  },
});

/** Plans `wanted` on resources that are as the state has them. */
function found(work: Parameters<typeof outsideChanges>[0], stored: Resources, wanted: Resources, serial = 2) {
  const planned = Object.entries(wanted).map(([name, after]) => {
    const values = { before: stored[name], after, unknown: {}, sensitive: [] };
    return [`db.${name}`, values] as const;
  });
  const changes = planned.map(
    ([address, { before }]): StackChange => ({
      address,
      type: 'db',
      actions: [before ? 'update' : 'create'],
      paths: [],
    }),
  );
  return outsideChanges(work, stateOf(serial, stored), changes, () => new Map(planned)).map(
    ({ change, cause, edits, putsBack }) =>
      [change.address, cause, ...edits.map(({ segments }) => segments.join('.')), putsBack ? 'repair' : 'apply'].join(
        ' ',
      ),
  );
}

const small = { a: { id: 'a', size: 'small' } };
const huge = { a: { id: 'a', size: 'huge' } };

describe('an outside apply', () => {
  it('is repaired only if the plan restores every applied value', () => {
    const work = workAfter(small);
    expect(found(work, huge, small)).toEqual(['db.a outside-apply size repair']);
    expect(found(work, huge, { a: { ...small.a, port: 1 } })).toEqual(['db.a outside-apply size apply']);
    expect(found(work, huge, { a: { id: 'a', size: 'tiny' } })).toEqual(['db.a outside-apply size apply']);
    expect(found(work, {}, small)).toEqual(['db.a outside-apply repair']);
    expect(found(work, {}, { a: { id: 'a' } })).toEqual(['db.a outside-apply apply']);
  });

  it('is repaired by unchanged code if the provider had filled in a list', () => {
    const work = workAfter({ a: { rules: [{ id: 'r', port: 1 }] } }, { isReleased: true });
    const [stored, wanted] = [{ a: { rules: [{ id: 'r', port: 2 }] } }, { a: { rules: [{ port: 1 }] } }];
    expect(found(work, stored, wanted)).toEqual(['db.a outside-apply rules repair']);
  });

  it('is not a value that a refresh or a newer provider has only reformatted', () => {
    const work = workAfter({ a: { policy: '{"a":1,"b":2}', tags: null, rules: [{ port: 1, open: null }] } });
    const stored = { a: { policy: '{ "b": 2, "a": 1 }', tags: {}, rules: [{ port: 1, open: false }], added: 'x' } };
    const wanted = { a: { policy: '{"a":3}', tags: { a: 'b' }, rules: [{ port: 2 }], added: 'x' } };
    expect(found(work, stored, wanted)).toEqual([]);
  });

  it('is found among 5,000 resources', () => {
    const all = Object.fromEntries(Array.from({ length: 5000 }, (_, at) => [`r${at}`, { id: `${at}`, size: 'small' }]));
    const stored = { ...all, r7: { id: '7', size: 'huge' } };
    const wanted = { r7: { id: '7', size: 'small' }, r8: { id: '8', size: 'tiny' } };
    expect(found(workAfter(all, { isReleased: true }), stored, wanted)).toEqual(['db.r7 outside-apply size repair']);
    expect(found(workAfter(all), stored, wanted)).toEqual(['db.r7 possible-outside-apply size apply']);
  });

  it('is found after a key rotation, and is only possible once the key is gone', () => {
    const rotated = (previousKeys: string[], more = {}) => ({
      ...workAfter(small, { previousKeys, ...more }),
      fingerprintKey: keyOf('next'),
    });
    expect(found(rotated([fingerprintKey.key]), huge, small)).toEqual(['db.a outside-apply size repair']);
    expect(found(rotated([], { isReleased: true }), huge, small)).toEqual(['db.a possible-outside-apply size repair']);
    // With other code, the change may only be pending.
    expect(found(rotated([]), huge, small)).toEqual([]);
  });

  it('is possible in a ledger without digests, but only if the serial has moved', () => {
    const work = { fingerprintKey, lastApply: { state: { lineage: 'one', serial: 1 }, isReleased: true as const } };
    expect(found(work, huge, small)).toEqual(['db.a possible-outside-apply size repair']);
    expect(found(work, huge, small, 1)).toEqual([]);
  });

  it('stays after an apply that changed another attribute of the resource', () => {
    const after = { a: { ...huge.a, port: 1 } };
    const values = valuesAfterPartialApply(workAfter(small), stateOf(2, huge), stateOf(3, after), ['db.a']);
    const work = workAfter(small, { values: values ?? expect.fail('no digests') });
    expect(found(work, after, small, 3)).toEqual(['db.a outside-apply size apply']);
  });
});

it('the digests hold no name or value, and depend on the key', () => {
  const state = stateOf(1, { canary: { canary: 'canary' } });
  const [one, other] = ['first', 'next'].map((id) => valuesOfState({ fingerprintKey: keyOf(id) }, state));
  expect(JSON.stringify(one)).not.toContain('canary');
  expect(one?.digests).not.toBe(other?.digests);
});
