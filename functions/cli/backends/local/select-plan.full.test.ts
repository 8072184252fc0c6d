import { expect, it } from 'vitest';
import { painter } from '../../../../shared/render/terminal/paint.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { localProject, planOf, policyOf } from './project.fixture.ts';

const [shop, billing] = ['shop/release.plan.yaml', 'billing/release.plan.yaml'];
const monorepo = {
  'lockkeeper.yaml': policyOf({ shop, billing }),
  [shop]: planOf('cart'),
  [billing]: planOf('invoice'),
};

async function applied(files: Parameters<typeof localProject>[0], ...plans: string[]) {
  const project = await localProject(files);
  for (const plan of plans) expect((await project.run(`apply --plan ${plan}`)).exit).toBe(0);
  return project;
}

it('keeps a ledger for each listed plan, selected by file or name', async () => {
  const { run, live, managed } = await applied(monorepo, shop, `./${billing}`);
  expect([await managed(`--plan ${shop}`), await managed('--plan billing'), (await managed()).sort()]).toEqual([
    ['cart'],
    ['invoice'],
    ['cart', 'invoice'],
  ]);
  expect((await run('drift --member billing --env preview')).exit).toBe(0);
  await expect(run('destroy --plan shpo')).rejects.toMatchObject({ problem: { code: 'PLAN_MISSING' } });
  expect((await run('destroy --plan billing')).report?.plan).toEqual({ name: 'billing', path: billing });
  expect(live()).toEqual(['cart']);
});

it('destroys every plan without --plan if there is no default plan', async () => {
  const { run, live } = await applied(monorepo, shop, billing);
  await expect(run('forget --all')).rejects.toMatchObject({ problem: { code: 'USAGE' } });
  await expect(run('destroy --plan release.plan.yaml')).rejects.toMatchObject({ problem: { code: 'PLAN_MISSING' } });
  expect(await run('destroy')).toMatchObject({
    exit: 0,
    document: { receipt: { kind: 'destroy' }, plans: [{ plan: billing }, { plan: shop }] },
  });
  expect([live(), (await run('destroy')).exit]).toEqual([[], 0]);
});

it('does not let files that no policy lists prune or destroy each other', async () => {
  const { run, live, notes } = await applied(
    { 'a.yaml': planOf('a'), 'b.yaml': planOf('b'), 'release.plan.yaml': planOf() },
    'a.yaml',
    'b.yaml',
  );
  expect((await run('prune --all --plan b.yaml')).report?.plan.name).toBe('b.yaml');
  expect(live()).toEqual(['a', 'b']);
  expect((await run('destroy --plan a.yaml')).report?.plan.name).toBe('main');
  await run('destroy');
  expect([live(), notes.at(-1)]).toEqual([['b'], expect.stringContaining('`lockkeeper destroy --pr 3 --plan b.yaml`')]);
});

it('keeps the default file from the resources of an unlisted file that was applied first', async () => {
  const files = { 'a.yaml': planOf('a'), 'release.plan.yaml': planOf('own') };
  const { run, live, managed } = await applied(files, 'a.yaml');
  const { document } = await run('drift --all-plans --env preview');
  expect(document['plans']).toMatchObject([{ plan: 'main' }, { plan: 'a.yaml' }]);
  await run('destroy --plan release.plan.yaml');
  expect([live(), await managed('--plan a.yaml')]).toEqual([['a'], ['a']]);
  await run('apply');
  await run('destroy --plan a.yaml');
  expect(live()).toEqual(['own']);
});

it('separates projects that share a state folder', async () => {
  const { run, live } = await localProject({ [shop]: planOf('cart'), [billing]: planOf('invoice') });
  for (const folder of ['shop', 'billing']) await run('apply --state-dir ../state', folder);
  await run('destroy --state-dir ../state', 'shop');
  expect(live()).toEqual(['invoice']);
});

it('keeps the ledger of an unlisted file that was renamed', async () => {
  const { run, live, write } = await applied({ 'a.yaml': planOf('a') }, 'a.yaml');
  write({ 'a.yaml': null, 'b.yaml': planOf('a') });
  expect((await run('apply --plan b.yaml')).report).toMatchObject({ plan: { name: 'main' }, managed: 1 });
  await run('destroy');
  expect(live()).toEqual([]);
});

