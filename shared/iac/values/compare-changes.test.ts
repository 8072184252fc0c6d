import { describe, expect, it } from 'vitest';
import type { StackAction, StackChange } from '../../model/iac/tool-work.ts';
import {
  compareChanges,
  createdAddresses,
  unapprovedAddresses,
  unownedAddresses,
  withShownValues,
} from './compare-changes.ts';

const change = (address: string, actions: readonly StackAction[], more: Partial<StackChange> = {}): StackChange => ({
  address,
  type: 't',
  actions,
  paths: [],
  ...more,
});
const mac = (text: string, key = 'k') => ({ key, mac: text });

it('adds the values to show to approved changes, and no other change', () => {
  const values = {
    shown: [{ path: 'image', after: 'web:2' }],
    withheld: [{ path: 'token', sensitive: true as const }],
  };
  const approved = [change('a', ['update'], { after: mac('approved') }), change('release', ['update'])];
  const described = [change('a', ['update'], { ...values, after: mac('other') }), change('b', ['create'], values)];
  expect(withShownValues(approved, described)).toEqual([{ ...approved[0], ...values }, approved[1]]);
});

describe('two change sets', () => {
  it('match regardless of address order and no-ops', () => {
    const approved = [change('a', ['update']), change('b', ['create'])];
    const fresh = [change('b', ['create']), change('c', ['none']), change('a', ['update'])];
    expect(compareChanges(approved, fresh)).toEqual({ actions: [], values: [] });
  });

  it('differ by the order of the actions on one address', () => {
    expect(compareChanges([change('a', ['delete', 'create'])], [change('a', ['create', 'delete'])]).actions).toEqual([
      'a',
    ]);
  });

  it('differ by a read alone', () => {
    expect(compareChanges([], [change('data.x.a', ['read'])]).actions).toEqual(['data.x.a']);
  });

  it('differ by an address that is new or gone, and by a move', () => {
    expect(compareChanges([change('a', ['create'])], [change('b', ['create'])]).actions).toEqual(['a', 'b']);
    expect(compareChanges([], [change('a', ['none'], { previousAddress: 'b' })]).actions).toEqual(['a']);
  });

  it('use the first of duplicate addresses', () => {
    expect(
      compareChanges([change('a', ['create']), change('a', ['delete'])], [change('a', ['create'])]).actions,
    ).toEqual([]);
  });

  it('differ by old or new values with the same actions', () => {
    const approved = [
      change('a', ['update'], { before: mac('1'), after: mac('2') }),
      change('b', ['update'], { before: mac('1'), after: mac('2') }),
    ];
    const drifted = [
      change('a', ['update'], { before: mac('9'), after: mac('2') }),
      change('b', ['update'], { before: mac('1'), after: mac('9') }),
    ];
    expect(compareChanges(approved, drifted)).toEqual({ actions: [], values: ['a', 'b'] });
  });

  it('differ by drift in an ignored attribute of a changed resource', () => {
    const approved = [change('a', ['update'], { before: mac('as it was'), after: mac('with a new size') })];
    const edited = [change('a', ['update'], { before: mac('edited'), after: mac('edited, with a new size') })];
    expect(compareChanges(approved, edited).values).toEqual(['a']);
  });

  it('do not differ by fingerprints from different keys', () => {
    expect(
      compareChanges(
        [change('a', ['update'], { before: mac('1', 'old') })],
        [change('a', ['update'], { before: mac('2', 'new') })],
      ).values,
    ).toEqual([]);
  });
});

describe('unapprovedAddresses', () => {
  it('allows only a subset of the approved changes', () => {
    const approved = [change('a', ['create']), change('b', ['update'], { before: mac('1') })];
    expect(unapprovedAddresses(approved, [change('a', ['create'])])).toEqual([]);
    expect(unapprovedAddresses(approved, [change('c', ['delete'])])).toEqual(['c']);
    expect(unapprovedAddresses(approved, [change('data.x.a', ['read'])])).toEqual([]);
    expect(
      unapprovedAddresses(approved, [change('a', ['delete', 'create']), change('b', ['update'], { before: mac('2') })]),
    ).toEqual(['a', 'b']);
  });
});

describe('created resources', () => {
  it('exclude updates, replacements, imports and outputs', () => {
    const changes = [
      change('a', ['create']),
      change('b', ['update']),
      change('c', ['delete', 'create']),
      change('d', ['import']),
    ];
    expect(createdAddresses([...changes, change('output.x', ['create'], { type: 'output' })])).toEqual(['a']);
  });

  it('limit what a destroy may delete or forget', () => {
    const removal = [
      change('a', ['delete']),
      change('b', ['forget']),
      change('a (deposed 0a1b2c3d)', ['delete']),
      change('data.x.a', ['read']),
    ];
    expect(unownedAddresses(['a'], [...removal, change('output.x', ['delete'], { type: 'output' })], String)).toEqual([
      'a (deposed 0a1b2c3d)',
      'b',
    ]);
  });

  it('is ours even if its name is also a value in a Secret that the job has read', () => {
    const removal = [change('Service/data/postgres', ['delete'])];
    const mask = (address: string): string => address.replace('postgres', '[REDACTED]');
    expect(unownedAddresses(['Service/data/postgres'], removal, mask)).toEqual([]);
  });
});
