import { describe, expect, it } from 'vitest';
import { context, resolve } from '../../../infra/adapter-testing/contract/op-contract.ts';
import { registry } from '../../../shared/adapters/registry.ts';
import type { Params } from '../../../shared/model/config/plan.ts';
import {
  closed,
  failingLine,
  flagTarget,
  netlifySecret,
  netlifyVariable,
  opened,
  pagesSecret,
  pagesVariable,
  planOf,
  usePlayer,
  valueOps,
} from './fixture.ts';

const play = usePlayer();

describe.each(valueOps)('$name', (op) => {
  it('is written once per change although every message arrives twice', async () => {
    const steps = [{ open: 'feat' }, { push: true, plan: planOf(op.line(1)) }, { close: true }];
    expect(
      op.stored(
        await play(
          op,
          steps.map((step) => ({ ...step, twice: true, expect: { status: 'complete', writes: 1 } })),
        ),
      ),
    ).toEqual([]);
  });

  it('is restored when a later line fails', async () => {
    const state = await play(op, [
      opened,
      { push: true, plan: planOf(op.line(1), failingLine), expect: { lines: { it: 'rolled_back' }, notUndone: [] } },
      { push: true, plan: planOf(op.line(0)), expect: { lines: { it: 'unchanged' }, drift: [] } },
    ]);
    expect(op.stored(state)).toEqual([0]);
  });
});

const adoption = [
  { open: 'feat', expect: { lines: { it: { code: 'ADOPT_REQUIRED' } }, writes: 0 } },
  { command: 'adopt it', expect: { lines: { it: 'applied' } } },
];

describe.each([netlifyVariable, pagesVariable, flagTarget])('$name', (op) => {
  it('keeps an outside edit until it is reconciled, and is recreated after a deletion', async () => {
    const state = await play(op, [
      opened,
      { edit: [op.set(2)] },
      { push: true, expect: { lines: { it: { code: 'DRIFT_CHANGED' } }, writes: 0 } },
      { command: 'reconcile it', expect: { lines: { it: 'applied' } } },
      { edit: [op.set(null)] },
      { push: true, expect: { status: 'complete', drift: [{ kind: 'missing' }] } },
    ]);
    expect(op.stored(state)).toEqual([0]);
  });

  it('gets its original value back after an adoption', async () => {
    expect(op.stored(await play(op, [{ edit: [op.set(2)] }, ...adoption, closed]))).toEqual([2]);
  });
});

it.each([netlifySecret, pagesSecret])('$name that was adopted is reported as not restored', async (op) => {
  expect(
    op.stored(
      await play(op, [{ edit: [op.set(2)] }, ...adoption, { close: true, expect: { runLog: 'could not be read' } }]),
    ),
  ).toEqual([0]);
});

it.each([
  { adapter: 'netlify', op: 'env', one: { values: { A: 1 } }, other: { context: 'production', values: { B: 1 } } },
  { adapter: 'cloudflare', op: 'pages_env', one: { vars: { A: 1 } }, other: { secrets: { B: 1 } } },
  { adapter: 'launchdarkly', op: 'flag_target', one: { flag: 'theme' }, other: { flag: 'theme', key: 'pr-8' } },
])('$adapter lines that edit the same object take the same parent lock', ({ adapter, op, one, other }) => {
  const found = registry.find(adapter, op);
  const lockOf = (params: object) =>
    found?.lockOn?.(resolve(found.defaults(params as Params, context)), { provider: {}, identity: {}, context });
  expect([lockOf(one), lockOf(other)]).toEqual([expect.any(String), lockOf(one)]);
});
