import { globSync } from 'node:fs';
import { expect, it } from 'vitest';
import { orderWarningsOf } from '../../../shared/engine/plan-file/migration-order.fixture.ts';
import { fences, root, textOf } from './fences.ts';

const plans = [
  ...fences.filter(({ info }) => info === 'yaml').map(({ page, at, body }) => ({ name: `${page}:${at}`, body })),
  ...globSync('docs/examples/*/release.plan.yaml', { cwd: root }).map((name) => ({ name, body: textOf(name) })),
];

it('no plan of the manual or the examples releases code beside a migration', () => {
  expect(plans.filter(({ body }) => orderWarningsOf(body).length > 0).map(({ name }) => name)).toEqual([]);
});

it('some of them would without their depends_on', () => {
  const unordered = plans.filter(
    ({ body }) => orderWarningsOf(body.replace(/depends_on: \[.*?\]/g, 'depends_on: []')).length > 0,
  );
  expect(unordered.map(({ name }) => name.split(':')[0])).toEqual(
    expect.arrayContaining([
      'docs/guides/commands.md',
      'docs/examples/fly-neon-deploy/release.plan.yaml',
      'docs/examples/helm-neon/release.plan.yaml',
    ]),
  );
});
