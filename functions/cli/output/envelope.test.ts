import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { buildEnvelope, failureEnvelope } from './envelope.ts';

const problem = {
  code: 'LOCK_HELD',
  message: 'm',
  hint: 'h',
  details: { holder: 'r', code: 'X', message: 'Y', hint: 'Z' },
} as const;

it('is ok exactly when the exit code is 0, and has an error exactly when it is not', async () => {
  await fc.assert(
    fc.property(
      fc.constantFrom(0, 1, 2, 3, 130),
      fc.dictionary(fc.constantFrom('ok', 'command', 'error', 'lines'), fc.jsonValue()),
      (exit, document) => {
        const envelope = buildEnvelope('plan', { exit, document, ...(exit === 0 ? {} : { problem }) });
        expect(envelope).toMatchObject({ ok: exit === 0, command: 'plan' });
        expect(Object.hasOwn(envelope, 'error')).toBe(exit !== 0);
      },
    ),
  );
});

it('holds the command’s own fields in success and failure alike', () => {
  expect(buildEnvelope('plan', { exit: 0, document: { lines: [] } })).toEqual({ ok: true, command: 'plan', lines: [] });
  expect(buildEnvelope('plan', { exit: 1, document: { lines: [] }, problem })).toMatchObject({
    ok: false,
    lines: [],
    error: { code: 'LOCK_HELD' },
  });
});

it('does not let details overwrite the code, message or hint', () => {
  expect(failureEnvelope(null, problem)).toEqual({
    ok: false,
    command: null,
    error: { holder: 'r', code: 'LOCK_HELD', message: 'm', hint: 'h' },
  });
});

it('includes the error’s position, and the hint of its code if it has none', () => {
  const at = { file: 'p.yaml', line: 1, column: 2 };
  expect(failureEnvelope('validate', { code: 'PLAN_PARSE', message: 'm', at })).toEqual({
    ok: false,
    command: 'validate',
    error: { code: 'PLAN_PARSE', message: 'm', hint: expect.stringContaining('Fix the syntax error'), at },
  });
});

it('gives each line with a problem its errorCode, in a plan and in a receipt', () => {
  const [fine, blocked] = [{ id: 'a' }, { id: 'b', problem: { code: 'DRIFT_CHANGED' } }];
  const lines = [fine, { ...blocked, errorCode: 'DRIFT_CHANGED' }];
  expect(buildEnvelope('plan', { exit: 1, document: { lines: [fine, blocked] } })).toHaveProperty('lines', lines);
  expect(buildEnvelope('apply', { exit: 1, document: { receipt: { lines: [fine, blocked] } } })).toHaveProperty(
    'receipt.lines',
    lines,
  );
});
