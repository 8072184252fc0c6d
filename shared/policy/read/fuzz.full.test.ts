import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { damaged } from '../../../test/simulation/property/damaged.ts';
import { searchSize } from '../../../test/support/search-size.ts';
import { isProtected, runsFor } from '../policy.ts';
import { readPolicy } from './read.ts';

const manyRuns = searchSize({ short: 500, long: 2000 });

const sample = `version: 1
stack: releases
plans:
  - { name: main, path: release.plan.yaml }
  - name: billing
    path: services/billing/release.plan.yaml
    events: { push: [staging, production] }
events: { pull_request: [preview], push: [production] }
environments:
  staging: &block
    protected: true
    approvers:
      - { github: ada, aws: "arn:aws:iam::111122223333:role/ada" }
    secrets: ["env://STRIPE_*"]
  production:
    <<: *block
    expires: 12h
    providers: { vercel: [{ project: shop }], http: [{ status: { base_url: https://a.example.com } }] }
    http_hosts: [a.example.com]
`;

/** Any input must yield a policy, or POLICY_INVALID problems with positions inside the file. */
function expectValidResult(input: string | Uint8Array): void {
  const { policy, problems } = readPolicy(input, 'f');

  expect(policy === undefined).toBe(problems.length > 0);
  const lines = (typeof input === 'string' ? input : new TextDecoder().decode(input)).split(/\r\n?|\n/).length;
  for (const { code, message, at } of problems) {
    expect(code).toBe('POLICY_INVALID');
    expect(message).toMatch(/\S/);
    expect(at?.line).toBeGreaterThanOrEqual(1);
    expect(at?.line).toBeLessThanOrEqual(lines);
    expect(at?.column).toBeGreaterThanOrEqual(1);
  }
  if (policy === undefined) return;
  expect(isProtected(policy, 'production')).toBe(true);
  expect(policy.plans.length).toBeGreaterThan(0);
  expect(runsFor(policy, { kind: 'pull_request' }).map(({ environment }) => environment)).not.toContain('production');
}

describe('the policy parser', () => {
  it('accepts the sample', () => {
    expect(readPolicy(sample, 'f').problems).toEqual([]);
  });

  it('never throws for arbitrary bytes', async () => {
    await fc.assert(fc.property(fc.uint8Array({ maxLength: 400 }), expectValidResult), { numRuns: 500 });
  });

  it('never throws for arbitrary YAML punctuation', async () => {
    const yaml = fc.string({ unit: fc.constantFrom(...'-?:,[]{}#&*!|>\'"%@`<>=~ \n\t\\$ab01.ø'), maxLength: 120 });
    await fc.assert(fc.property(yaml, expectValidResult), { numRuns: 1000 });
    await fc.assert(
      fc.property(yaml, (text) =>
        expectValidResult(`version: 1\nenvironments:\n  production:\n    approvers: ${text}`),
      ),
      { numRuns: 500 },
    );
  });

  it('never throws for a policy with a part cut out, doubled, moved or replaced', async () => {
    const patches = [
      '',
      'null',
      '{}',
      '[]',
      '- ',
      ': ',
      '*block',
      '&b ',
      '"',
      '\n',
      '  ',
      '\t',
      '1e999',
      '!!str ',
      '__proto__: x',
      'production',
      '/',
    ];
    await fc.assert(
      fc.property(damaged(sample, patches), (text) => expectValidResult(text)),
      { numRuns: manyRuns },
    );
  });

  it('never throws for arbitrary JSON at any path', async () => {
    const place = fc.constantFrom('version', 'stack', 'plans', 'events', 'environments', 'else');
    const key = fc.constantFrom('protected', 'approvers', 'expires', 'secrets', 'providers', 'http_hosts', 'from');
    await fc.assert(
      fc.property(place, key, fc.jsonValue({ maxDepth: 4 }), (top, inner, value) => {
        expectValidResult(JSON.stringify({ version: 1, [top]: value }));
        expectValidResult(JSON.stringify({ version: 1, environments: { production: { [inner]: value } } }));
        expectValidResult(
          JSON.stringify({ version: 1, environments: { production: { approvers: [{ github: 'ada', aws: value }] } } }),
        );
        expectValidResult(
          JSON.stringify({ version: 1, plans: [{ name: 'main', path: 'a.yaml', events: { push: value } }] }),
        );
        expectValidResult(JSON.stringify({ version: 1, plans: [{ name: value, path: value }] }));
      }),
      { numRuns: 500 },
    );
  });
});
