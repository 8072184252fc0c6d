import { expect, it } from 'vitest';
import { isProduction } from './environment.ts';
import { chooseVariation } from './flag-target.ts';

it.each([
  [{ environment: 'test' }, false],
  [{ environment: 'EU-Prod' }, true],
  [{ environment: 'live', production: true }, true],
  [{ environment: 'preprod', production: false }, false],
  [{ environment: 'production', production: false }, true],
])('the block %j is production: %s', (block, expected) => {
  expect(isProduction(block)).toBe(expected);
});

const variations = [
  { _id: 'boolean', name: 'On', value: true },
  { _id: 'number', name: 'clash', value: 1.5 },
  { _id: 'text', value: 'clash' },
  { _id: 'json', value: { b: 1, a: [2] } },
];

it.each([
  [true, 'boolean'],
  ['true', 'boolean'],
  ['On', 'boolean'],
  ['1.50', 'number'],
  ['{"a":[2],"b":1}', 'json'],
])('%j selects the %s variation', (wanted, id) => {
  expect(chooseVariation('flag', variations, wanted)._id).toBe(id);
});

it('lists the choices when no variation or several match', () => {
  expect(() => chooseVariation('flag', variations, 'Off')).toThrow(/no variation.*On/);
  expect(() => chooseVariation('flag', variations, 'clash')).toThrow('several variations');
});
