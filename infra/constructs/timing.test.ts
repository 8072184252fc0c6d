import { describe, expect, it } from 'vitest';
import { awsTiming, checkTiming, localTiming, shortTiming, type Timing, visibilityOf } from './timing.ts';

describe('timing settings', () => {
  it.each([
    ['a deployed stack', awsTiming],
    ['the local emulator', localTiming],
    ['story and tests', shortTiming],
  ])('are valid for %s', (_, timing: Timing) => {
    expect(() => checkTiming(timing)).not.toThrow();
  });

  it('use a 15-minute lease and 30 seconds of clock skew in AWS', () => {
    expect(awsTiming).toMatchObject({ leaseTtlSeconds: 900, skewSeconds: 30 });
  });

  it('set the visibility timeout to six function timeouts', () => {
    expect(visibilityOf(100)).toBe(600);
  });

  it('are refused when a lease is shorter than nine line timeouts', () => {
    expect(() => checkTiming({ lineTimeoutSeconds: 2, leaseTtlSeconds: 17, skewSeconds: 0 })).toThrow(
      'TTL of 17 s is below 9 × the line timeout of 2 s = 18 s',
    );
  });

  it('are refused when a control step could outlive its lease', () => {
    expect(() =>
      checkTiming({ lineTimeoutSeconds: 2, leaseTtlSeconds: 18, skewSeconds: 0, controlTimeoutSeconds: 7 }),
    ).toThrow('a step could outlive its lease');
  });

  it('are refused when a claim outlasts the visibility timeout', () => {
    expect(() => checkTiming({ lineTimeoutSeconds: 2, leaseTtlSeconds: 90, skewSeconds: 10 })).toThrow(
      'every redelivery would find an active claim',
    );
  });

  it.each([0, 1.5, 901, Number.NaN])('are refused when a timeout is %s seconds', (lineTimeoutSeconds) => {
    expect(() => checkTiming({ lineTimeoutSeconds, leaseTtlSeconds: 90_000, skewSeconds: 0 })).toThrow(
      'Lambda requires whole seconds',
    );
  });

  it.each([-1, Number.NaN])('are refused when the clock skew is %s', (skewSeconds) => {
    expect(() => checkTiming({ ...awsTiming, skewSeconds })).toThrow('the clock skew is');
  });

  it('report all violations together', () => {
    const attempt = (): void => checkTiming({ lineTimeoutSeconds: 901, leaseTtlSeconds: 10, skewSeconds: -1 });
    expect(attempt).toThrow(/Lambda requires whole seconds[\s\S]*clock skew[\s\S]*lease TTL/);
  });
});
