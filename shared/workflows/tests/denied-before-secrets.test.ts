import { describe, expect, test } from 'vitest';
import { putPolicy } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness } from '../../../test/support/harness/harness.ts';

const secret = { secret: 'env://STRIPE_KEY' };

/** A harness with this preview policy. `asked` records the secrets that were read. */
function harness(preview: object): { readonly harness: Harness; readonly asked: string[] } {
  const opened = createHarness();
  const asked: string[] = [];
  const { get } = opened.secrets;
  opened.secrets.get = (name) => {
    asked.push(name);
    return get.call(opened.secrets, name);
  };
  opened.secrets.set('STRIPE_KEY', 'a value nobody may see').set('EXAMPLE_TOKEN', 'a credential nobody may see');
  putPolicy(opened, JSON.stringify({ version: 1, environments: { preview } }));
  return { harness: opened, asked };
}

describe('policy violations are refused before any secret is read', () => {
  test.each([
    ['a secret', { secrets: ['env://PUBLIC_*'] }],
    ['a credential', { credentials: [] }],
    ['a provider block', { providers: { example: [{ project: 'another one' }] } }],
    ['an adapter', { providers: { other: [{}] } }],
  ])('%s [SEC-16]', async (_, preview) => {
    const { harness: opened, asked } = harness(preview);
    const run = await opened.release(7, 'one', [{ id: 'a', things: { x: secret } }]);
    expect(run).toMatchObject({ phase: 'done', outcome: 'failed', progress: { problem: { code: 'POLICY_DENIED' } } });
    expect(asked).toEqual([]);
    expect(opened.provider.calls).toEqual([]);
  });

  test('secrets are read when policy allows the line', async () => {
    const { harness: opened, asked } = harness({ secrets: ['env://STRIPE_KEY'] });
    expect((await opened.release(7, 'one', [{ id: 'a', things: { x: secret } }])).outcome).toBe('complete');
    expect(asked).toContain('STRIPE_KEY');
  });
});
