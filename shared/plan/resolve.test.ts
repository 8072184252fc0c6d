import { describe, expect, it } from 'vitest';
import type { Params, Scalar } from '../model/config/plan.ts';
import { fieldHashes, hashOfValue, outputsOf, pendingIn, shownValueOf, type Value } from '../model/op/value.ts';
import { leaves, resolveParams } from './resolve.ts';

const known: Readonly<Record<string, Scalar>> = { 'db.host': 'h.example', 'db.token': 'token-of-db', 'db.port': 5432 };

function resolved(form: Params[string]): Value {
  const params = resolveParams(
    { p: form },
    {
      output: (line, output) => ({ value: known[`${line}.${output}`], sensitive: output === 'token' }),
      secret: () => undefined,
    },
  );
  return leaves(params)[0]?.value as Value;
}
const text = (...parts: (string | { from: string })[]) => resolved({ from: 'as it is written', parts });

describe('a string that references outputs', () => {
  it('substitutes each output verbatim', () => {
    const value = text('https://', { from: 'db.host' }, ':', { from: 'db.port' }, '/${ctx.env}');
    expect(value).toMatchObject({ kind: 'known', value: 'https://h.example:5432/${ctx.env}', sensitive: false });
    expect(shownValueOf(value)).toEqual({ state: 'literal', value: 'https://h.example:5432/${ctx.env}' });
  });

  it('inherits their sensitivity and is displayed as its template', () => {
    const value = text('postgres://u:', { from: 'db.token' }, '@h');
    expect(value).toMatchObject({ kind: 'known', value: 'postgres://u:token-of-db@h', sensitive: true });
    expect(shownValueOf(value)).toEqual({ state: 'sensitive', ref: 'as it is written' });
  });

  it('is pending on an unknown output, and binds known outputs to the approval', () => {
    const value = text({ from: 'db.host' }, '-', { from: 'web.url' }, '-', { from: 'db.token' });
    expect(value).toMatchObject({ kind: 'pending', ref: 'as it is written', sensitive: true });
    expect(pendingIn(value)).toEqual(['web.url']);
    expect(outputsOf(value).map(({ ref }) => ref)).toEqual(['db.host', 'web.url', 'db.token']);
    expect(shownValueOf(value)).toEqual({ state: 'pending', ref: 'as it is written', on: ['web.url'] });
    expect(fieldHashes(undefined, value)).toEqual({
      hashesKnown: { 'db.host': hashOfValue('h.example'), 'db.token': hashOfValue('token-of-db') },
    });
  });
});
