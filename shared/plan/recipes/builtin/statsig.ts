import { optionalText, requiredText } from '../params.ts';
import type { Recipe } from '../schema.ts';

const gate = '/gates/{gate_id}';

export const statsig: Recipe = {
  title: 'Statsig',
  source: 'https://github.com/statsig-io/docs/blob/19d11656a/console-api/capiopenapi.json',
  api: {
    base_url: 'https://statsigapi.net/console/v1',
    auth: { header: 'STATSIG-API-KEY', value_env: 'STATSIG_CONSOLE_API_KEY' },
    headers: { 'STATSIG-API-VERSION': '20240601' },
  },
  ops: {
    gate_rule: {
      kind: 'resource',
      summary: 'Adds a rule with one condition to an existing gate.',
      params: {
        gate_id: requiredText('ID of the gate.', 'wishlist'),
        name: requiredText('Identifies the rule.', '${ctx.slug}'),
        condition_type: optionalText('What to test.', 'custom_field', [
          'custom_field',
          'email',
          'environment_tier',
          'url',
          'user_id',
        ]),
        field: { ...optionalText('Needed with `custom_field`.'), example: 'deployment' },
        operator: optionalText('Comparison.', 'any'),
        values: { type: 'list', required: true, example: ['${ctx.slug}'], description: 'Values to match.' },
        pass_percentage: {
          type: 'number',
          default: 100,
          min: 0,
          max: 100,
          description: 'Percentage of matches that pass.',
        },
        environment_names: { type: 'list', description: 'Statsig environments. Omit for all.' },
      },
      http: {
        find: { path: gate, list_path: '/data/rules', match: { name: { param: 'name' } } },
        create: { path: `${gate}/rule`, locate: true },
        update: { path: `${gate}/rules/{id}` },
        delete: { path: `${gate}/rules/{id}` },
        fields: {
          conditions: [
            {
              type: { param: 'condition_type' },
              field: { param: 'field' },
              operator: { param: 'operator' },
              targetValue: { param: 'values' },
            },
          ],
          passPercentage: { param: 'pass_percentage' },
          environments: { param: 'environment_names' },
        },
      },
    },
  },
};
