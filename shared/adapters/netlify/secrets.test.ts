import { expect, test } from 'vitest';
import { literalValue } from '../params/created-fields.ts';
import { needsConversion } from './env.ts';
import { slotAt } from './slot.ts';

const slot = { ...slotAt('branch', 'feat', 'URL'), path: 'values.URL', value: literalValue('new'), secret: true };
const own = { id: '1', context: 'branch', context_parameter: 'feat', value: 'ours' };

test.each([{ context: 'production' }, { context: 'branch', context_parameter: 'other' }])(
  'a variable is made secret only without another value, such as %j [SEC-242]',
  (other) => {
    expect(needsConversion([{ key: 'URL', values: [own] }], slot)).toBe(true);
    expect(() => needsConversion([{ key: 'URL', values: [own, { id: '2', ...other }] }], slot)).toThrow('for good');
  },
);
