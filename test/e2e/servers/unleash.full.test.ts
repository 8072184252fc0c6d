/** The built-in recipe against a real Unleash, as a branch's preview. */
import { expect, it } from 'vitest';
import { isInstalled } from '../../support/installed-tools.ts';
import { commitFiles } from '../../support/tools/git/repository.ts';
import { allowing, startProject } from './project.ts';
import { startUnleash } from './start-unleash.ts';

interface Strategy {
  readonly id: string;
  readonly parameters: object;
}

const features = '/api/admin/projects/default/features';
const strategies = `${features}/wishlist/environments/development/strategies`;

const planOf = (host: string, rollout: number): string => `version: 1
providers: { http: { unleash: { base_url: "https://${host}" } } }
changes:
  - id: flag
    recipe: unleash.flag_strategy
    feature: wishlist
    environment: development
    title: preview
    context_name: appName
    values: [shop]
    rollout: "${rollout}"
`;

const hasTools = ['unleash-server', 'postgres'].every(isInstalled);

it.runIf(hasTools)('a strategy keeps the variants and segments that people add', { timeout: 600_000 }, async () => {
  const unleash = await startUnleash();
  const { folder, git, plan, run } = await startProject({ UNLEASH_AUTH_TOKEN: unleash.token });
  const live = async (): Promise<Strategy[]> => (await unleash.call('GET', strategies)) ?? [];
  const writes = (): Promise<unknown> => unleash.call('GET', '/api/admin/search/events?feature=IS:wishlist');
  async function editOutside(parameters: object, rest: object = {}): Promise<void> {
    const [found] = await live();
    await unleash.call('PUT', `${strategies}/${found?.id}`, {
      ...found,
      ...rest,
      parameters: { ...found?.parameters, ...parameters },
    });
  }
  await unleash.call('POST', features, { name: 'wishlist' });

  git('checkout', '--quiet', '-b', 'wishlist');
  plan(planOf(unleash.host, 50));
  expect(await run('apply', 2)).toContain(`{ host: "${unleash.host}", addresses: ["127.0.0.1", "::1"] }`);
  // A branch's own policy allows nothing until it is merged.
  commitFiles(folder, allowing(unleash, 'preview'));
  expect(await run('apply', 2)).toContain('already allows this, but runs read the one on main');
  expect(await live()).toEqual([]);
  git('branch', '--force', 'main');

  await run('apply');
  expect(await live()).toMatchObject([
    { title: 'preview', parameters: { rollout: '50' }, constraints: [{ values: ['shop'] }] },
  ]);
  const afterCreate = await writes();
  expect(afterCreate).toMatchObject({ total: 2 });
  await run('apply');
  expect(await writes()).toEqual(afterCreate);

  const segment = await unleash.call<{ id: number }>('POST', '/api/admin/segments', { name: 'staff', constraints: [] });
  const variants = [{ name: 'blue', weight: 1000, weightType: 'variable', stickiness: 'default' }];
  const added = { variants, segments: [segment?.id] };
  await editOutside({}, added);
  plan(planOf(unleash.host, 75));
  await run('apply');
  expect(await live()).toMatchObject([{ ...added, parameters: { rollout: '75' } }]);

  await editOutside({ rollout: '5' });
  expect(await run('apply', 1)).toContain('DRIFT_CHANGED');
  expect(await live()).toMatchObject([{ parameters: { rollout: '5' } }]);
  await run('apply --reconcile');
  expect(await live()).toMatchObject([{ ...added, parameters: { rollout: '75' } }]);

  await unleash.call('POST', strategies, { name: 'default', title: 'by hand' });
  await run('destroy');
  expect(await live()).toMatchObject([{ title: 'by hand' }]);
});
