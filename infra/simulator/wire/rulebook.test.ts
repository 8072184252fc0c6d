import { describe, expect, it } from 'vitest';
import { addRule, emptyRulebook, matchRules } from './rulebook.ts';

const create = ['neon', 'POST', '/projects/p/branches'] as const;

describe('rules', () => {
  it('match all writes and no reads by default', () => {
    const book = emptyRulebook();
    addRule(book, { fail: { status: 500 }, times: 9 });
    expect(matchRules(book, 'clerk', 'GET', '/redirect_urls').rule).toBeUndefined();
    expect(matchRules(book, 'clerk', 'DELETE', '/redirect_urls/1').rule?.fail?.status).toBe(500);
  });

  it('expire after `times` matches', () => {
    const book = emptyRulebook();
    addRule(book, { provider: 'neon', drop: true, times: 2 });
    expect([1, 2, 3].map(() => matchRules(book, ...create).rule?.drop)).toEqual([true, true, undefined]);
    expect(book.rules).toEqual([]);
  });

  it('let as many requests pass as they skip', () => {
    const book = emptyRulebook();
    addRule(book, { provider: 'neon', hang: true, skip: 2 });
    expect([1, 2, 3, 4].map(() => matchRules(book, ...create).rule?.hang)).toEqual([
      undefined,
      undefined,
      true,
      undefined,
    ]);
  });

  it('apply only the highest-priority action', () => {
    const book = emptyRulebook();
    addRule(book, { fail: { status: 503 } });
    addRule(book, { hold: true });
    expect([1, 2, 3].map(() => Object.keys(matchRules(book, ...create).rule ?? {}))).toEqual([['hold'], ['fail'], []]);
  });

  it('add their latency to any action, and keep it until they are taken away', () => {
    const book = emptyRulebook();
    addRule(book, { latencyMs: 100, on: '* /**' });
    addRule(book, { latencyMs: 5, on: 'POST /projects/*/branches' });
    addRule(book, { drop: true });
    expect(matchRules(book, ...create)).toMatchObject({ latencyMs: 5, rule: { drop: true } });
    expect(matchRules(book, ...create)).toEqual({ latencyMs: 5 });
    expect(matchRules(book, 'clerk', 'GET', '/redirect_urls').latencyMs).toBe(100);
  });

  it('require exactly one action and no unknown keys', () => {
    const book = emptyRulebook();
    expect(() => addRule(book, { drop: true, hang: true })).toThrow(/exactly one/);
    expect(() => addRule(book, { times: 1 })).toThrow(/exactly one/);
    expect(() => addRule(book, { latncyMs: 1 } as never)).toThrow(/latncyMs/);
    expect(() => addRule(book, { drop: true, on: 'branches' })).toThrow(/METHOD \/glob/);
  });
});
