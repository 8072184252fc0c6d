/** Missing parents that the op contract does not cover: a valid credential of another account, and a deleted Vercel environment. */
import { expect, it, onTestFinished } from 'vitest';
import { demo } from '../../infra/simulator/seed.ts';
import { redirectAllow } from '../../shared/adapters/clerk/redirect-allow.ts';
import { deploy } from '../../shared/adapters/vercel/deploy.ts';
import { env } from '../../shared/adapters/vercel/env.ts';
import type { ProviderBlock } from '../../shared/model/config/plan.ts';
import type { OpCall } from '../../shared/model/op/call.ts';
import type { Op } from '../../shared/model/op/op.ts';
import { simWorld } from './sim-world.ts';

async function callOf(op: Op, provider: ProviderBlock, identity: OpCall['identity']): Promise<OpCall> {
  const { call, stop } = await simWorld(op, provider);
  onTestFinished(stop);
  return { ...call, identity };
}

it.each([{ key: 'redirect:https://a.example', id: 'ru_recorded' }, { key: `redirect:${demo.clerkRedirect}` }])(
  'a Clerk key of another instance decides nothing about %j',
  async (resource) => {
    const call = await callOf(redirectAllow, {}, { instance: 'ins_recorded' });
    await expect(redirectAllow.lookup(resource, call)).rejects.toThrow(
      'cannot tell whether Clerk instance ins_recorded was deleted',
    );
  },
);

it('a Vercel token of another team is refused although the plan names no team', async () => {
  const call = await callOf(env, { project: 'shop' }, { project: 'prj_recorded', team: 'team_recorded' });
  await expect(env.lookup({ key: 'env:preview:*:MODE', id: 'recorded' }, call)).rejects.toMatchObject({
    code: 'PROVIDER_AUTH',
  });
});

it('a deleted custom environment has no deployment, and none is due', async () => {
  const call = await callOf(
    env,
    { project: demo.vercelProject },
    { project: demo.vercelProject, team: demo.vercelTeam },
  );
  expect(await deploy.lookup({ key: `deployment:qa:${demo.mainCommit}` }, call)).toBeUndefined();
  expect(await env.redeploy?.status?.([{ key: 'env:qa:*:MODE', changedAt: 1 }], 'qa', call)).toBe('deployed');
});
