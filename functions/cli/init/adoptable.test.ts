import { expect, it } from 'vitest';
import { registry } from '../../../shared/adapters/registry.ts';
import type { DriftItem } from '../../../shared/model/ledger/drift.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { buildAdoptionLines, findUnmanaged } from './adoptable.ts';

it('adopts a resource in the project where it was found', () => {
  const text = `version: 1
providers: { vercel: { project: web } }
changes:
  - { id: web, adapter: vercel, op: env }
  - { id: admin, adapter: vercel, op: env, provider: { project: admin } }`;
  const resource = { key: 'env:preview:*:MODE', label: 'MODE' };
  const drift = ['web', 'admin'].map(
    (line): DriftItem => ({ kind: 'unmanaged', adapter: 'vercel', op: 'env', line, resource, message: '' }),
  );

  const found = findUnmanaged({ drift, lines: [] }, readPlan(text, 'plan', registry).plan?.lines ?? []);
  const { taken, left } = buildAdoptionLines(found, registry, { environment: 'preview', ids: [] });

  expect(taken.map(({ line }) => line.params['provider'])).toEqual([undefined, { project: 'admin' }]);
  expect(left).toEqual([]);
});
