import { describe, expect, it } from 'vitest';
import { retryAfterMs, retryAfterOf } from './retry.ts';

const now = Date.UTC(2026, 0, 5, 12, 0, 0);

describe('Retry-After', () => {
  it.each([
    ['0', 0],
    ['120', 120_000],
    [' 5 ', 5_000],
    ['Mon, 05 Jan 2026 12:01:00 GMT', 60_000],
    ['Mon, 05 Jan 2026 11:00:00 GMT', 0],
    ['99999999999999999999', 86_400_000],
    ['Mon, 05 Jan 2099 12:00:00 GMT', 86_400_000],
  ])('%s is %i ms', (header, ms) => {
    expect(retryAfterMs(header, now)).toBe(ms);
  });

  it.each([null, '', '1.5', '-3', 'soon', '2026-01-05'])('%s is ignored', (header) => {
    expect(retryAfterMs(header, now)).toBeUndefined();
  });
});

it.each([
  [429, '1770019200', 'Mon, 02 Feb 2026 08:00:00 GMT'],
  [429, '1770019200001', 'Mon, 02 Feb 2026 08:00:01 GMT'],
  [429, '17', null],
  [503, '1770019200', null],
])('status %i with X-RateLimit-Reset %s is retried at %s', (status, reset, expected) => {
  expect(retryAfterOf({ status, headers: new Headers({ 'x-ratelimit-reset': reset }) })).toBe(expected);
});
