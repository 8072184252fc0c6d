import { expect, it } from 'vitest';
import { adapters as custom } from '../../adapters.ts';
import { providerAdapters, registry } from '../../shared/adapters/registry.ts';
import { defaultTools } from '../../shared/iac/stack-tools.ts';
import { builtinRecipes } from '../../shared/plan/recipes/builtin/index.ts';
import { sourceChecks, testedAgainst } from './provider-checks.ts';

it('the provider table has every built-in adapter', () => {
  const known = [
    'command',
    'http',
    'manual',
    ...defaultTools().map(({ op }) => op.adapter),
    ...providerAdapters.map(({ name }) => name),
    ...custom.map(({ adapter }) => adapter),
  ];
  expect(registry.adapters().filter((adapter) => !known.includes(adapter))).toEqual([]);
});

it('every test target belongs to a row of the provider table', () => {
  const rows = [...registry.adapters(), ...builtinRecipes.keys(), ...Object.keys(sourceChecks)];
  expect(Object.keys(testedAgainst).filter((name) => !rows.includes(name))).toEqual([]);
});
