import { expect, it } from 'vitest';
import { demo } from '../../../infra/simulator/seed.ts';
import { netlifyVariable, opened, pagesSecret, planOf, usePlayer } from './fixture.ts';

const play = usePlayer();
const warned = (says: string): object => ({ warnings: [{ code: 'VALUE_SHARED', says }], comment: says });
const quiet = { warnings: [] };
const production = 'production’s value';
const secret = { secret: 'env://STRIPE_KEY' };

const vercel = (URL: unknown): object => ({
  id: 'it',
  adapter: 'vercel',
  op: 'env',
  provider: { project: demo.vercelProject },
  values: { URL },
});
const atVercel = (...target: string[]): object[] => [
  { 'vercel.add': { key: 'URL', value: 'theirs' } },
  { 'vercel.move': { key: 'URL', to: { target } } },
];
const netlify = (URL: unknown): object => ({ id: 'it', adapter: 'netlify', op: 'env', values: { URL } });
const atNetlify = (...contexts: string[]): object[] =>
  contexts.map((context) => ({ 'netlify.set': { key: 'URL', context, value: 'theirs' } }));

it.each([
  [vercel(secret), atVercel('preview', 'production'), warned(production)],
  [vercel('schema_${ctx.pr.number}'), atVercel('preview'), warned('a value for all previews')],
  [vercel(secret), atVercel('preview'), quiet],
  [vercel('express'), atVercel('preview', 'production'), quiet],
  [vercel('${ctx.slug}'), atVercel('production'), quiet],
  [netlify(secret), atNetlify('deploy-preview', 'production'), warned(production)],
  [netlify('${ctx.slug}'), atNetlify('branch-deploy'), warned('a value for all previews')],
  [netlify('${ctx.slug}'), atNetlify('production'), quiet],
])('%j with %j gives %j', async (line, world, expected) => {
  await play(netlifyVariable, [{ open: 'feat', expect: expected }], { world, plan: planOf(line) });
});

it('the warning is still there after the run has waited for the deployment', async () => {
  const callback = { id: 'cb', adapter: 'clerk', op: 'redirect_allow', url: { from: 'it.branch_url' } };
  const steps = [
    { open: 'feat', expect: { status: 'partial' } },
    { deployment: 'READY', expect: { status: 'complete', ...warned(production) } },
    { push: true, expect: quiet },
  ];

  await play(netlifyVariable, steps, {
    world: atVercel('preview', 'production'),
    plan: planOf(vercel(secret), callback),
  });
});

it('Pages warns when a preview replaces a secret, because nothing rebuilds it', async () => {
  const state = await play(pagesSecret, [
    { ...opened, expect: quiet },
    { push: true, plan: planOf(pagesSecret.line(1)), expect: warned('started before the write keeps') },
    { push: true, expect: quiet },
  ]);

  expect(pagesSecret.stored(state)).toEqual([1]);
});

it('a preview’s value in a shared setting is reported in the comment and the terminal', async () => {
  const says = 'all previews read the same setting';
  const steps = [
    { open: 'feat', expect: warned(says) },
    { command: 'plan', expect: { says: 'Remove `branch`' } },
  ];

  await play(netlifyVariable, steps, { plan: planOf({ ...vercel('${ctx.slug}'), branch: '*' }) });
});
