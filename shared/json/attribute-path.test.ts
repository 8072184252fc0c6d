import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatShowPattern, mayShow, parseShowPattern } from '../drift/readers/parsing/show.ts';
import { type AttributePath, formatAttributePath, parseAttributePath } from './attribute-path.ts';

const key = fc.oneof(
  fc.string({ minLength: 1 }),
  fc.constantFrom('a.b', '"', '\\', '[0]', '0', '__proto__', 'constructor', 'ünï'),
);
const segments: fc.Arbitrary<AttributePath> = fc.array(fc.oneof(key, fc.nat(99)), { minLength: 1, maxLength: 6 });

describe('a path', () => {
  it('round-trips with any keys', async () => {
    await fc.assert(
      fc.property(segments, (steps) => {
        expect(parseAttributePath(formatAttributePath(steps))).toEqual(steps);
      }),
    );
  });

  it.each(['', '.', 'a.', '.a', 'a..b', 'a[', 'a[x]', 'a["b]', 'a["\\x"]', 'a]'])('is invalid: %s', (text) => {
    expect(parseAttributePath(text)).toBeUndefined();
  });
});

describe('a show pattern', () => {
  it('names a type and a path in it', () => {
    for (const text of [
      'aws_instance#tags.Name',
      'aws:s3/bucket:Bucket#versioning[0]["a.b"]',
      'kubernetes:networking.k8s.io/v1:Ingress#spec',
    ]) {
      const shown = parseShowPattern(text);
      expect(shown && formatShowPattern(shown)).toBe(text);
    }
    for (const text of ['tags.Name', '#tags', 'aws_instance#', 'aws_instance#a#b', 'aws instance#a', 'aws_instance#a['])
      expect(parseShowPattern(text)).toBeUndefined();
  });

  it('covers only that type’s path and its descendants', () => {
    const list = [{ type: 'aws_instance', segments: ['tags', 'a'] }];
    expect(
      [
        ['tags', 'a'],
        ['tags', 'a', 'b', 0],
      ].map((one) => mayShow(list, 'aws_instance', one)),
    ).toEqual([true, true]);
    expect([['tags'], ['tags', 'ab'], ['tags', 'b', 'a']].map((one) => mayShow(list, 'aws_instance', one))).toEqual([
      false,
      false,
      false,
    ]);
    expect([mayShow(list, 'aws_vpc', ['tags', 'a']), mayShow(list, undefined, ['tags', 'a'])]).toEqual([false, false]);
  });
});
