import { describe, expect, it } from 'vitest';
import { description, responseViolations } from './conform.fixture.ts';

const clerk = description('clerk');
const one = { object: 'redirect_url', id: 'ru_1', url: 'https://a.example', created_at: 1, updated_at: 1 };
const judge = (body: unknown): string[] => responseViolations(clerk, 'GET /redirect_urls/{id}', 200, body);

describe('response validation', () => {
  it('accepts a conforming response', () => {
    expect(judge(one)).toEqual([]);
  });

  it('reports missing, mistyped and unknown properties, and unknown values', () => {
    const { url: _, ...withoutUrl } = one;
    expect(judge(withoutUrl)).toEqual(['$.url: missing']);
    expect(judge({ ...one, created_at: 'now' })).toEqual(['$.created_at: integer expected, "now" found']);
    expect(judge({ ...one, colour: 'red' })).toEqual(['$.colour: not published']);
    expect(judge({ ...one, object: 'url' })).toEqual(['$.object: "url" is none of redirect_url']);
    expect(judge([one])).toHaveLength(1);
  });

  it('follows references, arrays and alternatives', () => {
    expect(responseViolations(clerk, 'GET /redirect_urls', 200, [one, { ...one, id: 7 }])).toEqual([
      '$[1].id: string expected, 7 found',
    ]);
    const created = { created: [{ key: 'A', type: 'odd', value: '' }], failed: [] };
    expect(responseViolations(description('vercel'), 'POST /v10/projects/{idOrName}/env', 201, created)).toHaveLength(
      1,
    );
  });

  it('throws for an unpublished operation or status', () => {
    expect(() => responseViolations(clerk, 'GET /nothing', 200, {})).toThrow('knows no 200 for GET /nothing');
    expect(() => responseViolations(clerk, 'GET /redirect_urls', 418, {})).toThrow('knows no 418');
  });
});
