import { describe, expect, it } from 'vitest';
import { closed, failingLine, flagTarget, netlifySecret, netlifyVariable, opened, pagesSecret, pagesVariable, planOf, usePlayer, valueOps } from './fixture.ts';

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
  expect(op.stored(await play(op, [{ edit: [op.set(2)] }, ...adoption, { close: true, expect: { runLog: 'could not be read' } }]))).toEqual([0]);
});
