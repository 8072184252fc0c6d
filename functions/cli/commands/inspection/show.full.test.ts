import { expect, it } from 'vitest';
import { localProject, planOf, policyOf } from '../../backends/local/project.fixture.ts';

it('lists a resource that another scope owns as used, not as managed', async () => {
  const [shop, billing] = ['shop.yaml', 'billing.yaml'];
  const { run } = await localProject({
    'lockkeeper.yaml': policyOf({ shop, billing }),
    [shop]: planOf('cart'),
    [billing]: planOf('cart', 'invoice'),
  });
  for (const plan of [shop, billing]) await run(`apply --plan ${plan}`);
  expect((await run('show --plan billing')).document).toMatchObject({
    managed: [{ line: 'invoice', origin: 'created' }],
    used: [{ line: 'cart', origin: 'used' }],
  });
});
