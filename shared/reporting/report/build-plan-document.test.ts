import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createHarness } from '../../../test/support/harness/harness.ts';
import { plannedIn } from '../../../test/support/harness/rounds.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import type { Effect } from '../../model/approval/effect.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import { buildPlanDocument } from './build-plan-document.ts';

const run = decodeRun({
  id: 'first',
  intent: 'apply',
  repository: { id: '7101', owner: 'acme', name: 'shop' },
  plan: { name: 'main', path: 'release.plan.yaml', hash: 'a'.repeat(64) },
  environment: 'production',
  scope: 'main',
  commit: 'c'.repeat(40),
  startedAt: '2026-01-01T00:00:00.000Z',
  round: 1,
  version: 'v1',
  warnings: [
    { code: 'SECRET_SHORT', message: 'one' },
    { code: 'RECEIPTS_IGNORED', message: 'two' },
  ],
});

const effect = (key: string, action: Effect['action']): Effect => ({
  address: JSON.stringify(['x', [], key]),
  action,
  paths: [],
  before: { key: 'k', mac: `${key}-is` },
  waitsFor: [],
});
const drift = (key: string, kind: DriftItem['kind']): DriftItem => ({
  kind,
  adapter: 'x',
  op: 'things',
  line: 'a',
  resource: { key },
  message: 'at ten',
});

const state = [
  { line: 'a', version: '1' },
  { line: 'b', version: '2' },
  { line: 'c', version: '3' },
];

interface Shuffle {
  readonly lines: readonly number[];
  readonly inside: readonly number[];
  readonly id: string;
  readonly at: string;
  readonly attempt: number;
}

/** Builds the same plan with different ordering and run metadata. */
function buildShuffled({ lines, inside, id, at, attempt }: Shuffle) {
  const of = <T>(list: readonly T[]): T[] => inside.map((place) => list[place] as T);
  const line = (name: string, order: number): RunLine => {
    const result: LineResult = {
      status: 'update',
      changes: [],
      outputs: {},
      effects: of([effect('one', 'update'), effect('two', 'create'), effect('two', 'update')]),
      unchangedEffects: of([effect('three', 'no-op'), effect('four', 'read'), effect('five', 'no-op')]),
      drift: of([drift('three', 'changed'), drift('six', 'unmanaged'), drift('three', 'unmanaged')]),
      notes: Object.fromEntries(
        of(['rotated', 'adopts', 'accepted']).map((note) => [note, `${note} of ${id} at ${at}`]),
      ),
    };
    const params = Object.fromEntries(
      of(['MODE', 'PLAN', 'KEY']).map((key) => [key, key === 'PLAN' ? 'literal' : { keep: true }]),
    );
    const spec = {
      kind: 'inline',
      id: name,
      order,
      adapter: 'x',
      op: 'things',
      params: { values: params },
      provider: {},
      needs: [],
      dependants: [],
    } as RunLine['spec'];
    return { run: id, spec, round: attempt, phase: 'planning', attempt, until: attempt, result };
  };
  const shuffled = lines.map((place, order) => line('abc'[place] as string, order));
  const mine: Run = {
    ...run,
    id,
    request: { purpose: { name: 'apply' }, intent: 'apply', options: { busy: 'wait' }, startedAt: at },
    version: id,
    round: attempt,
    progress: {
      ...run.progress,
      warnings: of([...(run.progress.warnings ?? []), ...(run.progress.warnings ?? [])].slice(0, 3)),
    },
  };
  return canonicalJson(
    buildPlanDocument(mine, of(state), shuffled, ({ id }) => (id === 'b' ? 'production' : undefined)),
  );
}

const places = fc.shuffledSubarray([0, 1, 2], { minLength: 3 });

test('the document does not depend on ordering, time, attempts or ids [MUT-30]', async () => {
  const first = buildShuffled({
    lines: [0, 1, 2],
    inside: [0, 1, 2],
    id: 'first',
    at: '2026-01-01T00:00:00.000Z',
    attempt: 1,
  });
  expect(first).not.toContain('2026');
  expect(first).not.toContain('at ten');
  expect(JSON.parse(first)).toMatchObject({
    warnings: ['RECEIPTS_IGNORED', 'SECRET_SHORT'],
    lines: [
      { id: 'a', ignored: ['values.KEY', 'values.MODE'], warnings: ['accepted', 'adopts', 'rotated'] },
      { id: 'b', redeploys: 'production' },
      { id: 'c' },
    ],
  });
  await fc.assert(
    fc.property(
      fc.record({
        lines: places,
        inside: places,
        id: fc.uuid(),
        at: fc.date().map(String),
        attempt: fc.integer({ min: 1 }),
      }),
      (shuffle) => {
        expect(buildShuffled(shuffle)).toBe(first);
      },
    ),
    { seed: 4, numRuns: 200 },
  );
});

test('a later run over the same state has the same digest and includes unchanged resources', async () => {
  const harness = createHarness();
  harness.provider.edit('y', '2');
  harness.pull(7, 'one', [
    { id: 'b', things: { y: '2' } },
    { id: 'a', things: { x: '1' } },
  ]);
  const ask = async () => {
    const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
    await harness.quiet();
    return harness.run(id);
  };
  const earlier = await ask();
  harness.clock.advance(3_600_000);
  const later = await ask();
  expect(later.approval.request?.digest).toBe(earlier.approval.request?.digest);
  expect(later.id).not.toBe(earlier.id);
  expect(plannedIn(harness, later)).toMatchObject({
    format: 2,
    lines: [
      { id: 'a', effects: [{ action: 'create' }] },
      { id: 'b', effects: [{ action: 'no-op', paths: [] }] },
    ],
  });
});

test('a warning about a guard is outside the digest, so an approval from before the warning existed still counts', () => {
  const warning = {
    code: 'POLICY_DOUBTFUL',
    message: '',
    at: { file: 'lockkeeper.yaml', line: 1, column: 1 },
  } as const;
  const warned = { ...run, progress: { ...run.progress, warnings: [...(run.progress.warnings ?? []), warning] } };
  expect(buildPlanDocument(warned, state, [], () => undefined)).toEqual(
    buildPlanDocument(run, state, [], () => undefined),
  );
});
