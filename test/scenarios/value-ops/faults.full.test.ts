import { describe, expect, it } from 'vitest';
import { closed, failingLine, opened, planOf, usePlayer, valueOps } from './fixture.ts';

const play = usePlayer();

describe.each(valueOps)('$name', (op) => {
  const cases = [
    { write: 'create', before: [], step: { open: 'feat' }, after: [closed], stored: [] },
    {
      write: 'update and restore',
      before: [opened],
      step: { push: true, plan: planOf(op.line(1), failingLine), expect: { status: 'failed', notUndone: [] } },
      after: [],
      stored: [0],
    },
    { write: 'destroy', before: [opened], step: closed, after: [], stored: [] },
  ];

  it.each(cases)(
    '$write survives a crash after every provider request (P4)',
    async ({ before, step, after, stored }) => {
      let call = 0;
      const sweep = async (): Promise<never> => {
        for (; ; call += 1) {
          const fault = { of: 'provider.fetch', is: 'after', line: 'it', after: call };
          expect(op.stored(await play(op, [...before, { ...step, fault }, ...after])), `request ${call}`).toEqual(
            stored,
          );
        }
      };
      await expect(sweep()).rejects.toThrow('never triggered');
      expect(call).toBeGreaterThan(2);
    },
  );

  const on = ['POST /accounts/**', 'PATCH /accounts/**', 'DELETE /accounts/**', 'PATCH /flags/**'];

  it.each(
    cases.flatMap((one) => [
      { ...one, fault: { drop: true } },
      { ...one, fault: { fail: { status: 429, retryAfter: 30 } } },
    ]),
  )('$write survives $fault', async ({ before, step, after, stored, fault }) => {
    expect(op.stored(await play(op, [...before, { ...step, chaos: [{ on, ...fault }] }, ...after]))).toEqual(stored);
  });

  it('is restored after an update whose response is unreadable', async () => {
    const update = {
      push: true,
      plan: planOf(op.line(1)),
      chaos: [{ on, nonsense: 'html' }],
      expect: { status: 'failed' },
    };
    expect(op.stored(await play(op, [opened, update]))).toEqual([0]);
  });

  it('masks secrets that an error response quotes (I1)', async () => {
    const chaos = [{ on, fail: { status: 400, message: 'bad token canary-login-6b8d0f2a4c' } }];
    expect(
      op.stored(
        await play(op, [{ open: 'feat', chaos, expect: { lines: { it: { says: ['bad token', '!canary'] } } } }]),
      ),
    ).toEqual([]);
  });
});
