import { expect, it } from 'vitest';
import { registry } from '../../adapters/registry.ts';
import { readPlan } from '../read/read.ts';

const recipe = `api: { base_url: https://api.uptime.example, headers: { x-version: 2.10 } }
ops:
  check:
    kind: resource
    params:
      zip: { type: string, default: 01067, enum: [01067, 1.10] }
      seconds: { type: integer, default: 60 }
    http:
      vars: { region: 007 }
      read: { path: "/checks/{region}" }
      create: { path: /checks }
      fields: { zip: { param: zip }, interval: { param: seconds }, name: { join: [v, 2.10] }, ratio: 1.5, version: 2.10 }
`;

it('keeps a recipe’s text as typed, and warns where JSON gets another number', () => {
  const { plan, problems, warnings } = readPlan(
    'version: 1\nchanges: [{ id: up, recipe: uptime.check }]',
    'plan.yaml',
    registry,
    () => recipe,
  );
  expect(problems).toEqual([]);
  expect(plan?.providers).toMatchObject({ http: { uptime: { headers: { 'x-version': '2.10' } } } });
  expect(plan?.lines[0]?.recipe?.params).toMatchObject({
    vars: { region: '007' },
    fields: { zip: '01067', interval: 60, name: 'v2.10', ratio: 1.5 },
  });
  expect(warnings).toMatchObject([
    { code: 'VALUE_AMBIGUOUS', at: { file: 'lockkeeper-recipes/uptime.yaml', line: 12 } },
  ]);
});