it('takes names from the default branch, and from the working tree for other files', async () => {
  const { run, git, write } = await localProject(monorepo);
  git('switch', '--quiet', '--create', 'topic');
  write({ 'lockkeeper.yaml': policyOf({ store: shop, search: 'search.yaml' }), 'search.yaml': planOf('index') });
  const names = [];
  for (const plan of [shop, billing, 'search.yaml']) names.push((await run(`plan --plan ${plan}`)).report?.plan.name);
  expect(names).toEqual(['shop', 'billing', 'search']);
});

it('never selects another ledger because the policy is invalid', async () => {
  const { run, commit, live } = await applied(monorepo, shop, billing);
  commit({ 'lockkeeper.yaml': policyOf({ shop, billing }, { unknown: true }) });
  expect((await run('prune --plan shop')).report?.plan.name).toBe('shop');
  commit({ 'lockkeeper.yaml': 'plans: [', 'new.yaml': planOf() });
  await expect(run('destroy --plan new.yaml')).rejects.toMatchObject({ problem: { code: 'POLICY_INVALID' } });
  await run(`destroy --plan ${shop}`);
  expect(live()).toEqual(['invoice']);
});

it('selects a plan that left the policy by its name or last path', async () => {
  const { run, commit, live, managed } = await applied(monorepo, shop, billing);
  commit({ 'lockkeeper.yaml': policyOf({ shop }), [billing]: null });
  expect([await managed('--plan billing'), await managed(`--plan ${billing}`)]).toEqual([['invoice'], ['invoice']]);
  expect((await run('destroy --plan billing')).report?.plan).toEqual({ name: 'billing', path: billing });
  expect(live()).toEqual(['cart']);
});

it('reads the state that a file had before the policy named it', async () => {
  const { run, commit, managed } = await applied({ [shop]: planOf('cart'), [billing]: planOf('invoice') }, shop);
  commit({ 'lockkeeper.yaml': policyOf({ shop, billing }) });
  expect([await managed(`--plan ${shop}`), await managed(`--plan ${billing}`)]).toEqual([['cart'], []]);
  expect((await run(`receipt --plan ${shop}`)).document).toMatchObject({ receipt: { plan: { name: 'main' } } });
});

it('moves and forgets a line without touching the provider, even when retried', async () => {
  const { run, live, managed } = await applied({ ...monorepo, [shop]: planOf('cart', 'search') }, shop, billing);
  await expect(run('move cart --to nowhere')).rejects.toMatchObject({ problem: { code: 'PLAN_MISSING' } });
  expect((await run('move cart --to billing --as basket')).report).toMatchObject({
    status: 'complete',
    movesTo: 'billing',
  });
  expect((await managed('--plan billing')).sort()).toEqual(['basket', 'invoice']);
  const received = await run('receipt --plan billing');
  expect(received.document).toMatchObject({ receipt: { status: 'complete', localUser: expect.any(String) } });
  expect(received.text({ paint: painter(false), colour: false, width: 100 })).toContain('Resources moved here');
  const { report } = await run('forget --all --plan shop');
  await run(`apply --plan ${billing}`);
  expect((await run(`retry ${report?.run}`)).report).toMatchObject({ forgets: true });
  expect([await managed('--plan shop'), live()]).toEqual([[], ['cart', 'invoice', 'search']]);
});

it('undoes an apply under the name that its plan has now', async () => {
  const { run, commit, live } = await localProject(monorepo);
  const { report } = await run(`apply --plan ${shop}`);
  commit({ 'lockkeeper.yaml': policyOf({ store: shop, billing }) });
  await run(`apply --plan ${shop}`);
  await run(`undo ${report?.run}`);
  expect(live()).toEqual([]);
});

it('does not prune a line that was declared again while the prune waited for approval', async () => {
  const policy = JSON.stringify({ version: 1, environments: { preview: { protected: true } } });
  const { run, commit, live } = await localProject({ 'lockkeeper.yaml': policy, 'release.plan.yaml': planOf('cart') });
  const approve = ({ report }: CommandResult) => run(`approve ${report?.approvalRequest?.digest}`);
  await approve(await run('apply'));
  commit({ 'release.plan.yaml': planOf('other') });
  await approve(await run('apply'));
  const asked = await run('prune cart');
  commit({ 'release.plan.yaml': planOf('cart', 'other') });
  expect((await approve(asked)).report?.lines).toMatchObject([{ id: 'cart', problem: { code: 'RESOURCE_IN_USE' } }]);
  expect(live()).toEqual(['cart', 'other']);
});
